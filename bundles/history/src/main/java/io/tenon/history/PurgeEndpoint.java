package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import io.tenon.api.history.PurgeResult;
import io.tenon.api.history.RestoreRequest.Mode;
import io.tenon.history.PurgeMessages.Question;
import io.tenon.spi.transport.LocalMember;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerEndpoint;
import io.tenon.spi.transport.PeerRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does this member's part of the purges of other members, one at a time. The search of a backup may take minutes, so the caller uses long polling: it repeats
 * its question while the answer is {@link #WORKING}. Thread-safe.
 */
final class PurgeEndpoint implements PeerEndpoint {
    static final String PATH = "/tenon/purge";
    static final String CONTENT_TYPE = "application/octet-stream";
    static final Duration POLL_TIMEOUT = Duration.ofSeconds(2);
    static final int OK = 200;
    static final int WORKING = 202;
    private static final Logger LOG = LoggerFactory.getLogger(PurgeEndpoint.class);
    private static final int BAD_REQUEST = 400;
    private static final int NO_SUCH_METHOD = 405;
    private static final int OTHER_MEMBER = 412;
    private static final int UNAVAILABLE = 503;
    /** The largest action has 250,000 revisions, and each may be a span of 16 bytes. */
    private static final int MAX_QUESTION_BYTES = 4 << 20;
    private static final PeerAnswer STOPPING = PeerAnswer.text(UNAVAILABLE, "the bundle history stops");

    private final LocalMember self;
    private final Part part;
    /** The purge that runs, or else the last one. */
    private Optional<Job> last = Optional.empty();
    private boolean isClosed;

    /** The purge on this member; blocks. */
    interface Part {
        PurgeResult purge(PurgeTarget target, Mode mode) throws InterruptedException;
    }

    private record Job(long id, Thread thread, CompletableFuture<PeerAnswer> answer) {
    }

    PurgeEndpoint(LocalMember self, Part part) {
        this.self = self;
        this.part = part;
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
        CompletableFuture<PeerAnswer> answer = request.method().equals("POST") ? answer(request.body())
                : CompletableFuture.completedFuture(PeerAnswer.text(NO_SUCH_METHOD, "Method Not Allowed"));
        var _ = answer.completeOnTimeout(working(), POLL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).thenAccept(reply::accept);
    }

    private static PeerAnswer working() {
        return PeerAnswer.text(WORKING, "a purge is running");
    }

    private CompletableFuture<PeerAnswer> answer(ByteString body) {
        Question question;
        try {
            question = PurgeMessages.readQuestion(body);
        } catch (IllegalArgumentException malformed) {
            return CompletableFuture.completedFuture(PeerAnswer.text(BAD_REQUEST, malformed.getMessage()));
        }
        return question.clusterId() == self.clusterId() && question.memberId() == self.memberId() ? join(question)
                : CompletableFuture.completedFuture(PeerAnswer.text(OTHER_MEMBER, "another member has this peer URL"));
    }

    private synchronized CompletableFuture<PeerAnswer> join(Question question) {
        if (isClosed) {
            return CompletableFuture.completedFuture(STOPPING);
        }
        if (last.filter(job -> job.id == question.id() || !job.answer.isDone()).isEmpty()) {
            CompletableFuture<PeerAnswer> answer = new CompletableFuture<>();
            last = Optional.of(new Job(question.id(), Thread.ofPlatform().daemon().name("tenon-history-purge").start(() -> run(question, answer)), answer));
        }
        Job job = last.orElseThrow();
        return job.answer.thenApply(answer -> job.id == question.id() ? answer : working());
    }

    private void run(Question question, CompletableFuture<PeerAnswer> answer) {
        try {
            answer.complete(PeerAnswer.of(OK, CONTENT_TYPE, PurgeMessages.write(part.purge(question.target(), question.mode()))));
        } catch (InterruptedException stopping) {
            answer.complete(STOPPING);
        } catch (RefusedException refused) {
            answer.complete(PeerAnswer.text(UNAVAILABLE, refused.refusal().text()));
        } catch (RuntimeException failure) {
            LOG.warn("the purge of another member has failed on this one", failure);
        } finally {
            answer.complete(PeerAnswer.text(UNAVAILABLE, "the purge has failed; the log of that member has the cause"));
        }
    }

    /** Interrupts a purge that runs. Its caller learns that it is incomplete. */
    synchronized void close() {
        isClosed = true;
        last.ifPresent(job -> job.thread.interrupt());
    }
}
