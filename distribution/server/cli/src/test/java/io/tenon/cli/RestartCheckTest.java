package io.tenon.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.DataVersions;
import io.tenon.cli.command.BuildInfo;
import io.tenon.cli.command.StartupAction;
import io.tenon.runtime.plan.ChoiceStore;
import io.tenon.runtime.plan.Choices;
import io.tenon.servers.ChildProcess;
import io.tenon.tls.Tls;
import io.tenon.tls.TlsFlags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(ShippedFlags.class)
class RestartCheckTest {
    private static final String NEXT = "3.6.0";

    @TempDir
    private Path home;

    @BeforeEach
    void install() throws IOException {
        for (String folder : List.of("lib/jvm", "bundles/1-kernel", "conf", "log")) {
            Files.createDirectories(home.resolve(folder));
        }
        for (String jar : List.of("lib/tenon-launcher-1.jar", "bundles/1-kernel/tenon-runtime-1.jar")) {
            new JarOutputStream(Files.newOutputStream(home.resolve(jar)), new Manifest()).close();
        }
        for (String bundle : List.of("raft", "wal", "cluster", "v2store", "lease", "auth", "mvcc", "membership", "transport-http", "root-account", "backup",
                "backup-directory")) {
            Files.copy(home.resolve("lib/tenon-launcher-1.jar"), home.resolve("bundles/1-kernel/tenon-" + bundle + "-1.jar"));
        }
        Files.writeString(home.resolve("lib/jvm/java-25.options"), "-Xss1m");
    }

    /** The check of a member that has just started, and that could restart now. */
    private RestartCheck started(String... arguments) {
        RestartCheck check = checkOf(arguments);
        assertEquals(Optional.empty(), check.refusal(NEXT));
        return check;
    }

    private RestartCheck checkOf(String... arguments) {
        StartupAction action = StartupAction.of(List.of(arguments), Map.of(), BuildInfo.current(), _ -> DataVersions.NONE);
        return new RestartCheck(List.of(arguments), Map.of(), assertInstanceOf(StartupAction.Start.class, action, action::toString).config(), new Image(home));
    }

    private static void assertRefused(RestartCheck check, String reason) {
        Optional<String> refusal = check.refusal(NEXT);
        assertTrue(refusal.orElse("").contains(reason), refusal::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"lib/tenon-launcher-1.jar", "lib/jvm/java-25.options", "bundles/1-kernel/tenon-runtime-1.jar"})
    void removedFileOfTheInstallationIsRefused(String file) throws IOException {
        RestartCheck check = started();
        Files.delete(home.resolve(file));
        assertRefused(check, file);
    }

    @Test
    void replacedJarOfTheSameSizeAndTimeIsRefused() throws IOException {
        RestartCheck check = started();
        Path jar = home.resolve("lib/tenon-launcher-1.jar");
        Path copy = Files.setLastModifiedTime(Files.copy(jar, home.resolve("new")), Files.getLastModifiedTime(jar));
        Files.move(copy, jar, StandardCopyOption.REPLACE_EXISTING);
        assertRefused(check, jar + " has changed");
    }

    @Test
    void configurationFromAPipeIsRefused() throws Exception {
        String pipe = home.resolve("pipe").toString();
        assertEquals(0, ChildProcess.builder("mkfifo", pipe).start().waitFor());
        ChildProcess.builder("sh", "-c", "echo 'name: piped' > \"$0\"", pipe).start();
        assertRefused(checkOf("--config-file=" + pipe), "came from a pipe");
        assertRefused(checkOf("--config-file", pipe), "came from a pipe");
    }

    @Test
    void addedBundleIsRefused() throws IOException {
        RestartCheck check = started();
        Files.copy(home.resolve("bundles/1-kernel/tenon-runtime-1.jar"), home.resolve("bundles/1-kernel/tenon-runtime-2.jar"));
        assertRefused(check, "tenon-runtime-2.jar has changed");
    }

    /** Only the first start finds a directory of etcd, and adds the engine for it to the flags. */
    @Test
    void memberThatHasTakenOverMayRestart() throws IOException {
        Path member = home.resolve("data/member");
        Files.createFile(Files.createDirectories(member.resolve("snap")).resolve("db"));
        RestartCheck check = started("--data-dir=" + member.getParent());
        assertEquals("bolt", check.running().storage().engine());
        Files.writeString(Files.createDirectories(member.resolve("tenon")).resolve("MANIFEST"),
                "tenon manifest 1\nengine=bolt\nformat=1\ngeneration=1\ncrc32c=85b4ce14\n");
        assertEquals(Optional.empty(), check.refusal(NEXT));
    }

