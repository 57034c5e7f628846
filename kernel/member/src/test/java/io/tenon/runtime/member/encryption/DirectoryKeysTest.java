package io.tenon.runtime.member.encryption;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.encryption.KeyRecord;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.encryption.MissingKeyException;
import io.tenon.api.status.Lack;
import io.tenon.runtime.member.bootstrap.StartRefusedException;
import io.tenon.runtime.member.encryption.DirectoryKeys.Contents;
import io.tenon.runtime.member.seat.DeployedProviders;
import io.tenon.spi.encryption.DataKey;
import io.tenon.spi.encryption.Encryption;
import io.tenon.spi.encryption.KeyProvider;
import io.tenon.spi.encryption.MasterKey;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.testkit.TestKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DirectoryKeysTest {
    private static final String DECLARATION = """
            encrypts-with = test-key
            decrypts-with = test-old-key
            [test-key]
            help = the key
            [test-old-key]
            help = the former key
            """;

    private final List<BundleFlags> declaredBefore = List.copyOf(DeclaredFlags.bundles());
    private final List<Object> providers = new ArrayList<>(List.of((Encryption) TestKey::new));
    private final Map<String, String> flags = new HashMap<>();
    @TempDir
    Path folder;
    private DirectoryKeys keys;

    /** An engine of which only the kind is asked. */
    private record Engine(String id, int formatVersion, boolean keepsEtcdDatabase) implements StorageEngine {
        static final Engine USUAL = new Engine("usual", 1, false);
        static final Engine OF_ETCD = new Engine("bolt", 1, true);

        @Override
        public EngineSession open(Path store, EngineOptions options) throws EngineException {
            throw new EngineException("it has no store");
        }
    }

    @BeforeEach
    void declareFlagsAndKeys() throws IOException {
        DeclaredFlags.replace(List.of(BundleFlags.parse("test", DECLARATION)));
        for (String name : List.of("a", "b", "c")) {
            Files.writeString(folder.resolve(name), name.repeat(64) + "\n");
        }
    }

    @AfterEach
    void restoreFlags() {
        DeclaredFlags.replace(declaredBefore);
    }

    private String source(String name) {
        return name.length() == 1 ? folder.resolve(name).toString() : name;
    }

    private static String id(String name) {
        return MasterKey.of(HexFormat.of().parseHex(name.repeat(64))).id();
    }

    private Optional<Lack> start(Contents contents, String key, String oldKey) throws IOException, StartRefusedException {
        NodeConfig given = Flags.parse(Map.of("data-dir", folder.resolve("data").toString(), "test-key", source(key), "test-old-key", source(oldKey)));
        flags.putAll(given.flags());
        keys = new DirectoryKeys(new NodeConfig(given.name(), given.dataDirectory(), given.walDirectory(), given.urls(), given.bootstrap(), given.timing(),
                given.limits(), given.storage(), given.compaction(), given.leases(), given.watches(), given.compat(), new LiveValues(given)),
                new DeployedProviders() {
                    @Override
                    public <P> List<P> all(Class<P> contract) {
                        return providers.stream().filter(contract::isInstance).map(contract::cast).toList();
                    }
                });
        return keys.load(Engine.USUAL, contents);
    }

    private final class LiveValues extends AbstractMap<String, String> implements NodeConfig.Changing {
        private final NodeConfig atStart;

        LiveValues(NodeConfig atStart) {
            this.atStart = atStart;
        }

        @Override
        public NodeConfig inForce() {
            return atStart;
        }

        @Override
        public Set<Map.Entry<String, String>> entrySet() {
            return flags.entrySet();
        }
    }

    private void change(String key) throws IOException {
        flags.put("test-key", source(key));
        keys.follow(List.of(Engine.USUAL));
    }

    private List<String> recorded() throws IOException {
        return KeyRecord.read(folder.resolve("data/member/tenon")).all().map(KeyRecord.RecordedKey::id).toList();
    }

    private void assertRefused(String key, String oldKey, String neededId) throws IOException {
        List<String> before = recorded();
        String message = assertThrows(StartRefusedException.class, () -> start(Contents.LOG_OR_STORE, key, oldKey)).getMessage();
        assertTrue(message.contains("encrypted with") && message.contains(neededId), message);
        assertEquals(before, recorded());
    }

    @Test
    void memberWithoutAKeyNeedsNoProviderAndWritesNothing() throws Exception {
        providers.clear();
        assertEquals(Optional.empty(), start(Contents.LOG_OR_STORE, "", ""));
        assertFalse(Files.exists(folder.resolve("data")));
    }

    @ParameterizedTest
    @CsvSource({"'', ''", "b, ''", "b, c", "'', b", "x, ''", "x, a"})
    void startWithoutTheKeyOfTheDirectoryIsRefused(String key, String oldKey) throws Exception {
        start(Contents.NONE, "a", "");
        assertRefused(key, oldKey, id("a"));
    }

    @Test
    void lostFlagDoesNotEndAnUnfinishedEncryption() throws Exception {
        start(Contents.LOG_OR_STORE, "a", "");
        assertEquals(List.of(id("a"), "none"), recorded());
        assertRefused("", "", id("a"));
    }

    @Test
    void oldKeyConfirmsAChangeAndMayBeLostAfterIt() throws Exception {
        start(Contents.NONE, "a", "");
        start(Contents.LOG_OR_STORE, "b", "a");
        assertEquals(List.of(id("b"), id("a")), recorded());
        keys.dropFormerKeys(keys.state().changes());
        Files.delete(folder.resolve("a"));
        start(Contents.LOG_OR_STORE, "b", "a");
        start(Contents.LOG_OR_STORE, "", "b");
        assertEquals(List.of("none", id("b")), recorded());
        keys.dropFormerKeys(keys.state().changes());
        assertFalse(Files.exists(folder.resolve("data/member/tenon/KEYS")) || keys.keyring().hasKeys());
    }

    @ParameterizedTest
    @CsvSource({"'', a, ''", "'', a, a", "a, b, a", "a, b, b", "a, '', a", "a, '', ''"})
    void startAfterATemporaryChangeTakesEitherFlag(String before, String live, String next) throws Exception {
        start(Contents.NONE, before, "");
        change(live);
        keys.settle(source(before));
        keys.dropFormerKeys(keys.state().changes());
        start(Contents.LOG_OR_STORE, next, "");
        assertEquals(2, recorded().size());
        assertEquals(next.isEmpty() ? Optional.empty() : Optional.of(id(next)), keys.keyring().current().map(DataKey::id));
        assertEquals(id("a"), keys.keyring().find(id("a")).id());
    }

    @Test
    void rewriteForAnEarlierChangeDropsNoKey() throws Exception {
        start(Contents.LOG_OR_STORE, "a", "");
        long rewritten = keys.state().changes();
        change("b");
        change("a");
        keys.settle(source("a"));
        keys.dropFormerKeys(rewritten);
        assertEquals(List.of(id("a"), id("b"), "none"), recorded());
    }

    @Test
    void formerKeyThatHasMovedIsGivenByTheSecondFlag() throws Exception {
        start(Contents.NONE, "a", "");
        change("b");
        Files.move(folder.resolve("a"), folder.resolve("m"));
        assertRefused("b", "", id("a"));
        start(Contents.LOG_OR_STORE, "b", "m");
        start(Contents.LOG_OR_STORE, "b", "");
        assertEquals(List.of(id("b"), id("a")), recorded());
    }

    @Test
    void reusedFileNameMeansItsNewKeyAndALostFileTheFormerOne() throws Exception {
        start(Contents.NONE, "a", "");
        change("b");
        Files.move(folder.resolve("c"), folder.resolve("a"), StandardCopyOption.REPLACE_EXISTING);
        change("a");
        assertEquals(id("c"), recorded().getFirst());
        Files.delete(folder.resolve("b"));
        change("b");
        assertEquals(id("b"), recorded().getFirst());
    }

    @Test
    void plainDataBesideAnEncryptedMemberAreRecorded() throws Exception {
        start(Contents.NONE, "a", "");
        start(Contents.DATABASE_OF_ETCD, "a", "");
        assertEquals(List.of(id("a"), "none"), recorded());
        start(Contents.NONE, "a", "");
        Files.move(folder.resolve("data/member"), folder.resolve("data/member.removed-1"));
        Files.createFile(folder.resolve("data/member.log"));
        start(Contents.NONE, "a", "");
        assertEquals(List.of(id("a")), recorded());
        start(Contents.NONE, "b", "");
        assertEquals(List.of(id("b"), "none"), recorded());
    }

    @Test
    void lostRecordIsWrittenAgainOnlyWithKeysThatFit() throws Exception {
        start(Contents.LOG_OR_STORE, "c", "");
        keys.onStartFailed(new IOException(new MissingKeyException(id("a"))));
        start(Contents.LOG_OR_STORE, "b", "a");
        assertEquals(List.of(id("b"), id("a"), "none"), recorded());
    }

    @Test
    void refusedChangeLeavesTheKey() throws Exception {
        start(Contents.NONE, "a", "");
        assertThrows(IOException.class, () -> change("x"));
        assertThrows(IOException.class, () -> change("vault:name"));
        flags.put("test-key", source("b"));
        assertTrue(assertThrows(IOException.class, () -> keys.follow(List.of(Engine.OF_ETCD))).getMessage().contains("etcd's own database"));
        assertEquals(List.of(id("a")), recorded());
    }

    @Test
    void startWaitsForTheProviderOfItsKey() throws Exception {
        assertEquals("a provider of keys for vault", start(Contents.NONE, "vault:c", "").orElseThrow().missing());
        providers.add(new KeyProvider() {
            @Override
            public String scheme() {
                return "vault";
            }

            @Override
            public MasterKey key(String name) throws IOException {
                return MasterKey.read(folder.resolve(name));
            }
        });
        assertEquals(Optional.empty(), keys.load(Engine.USUAL, Contents.NONE));
        assertEquals(List.of(id("c")), recorded());
    }

    @Test
    void cipherThatCannotReadTheFilesReplacesNoKey() throws Exception {
        start(Contents.NONE, "a", "");
        assertThrows(IOException.class, () -> keys.replaceCipher(_ -> new TestKey(1)));
        keys.replaceCipher(TestKey::new);
        assertEquals(id("a"), Keyring.idOf(ByteBuffer.wrap(keys.keyring().current().orElseThrow().seal(ByteBuffer.allocate(1), new byte[0]))));
    }

    @Test
    void goldenRecordOfFormat1IsReadAndWritten() throws IOException {
        Path golden = Path.of("src/test/resources/golden/keys-1");
        var record = new KeyRecord(new KeyRecord.RecordedKey("1a2b3c4d", "/etc/tenon/new key"), List.of(new KeyRecord.RecordedKey("00c0ffee", "vault:a=b"), KeyRecord.RecordedKey.NONE), true);
        record.write(folder);
        assertEquals(record, KeyRecord.read(golden));
        assertEquals(-1, Files.mismatch(golden.resolve(KeyRecord.FILE), folder.resolve(KeyRecord.FILE)));
    }
}
