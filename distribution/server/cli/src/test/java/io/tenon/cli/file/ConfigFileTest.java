package io.tenon.cli.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.FileKey;
import io.tenon.api.config.Flags;
import io.tenon.cli.log.LogLine;
import io.tenon.servers.ChildProcess;
import io.tenon.yaml.YamlReader;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class ConfigFileTest {

    /** Two levels, a list, a comment and a text in quotes: the result must not depend on how the file was saved. */
    private static final String SAMPLE = """
            # a member
            name: "zürich"
            heartbeat-interval: 200
            pre-vote: false
            log-outputs: [stderr, /tmp/x.log]
            peer-transport-security:
                cert-file: /c
                client-cert-auth: true
            """;
    private static final Map<String, String> SAMPLE_FLAGS = Map.of("name", "zürich", "heartbeat-interval", "200", "pre-vote", "false",
            "log-outputs", "stderr,/tmp/x.log", "peer-cert-file", "/c", "peer-client-cert-auth", "true");

    @TempDir
    Path folder;

    private static ConfigFile parse(String text) throws ConfigFileException {
        return ConfigFile.parse("f.yml", text);
    }

    private static void assertFlag(String value, String flag, String text) throws ConfigFileException {
        assertEquals(Map.of(flag, value), parse(text).flags(), text);
    }

    private static void assertRefused(String message, String text) {
        assertEquals(message, assertThrows(ConfigFileException.class, () -> parse(text), text).getMessage());
    }

    private ConfigFile read(byte[] bytes) throws IOException, ConfigFileException {
        return ConfigFile.read(Files.write(folder.resolve("f.yml"), bytes).toString());
    }

    @Test
    void everyFlagHasAKey() throws ConfigFileException {
        for (String flag : Flags.names()) {
            FileKey key = FileKey.of(flag);
            String text = key.section().isEmpty() ? key.name() + ": null\n" : key.section() + ":\n  " + key.name() + ": null\n";
            assertEquals(new ConfigFile(Map.of(), Map.of(), List.of(), List.of()), parse(text), text);
        }
        assertEquals(new FileKey("peer-transport-security", "allowed-cn"), FileKey.of("peer-cert-allowed-cn"));
        assertEquals(new FileKey("socket-options", "reuse-port"), FileKey.of("socket-reuse-port"));
        assertEquals(new FileKey("", "discovery-srv"), FileKey.of("discovery-srv"));
    }

    @Test
    void encodingAndSpacingDoNotMatter() throws Exception {
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            for (String text : List.of(SAMPLE, SAMPLE.replace("\n", "\r\n"), SAMPLE.replace(": ", ":\t"),
                    SAMPLE.replace("\n", " \t\n"), "---\n" + SAMPLE + "...\n", SAMPLE.replace("pre-vote", "Pre-Vote").replace("false", "off"))) {
                assertEquals(SAMPLE_FLAGS, read(text.getBytes(StandardCharsets.UTF_8)).flags(), text);
                assertEquals(SAMPLE_FLAGS, read(("\ufeff" + text).getBytes(charset)).flags(), charset + text);
            }
        }
    }

    @Test
    void jsonIsYaml() throws ConfigFileException {
        assertEquals(Map.of("name", "m1", "peer-cert-file", "/c", "log-rotation-config-json", "{\"maxsize\": 5, \"compress\": true}"),
                parse("{\n\t\"name\": \"m1\",\n\t\"peer-transport-security\": {\"cert-file\": \"/c\"},\n"
                        + "\t\"log-rotation-config-json\": {\"maxsize\": 5, \"compress\": true}\n}").flags());
    }

    @Test
    void valuesAreConvertedToTheirFlagsNotation() throws ConfigFileException {
        assertFlag("5000000000ns", "grpc-keepalive-min-time", "grpc-keepalive-min-time: 5000000000");
        assertFlag("5s", "grpc-keepalive-min-time", "grpc-keepalive-min-time: 5s");
        assertFlag("0123", "initial-cluster-token", "initial-cluster-token: 0123");
        assertFlag("3.10", "name", "name: 3.10");
        assertFlag("yes", "name", "name: yes");
        assertFlag("true", "pre-vote", "pre-vote: 'On'");
        assertFlag("200", "heartbeat-interval", "heartbeat-interval: '200'");
        assertFlag("72", "auto-compaction-retention", "auto-compaction-retention: 72");
        assertFlag("http://a:1,http://b:1", "listen-peer-urls", "listen-peer-urls:\n- http://a:1\n- http://b:1");
        assertFlag("InitialCorruptCheck=true", "feature-gates", "feature-gates:\n  InitialCorruptCheck: true");
        assertFlag("a=http://a:1,b=http://b:1", "initial-cluster", "initial-cluster: a=http://a:1,b=http://b:1");
        assertFlag("null", "name", "name: 'null'");
        assertFlag("", "name", "name: ''");
        for (String nothing : List.of("", "# only this", "name:", "name: ~", "log-outputs: []", "socket-options:", "---", "null")) {
            assertEquals(Map.of(), parse(nothing).flags(), nothing);
        }
    }

    @Test
    void allNumberNotationsAreAccepted() throws ConfigFileException {
        assertFlag("8589934592", "quota-backend-bytes", "quota-backend-bytes: 8.589934592e+09");
        assertFlag("8589934592", "quota-backend-bytes", "quota-backend-bytes: '8.589934592e+09'");
        assertFlag("10000000", "max-request-bytes", "max-request-bytes: 1e+07");
        assertFlag("1000000", "snapshot-count", "snapshot-count: 1_000_000");
        assertFlag("100", "snapshot-count", "snapshot-count: 100.0");
        assertFlag("8", "snapshot-count", "snapshot-count: 08");
        assertFlag("8", "snapshot-count", "snapshot-count: 010");
        assertFlag("8ns", "grpc-keepalive-min-time", "grpc-keepalive-min-time: 0o10");
        assertFlag("600000000000ns", "experimental-watch-progress-notify-interval", "experimental-watch-progress-notify-interval: 6e+11");
        assertFlag("1000000", "auto-compaction-retention", "auto-compaction-retention: 1e+06");
        assertFlag("{\"maxsize\": 100, \"compress\": true}", "log-rotation-config-json", "log-rotation-config-json: {maxsize: 1e+02, compress: yes}");
        assertRefused("f.yml: line 1: max-request-bytes: \"1.5\" is not a whole number from 0 on; write digits without a unit", "max-request-bytes: 1.5");
        assertRefused("f.yml: line 1: quota-backend-bytes: \"10000000000000000000\" is too large or too small", "quota-backend-bytes: 1e+19");
        assertRefused("f.yml: line 1: initial-cluster-token: 1e+06 is a number that a program wrote in short, not the text that was meant; put the text in quotes",
                "initial-cluster-token: 1e+06");
    }

    @Test
    void unambiguousNotationsAreAccepted() throws ConfigFileException {
        assertFlag("*", "cors", "cors: '*' # all");
        assertFlag("100", "heartbeat-interval", "heartbeat-interval: 100ms");
        assertFlag("2000", "election-timeout", "election-timeout: 2s");
        assertFlag("8589934592", "quota-backend-bytes", "quota-backend-bytes: 8Gi");
        assertFlag("warn", "log-level", "log-level: Warning");
        assertFlag("new", "initial-cluster-state", "initial-cluster-state: New");
        assertFlag("off", "proxy", "proxy: false");
        assertFlag("http://a:1,http://b:1", "listen-peer-urls", "listen-peer-urls: |\n  http://a:1,http://b:1,\n");
        for (String blank : List.of("v2-deprecation: ''", "quota-backend-bytes: ''", "log-outputs: ''", "cors: ' '", "cors: ['']")) {
            assertEquals(Map.of(), parse(blank).flags(), blank);
        }
        assertRefused("f.yml: line 1: quota-backend-bytes: \"8GB\" is not a whole number; write digits without a unit", "quota-backend-bytes: 8GB");
        assertRefused("f.yml: line 1: has a list or a section where the name of a key should be; {{ }} is a template that was not filled in",
                "name: {{ .Values.name }}");
    }

    @Test
    void durationWithoutUnitIsAWarning() throws ConfigFileException {
        assertEquals("a number without a unit means nanoseconds", parse("grpc-keepalive-timeout: 20").notices().getFirst().text());
        for (String meant : List.of("grpc-keepalive-timeout: 20s", "grpc-keepalive-timeout: 5000000000", "grpc-keepalive-timeout: 0")) {
            assertEquals(List.of(), parse(meant).notices(), meant);
        }
    }

    @Test
    void discoveryConfigIsASection() throws ConfigFileException {
        assertEquals(Map.of("discovery-endpoints", "a:1,b:1", "discovery-token", "t", "discovery-insecure-transport", "false", "discovery-user", "u"),
                parse("discovery-config:\n  endpoints: [a:1, b:1]\n  token: t\n  secure:\n    insecure-transport: no\n  auth:\n    username: u\n").flags());
    }

    @Test
    void anchorsAndMergeKeysAreResolved() throws ConfigFileException {
        assertEquals(Map.of("cert-file", "/c", "auto-tls", "true", "peer-cert-file", "/p", "peer-auto-tls", "true"),
                parse("client-transport-security: &tls\n  cert-file: /c\n  auto-tls: true\npeer-transport-security:\n  <<: *tls\n  cert-file: /p\n").flags());
    }

    @Test
    void unknownKeysAreWarnings() throws ConfigFileException {
        assertEquals(List.of("nope 2 -", "data_dir 3 data-dir", "cert-file 4 client-transport-security: cert-file",
                "key-fiel 6 client-transport-security: key-file",
                "name 7 -"), parse("name: a\nnope: 1\ndata_dir: x\ncert-file: /c\nclient-transport-security:\n  key-fiel: /k\nname: b").notices().stream()
                .map(ConfigFileTest::told).toList());
    }

    private static String told(LogLine line) {
        assertEquals("f.yml", line.fields().get("path"));
        return line.fields().get("key") + " " + line.fields().get("line") + " " + line.fields().getOrDefault("did-you-mean", "-");
    }

    @Test
    void errorsNameFileLineAndCause() {
        assertRefused("f.yml: line 1: is not YAML: found unknown escape character (0)", "name: \"\\");
        assertRefused("f.yml: line 2: is not YAML: mapping values are not allowed here", "name: a\nb: c: d\n");
        assertRefused("f.yml: line 2: heartbeat-interval: \"abc\" is not a whole number from 0 on; write digits without a unit",
                "name: a\nheartbeat-interval: abc");
        assertRefused("f.yml: line 1: grpc-keepalive-timeout: \"soon\" is not a duration: give nanoseconds, or a text such as 5s",
                "grpc-keepalive-timeout: soon");
        assertRefused("f.yml: line 1: pre-vote: \"maybe\" is neither true nor false", "pre-vote: maybe");
        assertRefused("f.yml: line 1: listen-peer-urls: URL scheme must be http, https, unix, or unixs: foo", "listen-peer-urls: foo");
        assertRefused("f.yml: line 1: name: has keys below it where one value should be", "name:\n  a: b");
        assertRefused("f.yml: line 1: pre-vote: has a list where one value should be", "pre-vote: [true]");
        assertRefused("f.yml: line 1: peer-transport-security: has a value where keys should be, each on a line of its own and indented",
                "peer-transport-security: /c");
        assertRefused("f.yml: line 2: allowed-cn is not available for clients in this version of Tenon; use allowed-hostname, or roles for users",
                "client-transport-security:\n  allowed-cn: [admin]");
        assertRefused("f.yml: line 1: has no keys; a line of this file is \"name: value\", with a plain space after the colon", "hello");
        assertRefused("f.yml: line 1: has no keys; a line of this file is \"name: value\", with a plain space after the colon", "- a");
        assertRefused("f.yml: line 1: has an alias without an anchor; put a value that begins with * in quotes", "name: *a");
        for (String star : List.of("cors: *", "tenon-rate-limits: *=100/s", "tenon-rate-limits: [a=1/s, *=100/s]", "cors: *.example.com")) {
            String message = assertThrows(ConfigFileException.class, () -> parse(star)).getMessage();
            assertTrue(message.endsWith("put a value that begins with * in quotes"), message);
        }
        assertRefused("f.yml: line 3: is not indented like the lines above it, or something is missing before it",
                "socket-options:\n    reuse-port: true\n  reuse-address: true\n");
    }

    @Test
    void binaryFilesAreRefused() throws IOException {
        assertUnreadable(": line 2: has a character that is not UTF-8; save the file in UTF-8", "name: a\n# zürich".getBytes(StandardCharsets.ISO_8859_1));
        assertUnreadable(": line 2: has the control character U+0001; remove it", "name: a\n\001".getBytes(StandardCharsets.UTF_8));
        assertUnreadable(": line 1: the file has more than 1 MiB", new byte[YamlReader.MAX_BYTES + 1]);
    }

    private void assertUnreadable(String message, byte[] bytes) {
        assertEquals(folder.resolve("f.yml") + message, assertThrows(ConfigFileException.class, () -> read(bytes)).getMessage());
    }

    @Test
    void unreadableFilesGiveEtcdsErrors() {
        assertEquals("open /nothere.yml: no such file or directory", assertThrows(ConfigFileException.class, () -> ConfigFile.read("/nothere.yml"))
                .getMessage());
        assertEquals("read " + folder + ": is a directory", assertThrows(ConfigFileException.class, () -> ConfigFile.read(folder.toString())).getMessage());
    }

    @Test
    void exponentialExpansionIsRefused() {
        var laughs = new StringBuilder("a0: &a0 [x, x]\n");
        for (int at = 1; at < 40; at++) {
            laughs.append("a" + at + ": &a" + at + " [" + ("*a" + (at - 1) + ", ").repeat(9) + "x]\n");
        }
        laughs.append("log-outputs: *a39\n");
        assertTrue(assertThrows(ConfigFileException.class, () -> parse(laughs.toString())).getMessage().contains("more than 20000 keys and values"));
        var merges = new StringBuilder("m0: &m0 {name: a, pre-vote: true}\n");
        for (int at = 1; at < 40; at++) {
            merges.append("m" + at + ": &m" + at + " {<<: [*m" + (at - 1) + ", *m" + (at - 1) + "]}\n");
        }
        assertTrue(assertThrows(ConfigFileException.class, () -> parse(merges.toString())).getMessage().contains("nested deeper than 16 levels"));
        assertRefused("f.yml: line 1: is nested deeper than 16 levels", "a: " + "[".repeat(500_000));
        assertRefused("f.yml: line 1: is nested deeper than 16 levels", "- ".repeat(200_000));
    }

    /** Returns a named pipe that has the text for its first reader only. */
    private String pipe(String text) throws Exception {
        Path pipe = folder.resolve("pipe");
        assertEquals(0, ChildProcess.builder("mkfifo", pipe.toString()).start().waitFor());
        ChildProcess.builder("sh", "-c", "printf %s \"$0\" > \"$1\"", text, pipe.toString()).start();
        return pipe.toString();
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void pipeHasTheSameSettingsAtEachRead() throws Exception {
        String pipe = pipe("name: piped");
        assertEquals("piped", ConfigFile.read(pipe).flags().get("name"));
        assertEquals("piped", ConfigFile.read(pipe).flags().get("name"));
    }

    @Test
    void emptyPipeIsRefused() throws Exception {
        String pipe = pipe("");
        assertTrue(assertThrows(ConfigFileException.class, () -> ConfigFile.read(pipe)).getMessage().contains("the pipe is empty"));
        assertEquals(read(new byte[0]).flags(), ConfigFile.read("/dev/null").flags());
    }
}
