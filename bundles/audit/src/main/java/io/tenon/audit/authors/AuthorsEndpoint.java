package io.tenon.audit.authors;

import com.google.protobuf.ByteString;
import io.tenon.api.Reply;
import io.tenon.api.cluster.JsonFields;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.history.ChangeAuthors;
import io.tenon.spi.transport.LocalMember;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerEndpoint;
import io.tenon.spi.transport.PeerRequest;
import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Answers the questions of other members from this member's audit files, on a thread that exists only while they ask. Thread-safe. */
final class AuthorsEndpoint implements PeerEndpoint {
    static final String PATH = "/tenon/authors";
    static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(3);
    static final int OK = 200;
    private static final int BAD_REQUEST = 400;
    private static final int NO_SUCH_METHOD = 405;
    private static final int OTHER_CLUSTER = 412;
    private static final int UNAVAILABLE = 503;
    private static final int MAX_QUESTION_BYTES = 256 << 10;
    private static final int MAX_WAITING_QUESTIONS = 8;
    private static final String JSON = "application/json";
    private static final PeerAnswer STOPPING = PeerAnswer.text(UNAVAILABLE, "the bundle audit stops");

    private final RevisionIndex index;
    private final LocalMember self;
    private final ThreadPoolExecutor searcher = new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new ArrayBlockingQueue<>(MAX_WAITING_QUESTIONS),
            Thread.ofPlatform().daemon().name("tenon-audit-authors").factory());

    AuthorsEndpoint(RevisionIndex index, LocalMember self) {
        this.index = index;
        this.self = self;
    }

    static PeerRequest question(long clusterId, SortedSet<Long> revisions) {
        return PeerRequest.post(PATH, JSON, ByteString.copyFromUtf8(
                "{\"cluster\":\"" + MemberIds.hex(clusterId) + "\",\"revisions\":" + MemberRecords.array(List.copyOf(revisions)) + "}"));
    }

    @Override
    public List<String> paths() {
        return List.of(PATH);
    }

    @Override
    public int mostBodyBytes() {
        return MAX_QUESTION_BYTES;
    }

    @Override
    public void handle(PeerRequest request, Reply<PeerAnswer> reply) {
        if (!request.method().equals("POST")) {
            reply.accept(PeerAnswer.text(NO_SUCH_METHOD, "Method Not Allowed"));
            return;
        }
        long deadlineNanos = System.nanoTime() + SEARCH_TIMEOUT.toNanos();
        try {
            searcher.execute(() -> reply.accept(searcher.isShutdown() ? STOPPING : answer(request.body(), deadlineNanos)));
        } catch (RejectedExecutionException busy) {
            reply.accept(PeerAnswer.text(UNAVAILABLE, "too many questions for authors are open, or the bundle audit stops"));
        }
    }

    private PeerAnswer answer(ByteString body, long deadlineNanos) {
        SortedSet<Long> revisions;
        try {
            JsonFields question = JsonFields.parse(body.toStringUtf8());
            if (MemberIds.parseHex(question.text("cluster")) != self.clusterId()) {
                return PeerAnswer.text(OTHER_CLUSTER, "cluster ID mismatch");
            }
            revisions = new TreeSet<>(question.unsignedNumbers("revisions"));
        } catch (IllegalArgumentException malformed) {
            return PeerAnswer.text(BAD_REQUEST, "the question is malformed");
        }
        if (revisions.isEmpty() || revisions.size() > ChangeAuthors.MAX_REVISIONS) {
            return PeerAnswer.text(BAD_REQUEST, "a question has 1 to " + ChangeAuthors.MAX_REVISIONS + " revisions");
        }
        try {
            return PeerAnswer.of(OK, JSON, ByteString.copyFromUtf8(index.search(revisions, deadlineNanos).toJson(self.memberId())));
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            return STOPPING;
        }
    }

    /** Questions that still wait are refused. */
    void close() throws InterruptedException {
        searcher.shutdownNow().forEach(Runnable::run);
        searcher.awaitTermination(1, TimeUnit.SECONDS);
    }
}
