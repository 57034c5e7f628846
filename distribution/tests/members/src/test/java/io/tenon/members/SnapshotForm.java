package io.tenon.members;

import io.tenon.api.consensus.Message;
import io.tenon.spi.transport.OutgoingSnapshot;
import io.tenon.spi.transport.PeerInbox;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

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

    /** The whole state, as it is sent. */
    InputStream state(OutgoingSnapshot snapshot) throws IOException {
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        write(snapshot, state);
        return new ByteArrayInputStream(state.toByteArray());
    }
}
