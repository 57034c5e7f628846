package io.tenon.members;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.Snapshot;
import io.tenon.spi.transport.OutgoingSnapshot;
import io.tenon.spi.transport.PeerInbox;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;

/** The form of a snapshot's state between members. */
enum SnapshotForm {
    /** Between Tenon members. */
    EXPORT {
        @Override
        void write(OutgoingSnapshot snapshot, OutputStream out) throws IOException {
            snapshot.writeTo(out);
        }

        @Override
        void receive(PeerInbox inbox, Message message, InputStream state) throws IOException {
            inbox.receiveSnapshot(message, state);
        }
    },
    /** To and from Go etcd. */
    DATABASE {
        @Override
        void write(OutgoingSnapshot snapshot, OutputStream out) throws IOException {
            snapshot.writeDatabaseTo(out);
        }

        @Override
        void receive(PeerInbox inbox, Message message, InputStream state) throws IOException {
            inbox.receiveDatabase(message, state);
        }
    };

    abstract void write(OutgoingSnapshot snapshot, OutputStream out) throws IOException;

    abstract void receive(PeerInbox inbox, Message message, InputStream state) throws IOException;

    /** The message as etcd 3.8 can send it: without data, and from three entries before its database, of which one has removed a learner. */
    static Message beforeItsDatabase(Message message) {
        Snapshot state = message.snapshot();
        ConfState earlier = new ConfState(state.confState().voters(), List.of(77L), List.of(), List.of(), false);
        return withSnapshot(message, new Snapshot(state.index() - 3, state.term(), earlier, ByteString.EMPTY));
    }

    static Message withSnapshot(Message message, Snapshot snapshot) {
        return new Message(message.type(), message.to(), message.from(), message.term(), 0, 0, List.of(), 0, snapshot, false, 0, ByteString.EMPTY);
    }

    /** The whole state, as it is sent. */
    InputStream state(OutgoingSnapshot snapshot) throws IOException {
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        write(snapshot, state);
        return new ByteArrayInputStream(state.toByteArray());
    }
}
