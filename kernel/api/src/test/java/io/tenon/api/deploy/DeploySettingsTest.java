package io.tenon.api.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeploySettingsTest {
    @TempDir
    Path temp;

    private DeploySettings read(String text) throws IOException {
        return DeploySettings.read(Files.writeString(temp.resolve("deploy.conf"), text));
    }

    @Test
    void emptyFileHasTheDefaults() throws IOException {
        assertEquals(DeploySettings.DEFAULT, read("# nothing\n\n"));
        assertEquals(new TrustPolicy(Set.of("etcd")), DeploySettings.DEFAULT.policy("etcd"));
    }

    @Test
    void allSettingsAreRead() throws IOException {
        assertEquals(new DeploySettings(Set.of("self", "root"), false, Duration.ofSeconds(2), Duration.ofMillis(1500)),
                read("owners = self, root\nfolder=off\n poll = 2s\nself-check = 1500ms"));
        assertEquals(new TrustPolicy(Set.of("etcd", "root")), read("owners = self root").policy("etcd"));
    }

    @Test
    void commentAfterAValueIsIgnored() throws IOException {
        assertEquals(Set.of("self", "root"), read("owners = self root  # but not nobody").owners());
        assertEquals(Set.of("root"), read("owners = root# but not nobody").owners());
        assertEquals(Set.of("self"), read("; trusted users\nowners = self   ; removed: nobody").owners());
        assertEquals(DeploySettings.DEFAULT.withoutFolder(), read("folder = off\t# was: folder = on"));
    }

    @Test
    void fileMayHaveAByteOrderMark() throws IOException {
        assertEquals(Duration.ofMinutes(2), read("\ufeffpoll = 2 minutes\r\n").poll());
    }

    @Test
    void invisibleCharactersAreNoPartOfAName() throws IOException {
        assertEquals(Set.of("self", "root"), read("owners\u00a0=\u00a0self\u00a0ro\u200bot\u00a0").owners());
    }

    @Test
    void valuesMayBeInQuotes() throws IOException {
        assertEquals(new DeploySettings(Set.of("self", "root"), false, Duration.ofMinutes(2), DeploySettings.DEFAULT.selfCheck()),
                read("owners = \"self\", 'root'\nfolder = \"off\"\npoll = '2 minutes'"));
    }

    @Test
    void invalidLineIsReported() {
        for (String bad : List.of("owner = x", "poll = soon", "poll = 0s", "folder = maybe", "nonsense")) {
            IOException refused = assertThrows(IOException.class, () -> read("# first\n" + bad), bad);
            assertEquals(0, refused.getMessage().indexOf(temp.resolve("deploy.conf").toString()));
        }
        assertEquals(temp.resolve("deploy.conf") + ", line 2: \"owner = x\" is none of [folder, owners, poll, self-check]",
                assertThrows(IOException.class, () -> read("# first\nowner = x")).getMessage());
    }

    @Test
    void ownersThatAreNoUserNamesAreRefusedWithTheirLine() throws IOException {
        assertEquals(Set.of("ann@example.com", "LAB\\bo", "www-data", "1000"), read("owners = ann@example.com,\tLAB\\bo www-data 1000").owners());
        for (String bad : List.of("\"domain admin\"", "[self, root]", "self // not nobody", "self (was nobody)", "self\uff0croot", "self -- nobody")) {
            String message = assertThrows(IOException.class, () -> read("# first\nowners = " + bad), bad).getMessage();
            assertEquals(temp.resolve("deploy.conf") + ", line 2: owners is a list of user names, such as self root, not " + bad, message);
        }
    }

    @Test
    void repeatedSettingIsRefused() {
        assertEquals(temp.resolve("deploy.conf") + ", line 3: folder is already set in an earlier line; keep one of them",
                assertThrows(IOException.class, () -> read("folder = off\npoll = 1s\nfolder = on")).getMessage());
    }

    @Test
    void fileOfImageContainsDefaults() throws IOException {
        assertEquals(DeploySettings.DEFAULT, DeploySettings.read(Path.of("../../distribution/src/image/conf/deploy.conf")));
    }
}
