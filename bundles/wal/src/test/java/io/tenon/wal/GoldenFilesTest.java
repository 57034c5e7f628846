package io.tenon.wal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.encryption.Keyring;
import io.tenon.spi.log.LogBeginning;
import io.tenon.spi.log.LogIdentity;
import io.tenon.spi.log.LogLocation;
import io.tenon.spi.log.LogSession;
import io.tenon.wal.disk.LocalDisk;
import io.tenon.wal.format.RecordMessages;
import io.tenon.wal.format.StoredSnapshot;
import io.tenon.wire.etcdserverpb.Metadata;
import io.tenon.wire.walpb.Record;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files that etcd wrote, read and written again byte for byte. The messages in them are decoded by protobuf's own code here. */
class GoldenFilesTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"single-member", "three-members"})
    void recordsEncodeToBytesOfEtcd(String vector) throws IOException {
        List<Frame> frames = frames(vector);
        WalHarness walHarness = new WalHarness(new LocalDisk(), LogLocation.of(directory.resolve("wal"), directory.resolve("snap")));
        LogSession log = walHarness.store.create(walHarness.location, LogBeginning.empty(identity(frames)), walHarness.loops);
        for (Frame frame : frames) {
            switch (frame.content) {
                case Entry entry -> walHarness.queue(log, entry);
                case HardState state -> walHarness.queue(log, Optional.of(state));
                default -> { } // written by creating the log
            }
            // Each in a batch of its own: a batch keeps only its last state.
            walHarness.loops.stepUntilIdle();
        }
        byte[] expected = file(frames);
        byte[] written = Files.readAllBytes(walHarness.segment(0, 0));
        assertArrayEquals(expected, Arrays.copyOf(written, expected.length));
        assertEquals(64_000_000, written.length);
        assertEquals(0, written[expected.length]);
        log.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"single-member", "three-members"})
    void bytesOfEtcdDecodeToSameRecords(String vector) throws IOException {
        List<Frame> frames = frames(vector);
        WalHarness walHarness = new WalHarness(new LocalDisk(), LogLocation.of(directory.resolve("wal"), directory.resolve("snap")));
        Files.createDirectories(walHarness.location.walDirectory());
        Files.write(walHarness.segment(0, 0), Arrays.copyOf(file(frames), 1 << 20));
        assertEquals(Optional.of(identity(frames)), walHarness.store.identify(walHarness.location));
        try (LogSession log = walHarness.open()) {
            assertEquals(identity(frames), log.identity());
            assertEquals(all(HardState.class, frames).getLast(), log.recovery().hardState());
            List<Entry> entries = all(Entry.class, frames);
            assertEquals(entries, WalHarness.readAll(log));
            assertEquals(entries.getLast().index(), log.recovery().lastIndex());
            assertEquals(entries.getLast().term(), log.recovery().lastTerm());
            assertEquals(0, log.recovery().repaired());
            assertEquals(Snapshot.EMPTY, log.recovery().snapshot());
        }
    }

    @Test
    void snapshotFileEqualsThatOfEtcd() throws IOException {
        String name = "0000000000000002-0000000000001747.snap";
        byte[] json = resource(name + ".json");
        Map<String, String> facts = new String(resource(name + ".txt"), StandardCharsets.UTF_8).lines().filter(line -> !line.startsWith("#"))
                .map(line -> line.split(" ")).collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
        ConfState voters = ConfState.ofVoters(List.of(5249817134729398576L, Long.parseUnsignedLong("15458292590237145789"),
                Long.parseUnsignedLong("17819641999820805434")));
        Snapshot snapshot = new Snapshot(0x1747, 2, voters, ByteString.copyFrom(json));
        ByteString file = StoredSnapshot.encode(snapshot);
        String hex = HexFormat.of().formatHex(file.toByteArray());
        assertEquals(facts.get("bytes"), Integer.toString(file.size()));
        assertTrue(hex.startsWith(facts.get("first")), hex);
        assertTrue(hex.endsWith(facts.get("last")), hex);
        assertEquals(Optional.of(snapshot), StoredSnapshot.decode(file).orElseThrow().open(new Keyring()));
    }

    @Test
    void syncMarkOfFormat1IsWrittenAndRead() throws IOException {
        SyncMark mark = new SyncMark(WalHarness.IDENTITY, 3, 4096, 77);
        byte[] golden = HexFormat.of().parseHex(new String(resource("SYNCED.txt"), StandardCharsets.US_ASCII).strip());
        try (SyncMark.Writer writer = new SyncMark.Writer(new LocalDisk(), directory, mark.identity())) {
            writer.write(new Segment(directory, mark.sequence(), 50), mark.offset(), mark.lastIndex());
        }
        assertArrayEquals(golden, Files.readAllBytes(directory.resolve(SyncMark.FILE)));
        assertEquals(Optional.of(mark), SyncMark.read(new LocalDisk(), directory));
    }

    private static <T> List<T> all(Class<T> kind, List<Frame> frames) {
        return frames.stream().map(Frame::content).filter(kind::isInstance).map(kind::cast).toList();
    }

    private static LogIdentity identity(List<Frame> frames) {
        return all(LogIdentity.class, frames).getFirst();
    }

    private static byte[] file(List<Frame> frames) {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        frames.forEach(frame -> file.writeBytes(frame.bytes));
        return file.toByteArray();
    }

    private static List<Frame> frames(String vector) throws IOException {
        List<Frame> frames = new ArrayList<>();
        for (String line : new String(resource(vector + ".wal.txt"), StandardCharsets.UTF_8).split("\n")) {
            if (!line.startsWith("#")) {
                frames.add(Frame.parse(line));
            }
        }
        return frames;
    }

    private static byte[] resource(String name) throws IOException {
        try (InputStream in = GoldenFilesTest.class.getResourceAsStream("/vectors/" + name)) {
            return in.readAllBytes();
        }
    }

    /** @param content an identity, an entry or a state; empty for other records */
    private record Frame(byte[] bytes, Object content) {

        static Frame parse(String line) throws IOException {
            String[] parts = line.split(" ");
            byte[] bytes = HexFormat.of().parseHex(parts[1]);
            ByteString data = Record.parseFrom(ByteString.copyFrom(bytes, 8, bytes[0] & 0xFF | (bytes[1] & 0xFF) << 8)).getData();
            return new Frame(bytes, switch (parts[0]) {
                case "metadata" -> RecordMessages.identity(Metadata.parseFrom(data));
                case "entry" -> {
                    var entry = io.tenon.wire.raftpb.Entry.parseFrom(data);
                    yield new Entry(entry.getTerm(), entry.getIndex(), EntryType.of(entry.getType().getNumber()), entry.getData());
                }
                case "state" -> {
                    var state = io.tenon.wire.raftpb.HardState.parseFrom(data);
                    yield new HardState(state.getTerm(), state.getVote(), state.getCommit());
                }
                default -> "";
            });
        }
    }
}
