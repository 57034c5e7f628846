package io.tenon.takeover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.cli.command.CommandLine.UsageException;
import io.tenon.cli.file.ConfigFileException;
import io.tenon.takeover.EtcdServiceSettings.TakeOver;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EtcdServiceSettingsTest {

    private static TakeOver ofVariables(String environmentFile) throws UsageException, ConfigFileException {
        return new EtcdServiceSettings(environmentFile, "host").takeOver(new byte[0]);
    }

    private static TakeOver ofFile(String yaml) throws UsageException, ConfigFileException {
        return new EtcdServiceSettings("ETCD_CONFIG_FILE=/etc/etcd.yml\nETCD_WAL_DIR=/ignored", "host").takeOver(yaml.getBytes(UTF_8));
    }

    @Test
    void environmentFileIsReadAsSystemdReadsIt() {
        assertEquals(Map.of("A", "last", "B", "a \"b\" # c", "C", "one\\\ntwo", "D", "a\"b\\n$c d", "E", "x y", "F", ""), EnvironmentFile.parse("""
                A=first
                # X="comment
                  ; Y=comment
                no assignment
                export Z=1
                 B = a "b" # c \t\r
                C='one\\
                two'
                D="a\\"b\\n\\$c \\
                d"
                E=x\\
                \\ y
                F=
                A=last"""));
    }

    @Test
    void unitOfEtcdGivesNameAndDataDirectory() throws Exception {
        assertEquals(new TakeOver("/var/lib/etcd/default", List.of(), "ETCD_NAME=host\nETCD_CONFIG_FILE=\nDAEMON_ARGS=\n"), ofVariables(""));
    }

    @Test
    void flagsWithQuotesAndSeveralLinesAreTakenOver() throws Exception {
        TakeOver taken = ofVariables("""
                ETCD_CERT_FILE='/etc/my certs/a.crt'
                ETCD_AUTH_TOKEN=jwt,pub-key=/etc/jwt.pub,sign-method=RS256
                DAEMON_ARGS="-name m1 --data-dir '/srv/my data' \\
                    --key-file='/etc/my certs/$a.key' --client-cert-auth"
                """);
        assertEquals("/srv/my data", taken.dataDirectory());
        assertEquals(List.of("/etc/my certs/$a.key", "/etc/my certs/a.crt", "/etc/jwt.pub"), taken.certificates());
        Map<String, String> written = EnvironmentFile.parse(taken.settings());
        assertEquals(List.of("--name=m1", "--key-file=/etc/my certs/$a.key", "--client-cert-auth=true"), EnvironmentFile.words(written.remove("DAEMON_ARGS")));
        assertEquals(Map.of("ETCD_CERT_FILE", "/etc/my certs/a.crt", "ETCD_AUTH_TOKEN", "jwt,pub-key=/etc/jwt.pub,sign-method=RS256", "ETCD_CONFIG_FILE", ""),
                written);
    }

    @Test
    void configurationFileKeepsItsComments() throws Exception {
        assertEquals(new TakeOver("/srv/a #1", List.of(), "# Mine.\ndata-dir: /var/lib/tenon\nname: m1 # too\n"),
                ofFile("\ufeff# Mine.\ndata-dir: '/srv/a #1'\nname: m1 # too\n"));
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "{\"data-dir\": \"/srv/a\", \"name\": \"m\\\"1\", \"peer-transport-security\": {\"key-file\": \"/etc/k\"}}",
        "data-dir:\n  /srv/a\nname: m\"1\npeer-transport-security: {key-file: /etc/k}",
        "data-dir: /srv/a\rname: m\"1\rpeer-transport-security:\r  key-file: /etc/k",
        "base: &base {data-dir: /srv/a, name: m\"1}\n<<: *base\npeer-transport-security:\n  key-file: >-\n    /etc/k\n"})
    void everyStyleOfYamlGetsTheNewDataDirectory(String yaml) throws Exception {
        TakeOver taken = ofFile(yaml);
        assertEquals("/srv/a", taken.dataDirectory());
        assertEquals(List.of("/etc/k"), taken.certificates());
        assertEquals(Map.of("data-dir", "/var/lib/tenon", "name", "m\"1", "peer-key-file", "/etc/k"),
                new ConfigFileCopy("tenon.yml", taken.settings().getBytes(UTF_8)).flags());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ETCD_DATA_DIR=                      | data-dir is ""
            ETCD_WAL_DIR=/wal                   | etcd has its log in /wal
            ETCD_LOG_OUTPUTS=stderr,etcd.log    | etcd logs to a file
            DAEMON_ARGS=--peer-key-file k.pem   | peer-key-file is "k.pem"
            DAEMON_ARGS=--config-file etcd.yml  | config-file is "etcd.yml"
            DAEMON_ARGS=--debug-all             | flag provided but not defined
            DAEMON_ARGS=--auto-tls false        | in DAEMON_ARGS is not a valid flag
            ETCD_SNAPSHOT_COUNT=many            | invalid value "many"
            """)
    void settingsThatCannotBeTakenOverAreRefused(String line, String reason) {
        String message = assertThrows(UsageException.class, () -> ofVariables(line)).getMessage();
        assertTrue(message.contains(reason), message);
    }

    @Test
    void pathWithALineBreakIsRefused() {
        assertThrows(UsageException.class, () -> ofFile("data-dir: \"/srv/a\\n/etc/other\""));
    }
}
