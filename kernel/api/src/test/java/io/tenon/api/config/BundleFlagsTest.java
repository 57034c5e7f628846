package io.tenon.api.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.spi.node.FlagCheck;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BundleFlagsTest {
    private static final String TEXT = """
            needs = other
            [mail-server]
            help = where mail goes, such as grüße.example
            starts = true
            [mail-key]
            help = the password
            secret = yes
            [mail-every]
            type = duration
            default = 1w
            help = how often
            [mail-limit]
            type = size
            default = 2MiB
            help = how much
            """;

    /** Refuses every value. */
    public static final class Refusing implements FlagCheck {
        @Override
        public void check(NodeConfig config) {
            throw BadFlagException.refused("no mail to " + config.text("mail-server"));
        }
    }

    @AfterEach
    void forget() {
        DeclaredFlags.replace(List.of());
    }

    private static BundleFlags declare(String text) {
        BundleFlags flags = BundleFlags.parse("mail", text);
        DeclaredFlags.replace(List.of(flags));
        return flags;
    }

    @Test
    void declaredFlagsHaveDefaultsAndUnits() {
        declare(TEXT);
        NodeConfig config = Flags.parse(Map.of());
        assertEquals(Duration.ofDays(7), config.duration("mail-every"));
        assertEquals(2 << 20, config.number("mail-limit"));
        assertEquals("1500", FlagTable.find("mail-limit").orElseThrow().normalized("1.5kB"));
        assertEquals(config, Flags.parse(config.flags()));
        assertThrows(BadFlagException.class, () -> Flags.parse(Map.of("mail-every", "often")));
    }

    @Test
    void durationsOfEtcdKeepTheirGrammar() {
        assertThrows(BadFlagException.class, () -> Flags.parse(Map.of("grpc-keepalive-interval", "7d")));
        assertEquals(Duration.ofDays(7), Flags.parse(Map.of("tenon-storage-check-interval", "7d")).duration("tenon-storage-check-interval"));
    }

    @Test
    void setFlagStartsItsBundleAndWhatThatNeeds() {
        assertTrue(declare(TEXT).isOnDemand());
        assertEquals(Map.of(), DeclaredFlags.startedBundles(Flags.parse(Map.of("mail-server", " ", "mail-every", "1h"))));
        assertEquals(Map.of("mail", "mail-server", "other", "mail-server"), DeclaredFlags.startedBundles(Flags.parse(Map.of("mail-server", "a"))));
    }

    @Test
    void flagOfAnotherBundleStartsByItsValue() {
        DeclaredFlags.replace(List.of(BundleFlags.parse("mail", TEXT), BundleFlags.parse("smtp", "starts-with = mail-server\nstarts-with-value = smtp:.*")));
        assertTrue(DeclaredFlags.startedBundles(Flags.parse(Map.of("mail-server", "smtp://a"))).containsKey("smtp"));
        assertFalse(DeclaredFlags.startedBundles(Flags.parse(Map.of("mail-server", "imap://a"))).containsKey("smtp"));
    }

    @Test
    void secretStaysHiddenAfterItsBundleIsGone() {
        declare(TEXT);
        DeclaredFlags.replace(List.of());
        assertEquals("********", Secrets.shown("mail-key", "hunter2"));
        assertEquals(List.of("--mail-key=********", "-mail-key", "********", "--name=a"),
                Secrets.arguments(List.of("--mail-key=hunter2", "-mail-key", "hunter2", "--name=a")));
    }

    @Test
    void checkRunsOnlyIfAFlagIsChanged() {
        BundleFlags flags = declare("check = " + Refusing.class.getName() + "\n" + TEXT);
        flags.check(Flags.parse(Map.of()), Class::forName);
        NodeConfig changed = Flags.parse(Map.of("mail-server", "a"));
        assertEquals("no mail to a", assertThrows(BadFlagException.class, () -> flags.check(changed, Class::forName)).getMessage());
        assertTrue(assertThrows(BadFlagException.class, () -> flags.check(changed, _ -> String.class)).getMessage().startsWith("the bundle mail cannot"));
    }

    @Test
    void takenNameIsRefusedAndNothingChanges() {
        BundleFlags mail = declare(TEXT);
        assertEquals("the bundle post declares --mail-key, which is a flag of the bundle mail", assertThrows(BadFlagException.class,
                () -> DeclaredFlags.replace(List.of(mail, BundleFlags.parse("post", "[mail-key]\nhelp = x")))).getMessage());
        assertThrows(BadFlagException.class, () -> declare("[data-dir]\nhelp = x"));
        assertEquals(List.of(mail), List.copyOf(DeclaredFlags.bundles()));
    }

    @Test
    void fileInAnotherEncodingIsRefusedWithItsLine() {
        byte[] saved = "[mail-to]\nhelp = Zürich\n".getBytes(StandardCharsets.ISO_8859_1);
        assertEquals(BundleFlags.RESOURCE + ", line 2: has a character that is not UTF-8; save the file in UTF-8",
                assertThrows(BadFlagException.class, () -> BundleFlags.read("mail", new ByteArrayInputStream(saved))).getMessage());
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void fileMayHaveAByteOrderMarkAndCrlf(String charset) throws IOException {
        byte[] saved = ("\ufeff" + TEXT.replace("\n", "\r\n")).getBytes(Charset.forName(charset));
        assertEquals(BundleFlags.parse("mail", TEXT).flags(), BundleFlags.read("mail", new ByteArrayInputStream(saved)).flags());
    }

    @ParameterizedTest
    @CsvSource({"[mail], 1", "[Mail-key], 1", "[experimental-mail], 1", "help = x, 1", "[a-b], 1", "[a-b];help x, 2", "[a-b];hlep = x, 2",
        "[a-b];help = x;help = y, 3", "[a-b];help = x;[a-b], 3", "[a-b];help = x;type = long, 1", "[a-b];help = x;type = count;default = -1, 1",
        "[a-b];help = x;secret = maybe, 1", "[a-b];help = x;type = count;secret = true, 1", ";starts-with-value = (, 2"})
    void invalidDeclarationIsRefusedWithItsLine(String lines, int line) {
        String message = assertThrows(BadFlagException.class, () -> BundleFlags.parse("mail", lines.replace(';', '\n'))).getMessage();
        assertTrue(message.startsWith(BundleFlags.RESOURCE + ", line " + line + ": "), message);
    }

    @Test
    void messagesOfACheckHideSecrets() {
        BundleFlags flags = declare("check = " + Refusing.class.getName() + "\n[mail-server]\nhelp = x\n[mail-login]\nhelp = x\nsecret = true");
        NodeConfig config = Flags.parse(Map.of("mail-server", "sesame", "mail-login", "sesame"));
        assertEquals("no mail to ********", assertThrows(BadFlagException.class, () -> flags.check(config, Class::forName)).getMessage());
        String crash = assertThrows(BadFlagException.class, () -> flags.check(config, _ -> {
            throw new AssertionError("cannot use sesame");
        })).getMessage();
        assertTrue(crash.endsWith("AssertionError: cannot use ********"), crash);
    }
}
