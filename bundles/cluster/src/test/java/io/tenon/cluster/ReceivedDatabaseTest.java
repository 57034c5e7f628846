package io.tenon.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.MessageType;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.encryption.EncryptableFile;
import io.tenon.bolt.BoltSource;
import io.tenon.bolt.BoltWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The database is at entry 50 of term 3. It has the voters 2 and 16, and the learner 3; its row confState is that of another cluster. */
class ReceivedDatabaseTest {
    private static final ConfState MEMBERS = new ConfState(List.of(2L, 16L), List.of(3L), List.of(), List.of(), false);
    private static final Snapshot OF_DATABASE = new Snapshot(50, 3, MEMBERS, ByteString.EMPTY);
    private static final Snapshot EARLIER = new Snapshot(47, 2, MEMBERS, ByteString.EMPTY);
    private static final Snapshot BEFORE_LEARNER = new Snapshot(47, 2, ConfState.ofVoters(List.of(2L, 16L)), ByteString.EMPTY);

    @TempDir
    Path folder;

    private final Map<String, byte[]> meta = new TreeMap<>(Map.of("consistent_index", number(50), "term", number(3), "storageVersion", utf8("3.8.0"),
            "confState", utf8("{\"voters\":[9]}")));
    private final Map<String, byte[]> members = new TreeMap<>(Map.of("2", utf8("{\"id\":2}"), "10", utf8("{\"id\":16}"),
            "3", utf8("{\"id\":3,\"isLearner\":true}")));

    @Test
    void databaseAheadGivesItsOwnPosition() throws IOException {
        assertEquals(OF_DATABASE, received(EARLIER, 3));
    }

    @Test
    void changedMembersNeedTheRowConfState() throws IOException {
        assertEquals(BEFORE_LEARNER, received(BEFORE_LEARNER, 3));
        meta.put("confState", utf8("{\"voters\":[2,16],\"learners\":[3]}"));
        assertEquals(OF_DATABASE, received(BEFORE_LEARNER, 3));
    }

    @Test
    void termAfterThatOfTheMessageIsNotTaken() throws IOException {
        assertEquals(EARLIER, received(EARLIER, 2));
    }

    @Test
    void unreadableMemberIsRefused() {
        members.put("3", utf8("{"));
        assertThrows(IOException.class, () -> received(EARLIER, 3));
    }

    private Snapshot received(Snapshot announced, long messageTerm) throws IOException {
        Path file = folder.resolve("db");
        try (OutputStream out = Files.newOutputStream(file)) {
            BoltWriter.of(new BoltSource() {
                @Override
                public List<byte[]> buckets() {
                    return List.of(utf8("members"), utf8("meta"));
                }

                @Override
                public void rows(byte[] bucket, Rows rows) throws IOException {
                    for (Map.Entry<String, byte[]> row : (Arrays.equals(bucket, utf8("meta")) ? meta : members).entrySet()) {
                        rows.row(utf8(row.getKey()), row.getValue());
                    }
                }
            }).writeTo(out);
        }
        return new EtcdDatabase().snapshotOf(EncryptableFile.plain(file),
                new Message(MessageType.SNAPSHOT, 3, 2, messageTerm, 0, 0, List.of(), 0, announced, false, 0, ByteString.EMPTY));
    }

    private static byte[] number(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
