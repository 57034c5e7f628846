package io.tenon.chaos.shape;

import java.util.concurrent.CompletableFuture;

/** The connections of a group of clients to one member. They discard the answers' bytes, so a test needs little memory for any of them. Thread-safe. */
interface ClientGroup extends AutoCloseable {

    /** Whether the clients read their answers. */
    enum Reading { ALL, NOTHING }

    /**
     * A request in the bytes of its protocol.
     *
     * @param method of HTTP
     * @param token  empty for none
     */
    record Call(String method, String path, byte[] body, String token) {
    }

    /** How a call has ended. The text of a failure is the member's. */
    record Answer(Kind kind, String text) {
        static final Answer OK = new Answer(Kind.OK, "ok");

        enum Kind {
            OK,
            /** An error that a client can handle, such as "too many requests". */
            REFUSED,
            /** An internal error, or no answer. */
            BROKEN
        }

        static Answer broken(Object cause) {
            return new Answer(Kind.BROKEN, "no answer: " + cause);
        }
    }

    /** Sends a request. The result does not complete exceptionally. */
    CompletableFuture<Answer> start(Call call);

    /** The bytes of all answers so far. */
    long receivedBytes();

    /** Closes the connections, with the calls that are open. */
    @Override
    void close();
}
