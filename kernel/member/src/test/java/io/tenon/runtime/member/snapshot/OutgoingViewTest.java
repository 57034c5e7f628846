package io.tenon.runtime.member.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.MessageType;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.encryption.EncryptableFile;
import io.tenon.runtime.member.storage.FakeEngineSession;
import io.tenon.spi.storage.export.DatabaseForm;
import io.tenon.spi.storage.export.ExportSource;
import io.tenon.spi.storage.export.ExportedRows;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class OutgoingViewTest {
    private final List<String> done = new ArrayList<>();
    private final ByteArrayOutputStream sent = new ByteArrayOutputStream();

    /** Records when the state is counted and when it is written. */
    private final class Noting implements DatabaseForm {
        @Override
        public DatabaseFile file(ExportSource source) {
            done.add("counted");
            return new DatabaseFile() {
                @Override
                public long sizeBytes() {
                    return 2;
                }

                @Override
                public void writeTo(OutputStream stream) throws IOException {
                    done.add("written");
                    stream.write("db".getBytes(StandardCharsets.US_ASCII));
                }
            };
        }

        @Override
        public void read(EncryptableFile file, ExportedRows rows) {
            throw new AssertionError("only written here");
        }

        @Override
        public Snapshot snapshotOf(EncryptableFile file, Message message) throws IOException {
            return message.snapshot();
        }

        @Override
        public Snapshot snapshotOfRestore(List<ClusterMember> members) {
            throw new UnsupportedOperationException();
        }
    }

    private SnapshotSender.OutgoingView snapshot() {
        EtcdDatabaseFiles databaseFiles = EtcdDatabaseFiles.none();
        databaseFiles.form(Optional.of(new Noting()));
        return new SnapshotSender.OutgoingView(Message.of(MessageType.SNAPSHOT, 2, 1, 3), new ViewReader(new FakeEngineSession(), databaseFiles, message -> {
            throw new AssertionError(message);
        }), outcome -> done.add(outcome.name()));
    }

    @Test
    void preparedDatabaseIsReused() throws IOException {
        SnapshotSender.OutgoingView snapshot = snapshot();
        snapshot.prepareDatabase();
        assertEquals(List.of("counted"), done);
        snapshot.writeDatabaseTo(sent);
        assertEquals(List.of("counted", "written"), done);
        assertEquals("db", sent.toString(StandardCharsets.US_ASCII));
    }

    @Test
    void databaseIsPreparedOnWriteIfNecessary() throws IOException {
        snapshot().writeDatabaseTo(sent);
        assertEquals(List.of("counted", "written"), done);
    }
}
