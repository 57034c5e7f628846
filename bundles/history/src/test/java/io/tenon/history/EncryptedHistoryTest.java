package io.tenon.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.encryption.MissingKeyException;
import io.tenon.api.history.PurgeRequest;
import io.tenon.api.history.RestoreRequest.Mode;
import io.tenon.api.kv.KeyHistory.DeletedKey;
import io.tenon.api.kv.KeyHistory.Place;
import io.tenon.api.loop.LoopHost;
import io.tenon.history.CompleteRevisions.Span;
import io.tenon.spi.encryption.DataKey;
import io.tenon.testkit.TestKey;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EncryptedHistoryTest {
    private static final int PLAIN = 0;
    private static final List<String> SAVED = List.of("/secret/a=secret 1", "/secret/b=secret 1", "/secret/c=secret 2");

    @TempDir
    private Path folder;
    private final Keyring keyring = new Keyring();
    private RecordedMember member;
    /** Runs before each task of the recorder's thread. */
    private Step beforeTask = () -> { };

    private interface Step {
        void run() throws IOException;
    }

    @AfterEach
    void stop() throws IOException {
        member.close();
    }

    private static Optional<DataKey> key(int number) {
        return number == PLAIN ? Optional.empty() : Optional.of(new TestKey(number));
    }

    private void setKeys(int current, int former) {
        keyring.set(key(current), key(former).stream().toList());
    }

    /** Leaves two files in the bin, one in each other bin, and the record of a purge. */
    private void fill(int key) throws IOException {
        setKeys(key, PLAIN);
        member = new RecordedMember(folder, keyring);
        member.delete("secret 1", "/secret/a", "/secret/b", "/secret/purged");
        member.compact();
        purge("/secret/purged");
        member.delete("secret 2", "/secret/c");
        member.compact();
        for (RecycleBin bin : member.open.recorder().bins().subList(1, 4)) {
            try (RecycleBin.Writer writer = bin.new Writer()) {
                writer.add(new DeletedKey(Place.of(5), KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("/secret/d")).build().toByteString()));
                writer.finish();
            }
        }
    }

    private void purge(String key) throws IOException {
        DeletionRecorder recorder = member.open.recorder();
        recorder.purge(PurgeTarget.of(new PurgeRequest.Key(ByteString.copyFromUtf8(key)), recorder), Mode.WRITE);
    }

    private void followKey() throws IOException, InterruptedException {
        LoopHost host = RestoringMember.fake(LoopHost.class, Map.of("runBlocking", arguments -> {
            try {
                beforeTask.run();
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
            ((Runnable) arguments[1]).run();
            return "done";
        }));
        new RecorderThread(host, () -> member.open).followKey();
    }

    private static List<String> values(RecycleBin bin) throws IOException {
        List<String> found = new ArrayList<>();
        try (RecycleBin.Values values = bin.read(Place.of(0), Long.MAX_VALUE)) {
            values.forEachRemaining(deleted -> found.add(text(deleted)));
        }
        return found;
    }

    private static String text(DeletedKey deleted) {
        KeyValue kv = DeletionRecorder.keyValue(deleted);
        return kv.getKey().toStringUtf8() + "=" + kv.getValue().toStringUtf8();
    }

    private static Map<String, String> contents(Path root) throws IOException {
        Map<String, String> found = new TreeMap<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                found.put(root.relativize(file).toString(), Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
        return found;
    }

    private List<String> readableFiles() throws IOException {
        return contents(folder).entrySet().stream().filter(file -> file.getValue().contains("secret")).map(Map.Entry::getKey).toList();
    }

    private Path firstBinFile() throws IOException {
        return folder.resolve(contents(folder).keySet().iterator().next());
    }

    private static void assertAllIsThere(RecorderThread.Opened open) throws IOException {
        assertEquals(SAVED, values(open.bin()));
        assertEquals(List.of(), open.bin().gaps(2, 5));
        for (RecycleBin bin : open.recorder().bins().subList(1, 4)) {
            assertEquals(List.of("/secret/d="), values(bin));
        }
        assertEquals(3, open.bin().size().keys());
        assertEquals(3, open.recorder().groups().stream().mapToLong(DeletedGroups.Group::keys).sum());
        assertEquals("/secret/a", open.recorder().groups().getFirst().first().toStringUtf8());
    }

    @Test
    void filesWithAKeyShowNoNameOrValue() throws IOException {
        fill(1);
        assertEquals(List.of(), readableFiles());
        member.restart();
        assertAllIsThere(member.open);
    }

    @ParameterizedTest
    @CsvSource({"0,1", "1,2", "1,0"})
    void changeOfTheKeyKeepsAllAndNeedsNoFormerKey(int former, int current) throws Exception {
        fill(former);
        Files.setLastModifiedTime(firstBinFile(), FileTime.fromMillis(5000));
        member.restart();
        Map<String, String> before = contents(folder);
        for (String left : List.of("purges.tmp", "deletions.tmp", "bin/unfinished", "changes/keys.tmp")) {
            Files.writeString(folder.resolve(left), "secret of a failed write");
        }
        setKeys(current, former);
        followKey();
        setKeys(current, PLAIN);
        assertEquals(before.keySet(), contents(folder).keySet());
        assertNotEquals(before.get("purges"), contents(folder).get("purges"));
        assertEquals(FileTime.fromMillis(5000), Files.getLastModifiedTime(firstBinFile()));
        assertEquals(current == PLAIN ? 6 : 0, readableFiles().size());
        var size = member.open.bin().size();
        member.restart();
        assertEquals(size, member.open.bin().size());
        assertAllIsThere(member.open);
    }

    @Test
    void killBeforeAnyStepOfAChangeLosesNothing(@TempDir Path copies) throws Exception {
        fill(1);
        List<Path> killed = new ArrayList<>();
        beforeTask = () -> killed.add(copy(folder, copies.resolve("step-" + killed.size())));
        setKeys(2, 1);
        followKey();
        beforeTask = () -> { };
        assertTrue(killed.size() > 10, killed::toString);
        for (Path copy : killed) {
            setKeys(2, 1);
            member.close();
            member = new RecordedMember(copy, keyring);
            assertAllIsThere(member.open);
            followKey();
            setKeys(2, PLAIN);
            member.restart();
            assertAllIsThere(member.open);
        }
    }

    private static Path copy(Path from, Path to) throws IOException {
        for (String name : contents(from).keySet()) {
            Files.createDirectories(to.resolve(name).getParent());
            Files.copy(from.resolve(name), to.resolve(name), StandardCopyOption.REPLACE_EXISTING);
        }
        return to;
    }

    @Test
    void purgeExpiryAndCompactionMayComeBetweenTwoFiles() throws Exception {
        fill(PLAIN);
        RecycleBin bin = member.open.bin();
        setKeys(1, PLAIN);
        List<Path> listed = bin.beginKeyChange();
        bin.followKey(listed.getFirst());
        purge("/secret/c");
        member.delete("secret 3", "/secret/e");
        member.compact();
        bin.followKey(listed.getLast());
        assertEquals(List.of(SAVED.get(0), SAVED.get(1), "/secret/e=secret 3"), values(bin));
        assertEquals(List.of(), readableFiles().stream().filter(name -> name.startsWith("bin/")).toList());
        bin.trim(Instant.MAX);
        bin.followKey(listed.getFirst());
        assertEquals(List.of(), values(bin));
    }

    @Test
    void deletionAfterAChangeGetsTheNewKeyAtOnce() throws IOException {
        fill(PLAIN);
        setKeys(1, PLAIN);
        member.delete("secret 3", "/secret/e");
        assertFalse(readableFiles().contains("deletions"));
    }

    @Test
    void openReaderOutlastsItsFileAndItsKey() throws Exception {
        fill(1);
        List<String> found = new ArrayList<>();
        try (RecycleBin.Values values = member.open.bin().read(Place.of(0), Long.MAX_VALUE)) {
            setKeys(2, 1);
            followKey();
            setKeys(2, PLAIN);
            values.forEachRemaining(deleted -> found.add(text(deleted)));
        }
        assertEquals(SAVED, found);
    }

    @Test
    void startWithoutTheKeyNamesItAndChangesNoFile() throws IOException {
        fill(1);
        Map<String, String> before = contents(folder);
        setKeys(2, PLAIN);
        assertEquals(new TestKey(1).id(), assertThrows(MissingKeyException.class, member::restart).keyId());
        assertEquals(before, contents(folder));
    }

    @Test
    void binFileWithoutItsKeyIsNoDamage() throws IOException {
        fill(1);
        RecycleBin bin = member.open.bin();
        Map<String, String> before = contents(folder.resolve("bin"));
        setKeys(2, PLAIN);
        assertInstanceOf(MissingKeyException.class, assertThrows(UncheckedIOException.class, () -> values(bin)).getCause());
        assertThrows(MissingKeyException.class, () -> bin.purge(_ -> true, 0));
        assertTrue(assertThrows(IOException.class, this::followKey).getMessage().contains(new TestKey(1).id()));
        assertEquals(before, contents(folder.resolve("bin")));
        setKeys(2, 1);
        assertAllIsThere(member.open);
    }

    @Test
    void changeRemovesThePlainRestOfADamagedFile() throws Exception {
        fill(PLAIN);
        byte[] bytes = Files.readAllBytes(firstBinFile());
        bytes[30]++;
        Files.write(firstBinFile(), bytes);
        setKeys(1, PLAIN);
        followKey();
        assertEquals(List.of(), readableFiles());
        member.restart();
        assertEquals(SAVED.subList(2, 3), values(member.open.bin()));
        assertEquals(List.of(new Span(3, 3)), member.open.bin().gaps(2, 5));
    }

    @Test
    void filesOfFormat5AreWrittenAndRead(@TempDir Path other) throws Exception {
        fill(1);
        Path golden = Path.of(EncryptedHistoryTest.class.getResource("/format-5").toURI());
        assertEquals(contents(golden), contents(folder));
        member.close();
        member = new RecordedMember(copy(golden, other), keyring);
        assertAllIsThere(member.open);
    }
}