    @Test
    void incompleteProfileIsRefused() throws IOException {
        RestartCheck check = started();
        Files.writeString(home.resolve("conf/profiles.conf"), "[full]\nruntime\n");
        assertRefused(check, "profile full is incomplete");
    }

    @Test
    void editedSettingIsRefusedButACommentIsNot() throws IOException {
        Path file = Files.writeString(home.resolve("etcd.yml"), "data-dir: /a\n");
        RestartCheck check = started("--config-file=" + file);
        Files.writeString(file, "# The data.\ndata-dir: /a\n");
        assertEquals(Optional.empty(), check.refusal(NEXT));
        Files.writeString(file, "data-dir: /b\n");
        assertRefused(check, "settings have changed since the start: data-dir");
        Files.delete(file);
        assertRefused(check, "etcd.yml");
    }

    @Test
    void forceNewClusterIsNotRepeated() {
        assertRefused(checkOf("--force-new-cluster"), "--force-new-cluster");
    }

    @Test
    void removedJwtKeyIsRefused() throws IOException {
        Path key = Files.writeString(home.resolve("jwt.key"), "secret");
        RestartCheck check = started("--auth-token=jwt,sign-method=HS256,priv-key=" + key);
        Files.delete(key);
        assertRefused(check, "jwt.key");
    }

    @Test
    void removedFolderOfTheLogIsRefused() throws IOException {
        RestartCheck check = started("--log-outputs=" + home.resolve("log/etcd.log"));
        Files.delete(home.resolve("log"));
        assertRefused(check, "etcd.log");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--", "--peer-"})
    void removedTlsKeyIsRefused(String prefix) throws IOException {
        Tls.of(new TlsFlags(Map.of("auto-tls", "true"), home).ofClients(List.of("localhost")));
        Path key = home.resolve("fixtures/client/key.pem");
        String scheme = prefix.equals("--") ? "https" : "http";
        RestartCheck check = started(prefix + "cert-file=" + key.resolveSibling("cert.pem"), prefix + "key-file=" + key,
                "--listen-client-urls=" + scheme + "://127.0.0.1:1", "--advertise-client-urls=" + scheme + "://127.0.0.1:1");
        Files.delete(key);
        assertRefused(check, "key.pem");
    }

    @Test
    void removedFileOfABundleIsRefused() throws IOException {
        Path key = Files.writeString(home.resolve("console.key"), "key");
        RestartCheck check = started("--tenon-console-cert-file=" + Files.writeString(home.resolve("console.crt"), "cert"), "--tenon-console-key-file=" + key);
        Files.delete(key);
        assertRefused(check, "console.key");
    }

    /** The check of a running member whose operator then keeps a value. */
    private RestartCheck startedAndKept(String flag, String value) throws IOException {
        Path data = Files.createDirectories(home.resolve("data/member/tenon")).resolve("../..").normalize();
        RestartCheck check = started("--data-dir=" + data);
        ChoiceStore.in(data).write(Choices.NONE.with(new Choices.Choice(Choices.Kind.SETTING, flag, value, Map.of(Choices.Fact.BASE, "(not set)"))));
        assertEquals(Optional.empty(), check.refusal(NEXT));
        return check;
    }

    @Test
    void removedFolderOfAKeptLogIsRefused() throws IOException {
        RestartCheck check = startedAndKept("log-outputs", home.resolve("log/kept.log").toString());
        Files.delete(home.resolve("log"));
        assertRefused(check, "kept.log");
    }

    @Test
    void removedFileOfAKeptFlagIsRefused() throws IOException {
        Path key = Files.writeString(home.resolve("console.key"), "key");
        RestartCheck check = startedAndKept("tenon-console-key-file", key.toString());
        Files.delete(key);
        assertRefused(check, "console.key");
    }

    @Test
    void foundedFileMayAppearAfterTheStart() throws IOException {
        Path file = home.resolve("founded");
        RestartCheck check = started("--tenon-peers=http://127.0.0.1:1", "--initial-advertise-peer-urls=http://127.0.0.1:1", "--tenon-founded-file=" + file);
        Files.writeString(file, "cluster 1");
        assertEquals(Optional.empty(), check.refusal(NEXT));
    }

    @Test
    void checkMakesNoSelfSignedCertificate() {
        started("--peer-auto-tls", "--data-dir=" + home.resolve("data"));
        assertFalse(Files.exists(home.resolve("data")));
    }
}
