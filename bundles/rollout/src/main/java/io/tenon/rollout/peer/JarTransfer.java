package io.tenon.rollout.peer;

import com.google.protobuf.ByteString;
import io.tenon.api.NodeTimeoutException;
import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import io.tenon.api.ReplyFuture;
import io.tenon.rollout.code.CodeRefusedException;
import io.tenon.rollout.code.SignedJars;
import io.tenon.rollout.record.JarValue;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Serves the signed jars of this member in pieces, and fetches those that it lacks. Thread-safe. */
public final class JarTransfer {
    public static final String PATH = "/tenon/rollout/1/jar";
    static final int PIECE_BYTES = 1 << 20;
    /** Each open request holds a piece in memory. */
    private static final int MAX_OPEN_REQUESTS = 16;
    private static final Duration PIECE_TIMEOUT = Duration.ofSeconds(20);
    private static final Pattern QUERY = Pattern.compile("digest=([0-9a-f]{64})&offset=(\\d{1,12})");

    private final SignedJars jars;
    private final PeerAccess access;
    private final Semaphore open = new Semaphore(MAX_OPEN_REQUESTS);

    public JarTransfer(SignedJars jars, PeerAccess access) {
        this.jars = jars;
        this.access = access;
    }

    /** Returns at once. A piece below {@link #PIECE_BYTES} is the last one. */
    public void serve(PeerRequest request, Reply<PeerAnswer> reply) {
        Matcher query = QUERY.matcher(request.query());
        if (!access.trust().acceptsAnyPeer()) {
            reply.accept(PeerAnswer.text(403, "this member cannot tell its peers from other callers"));
        } else if (!query.matches()) {
            reply.accept(PeerAnswer.text(400, "the query has to be digest=SHA256&offset=BYTES"));
        } else if (!open.tryAcquire()) {
            reply.accept(PeerAnswer.text(503, "too many requests for jars"));
        } else {
            Thread.ofVirtual().name("tenon-rollout-jar").start(() -> {
                try {
                    reply.accept(jars.read(query.group(1), Long.parseLong(query.group(2)), PIECE_BYTES)
                            .map(piece -> PeerAnswer.of(200, "application/octet-stream", piece)).orElse(PeerAnswer.text(404, "no such jar")));
                } catch (IOException failure) {
                    reply.accept(PeerAnswer.text(500, "the jar cannot be read"));
                } finally {
                    open.release();
                }
            });
        }
    }

    /**
     * Returns a verified jar of this member's store, and fetches it first if necessary. Blocks.
     *
     * @throws CodeRefusedException this member does not accept the jar
     * @throws IOException          no peer has delivered it
     */
    public SignedJars.Jar obtain(JarValue value, long self) throws CodeRefusedException, IOException {
        Optional<SignedJars.Jar> stored = jars.find(value);
        if (stored.isPresent()) {
            return stored.get();
        }
        List<String> failures = new ArrayList<>();
        Optional<CodeRefusedException> refusal = Optional.empty();
        for (PeerAddress peer : access.peers(self)) {
            for (URI url : access.trustedUrls(peer)) {
                Pieces pieces = new Pieces(url, value.digest());
                try {
                    pieces.fetch();
                    return jars.add(value, pieces);
                } catch (InterruptedIOException stopping) {
                    throw stopping;
                } catch (IOException failure) {
                    failures.add(url + ": " + failure.getMessage());
                } catch (CodeRefusedException refused) {
                    // A transfer that has broken off says nothing about the jar. And the copy of another peer may be intact.
                    pieces.failure.ifPresent(reason -> failures.add(url + ": " + reason));
                    refusal = pieces.failure.isEmpty() ? Optional.of(refused) : refusal;
                }
            }
        }
        if (refusal.isPresent()) {
            throw refusal.get();
        }
        throw new IOException("no member has delivered the jar " + value + (failures.isEmpty() ? "" : " (" + String.join("; ", failures) + ")"));
    }

    /** A jar at one peer. */
    private final class Pieces extends InputStream {
        private final URI url;
        private final String digest;
        private InputStream piece = InputStream.nullInputStream();
        private long offset;
        private boolean isLast;
        private Optional<String> failure = Optional.empty();

        Pieces(URI url, String digest) {
            this.url = url;
            this.digest = digest;
        }

        void fetch() throws IOException {
            var request = new PeerRequest("GET", PATH, "digest=" + digest + "&offset=" + offset, Map.of(), ByteString.EMPTY);
            try {
                PeerAnswer answer = ReplyFuture.<PeerAnswer>begin(reply -> access.calls().call(url, request, PIECE_TIMEOUT, reply))
                        .await(2 * PIECE_TIMEOUT.toSeconds());
                if (answer.status() != 200) {
                    throw failed(new IOException(answer.status() == 404 ? "it lacks the jar" : "status " + answer.status()));
                }
                piece = answer.body().newInput();
                offset += answer.body().size();
                isLast = answer.body().size() < PIECE_BYTES;
            } catch (RefusedException | NodeTimeoutException unanswered) {
                throw failed(new IOException(unanswered.getMessage(), unanswered));
            } catch (InterruptedException stopping) {
                Thread.currentThread().interrupt();
                throw failed(new InterruptedIOException("the bundle stops"));
            }
        }

        private IOException failed(IOException cause) {
            failure = Optional.of(cause.getMessage());
            return cause;
        }

        private InputStream current() throws IOException {
            if (piece.available() == 0 && !isLast) {
                fetch();
            }
            return piece;
        }

        @Override
        public int read() throws IOException {
            return current().read();
        }

        @Override
        public int read(byte[] bytes, int from, int length) throws IOException {
            return current().read(bytes, from, length);
        }
    }
}
