package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.Reply;
import io.tenon.api.ReplyFuture;
import io.tenon.api.auth.NodeOwner;
import io.tenon.api.cluster.Cluster;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.history.PurgeResult;
import io.tenon.api.history.PurgeResult.Remainder;
import io.tenon.api.history.PurgeResult.Source;
import io.tenon.api.history.RestoreRequest.Mode;
import io.tenon.spi.transport.LocalMember;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerBook;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerLinks;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.spi.transport.PeerVersion;
import io.tenon.wire.etcdserverpb.Member;
import io.tenon.wire.etcdserverpb.MemberListRequest;
import io.tenon.wire.etcdserverpb.MemberListResponse;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Asks the other members, learners too, for their parts of a purge. It uses the peer port and not the log: members of etcd could not apply such an entry, the
 * entry would keep the key's name, and the caller needs the answer of each member (ADR 39). Thread-safe; blocks.
 */
record PeerPurges(LocalMember self, PeerBook book, PeerCalls calls, PeerLinks links, Cluster cluster) {
    private static final Duration ANSWER_TIMEOUT = PurgeEndpoint.POLL_TIMEOUT.plusSeconds(8);
    private static final int NOT_FOUND = 404;
    private static final int MAX_REASON_BYTES = 500;

    /** The sum of their results. Each member that has not confirmed its part is a remainder. */
    PurgeResult purge(PurgeTarget target, Mode mode, Consumer<String> progress) throws InterruptedException {
        long id = ThreadLocalRandom.current().nextLong();
        PurgeResult sum = PurgeResult.of(List.of());
        for (PeerAddress peer : book.page().members()) {
            if (peer.id() != self.memberId()) {
                ByteString question = PurgeMessages.write(new PurgeMessages.Question(self.clusterId(), peer.id(), id, mode, target));
                sum = sum.plus(ask(peer, PeerRequest.post(PurgeEndpoint.PATH, PurgeEndpoint.CONTENT_TYPE, question), progress));
            }
        }
        return sum;
    }

    /** Tries the URLs of a member one after the other. */
    private PurgeResult ask(PeerAddress peer, PeerRequest question, Consumer<String> progress) throws InterruptedException {
        List<String> failures = new ArrayList<>();
        for (URI url : peer.urls()) {
            try {
                PeerAnswer answer = call(url, question);
                while (answer.status() == PurgeEndpoint.WORKING) {
                    progress.accept("waiting for the member " + name(peer));
                    answer = call(url, question);
                }
                return result(peer, url, answer);
            } catch (ExecutionException unanswered) {
                failures.add(unanswered.getCause().getMessage());
            } catch (TimeoutException unanswered) {
                failures.add(url + " has timed out");
            }
        }
        return unconfirmed(peer, "it does not answer (" + (failures.isEmpty() ? "it has no peer URL" : String.join("; ", failures)) + ")",
                "start it, or run 'etcdctl member remove " + MemberIds.hex(peer.id()) + "' and delete its data directory");
    }

    private PeerAnswer call(URI url, PeerRequest question) throws InterruptedException, ExecutionException, TimeoutException {
        CompletableFuture<PeerAnswer> answer = new CompletableFuture<>();
        calls.call(url, question, ANSWER_TIMEOUT, Reply.of(answer::complete, refusal -> answer.completeExceptionally(new TimeoutException(refusal.text()))));
        return answer.get(ANSWER_TIMEOUT.plusSeconds(1).toNanos(), TimeUnit.NANOSECONDS);
    }

    private PurgeResult result(PeerAddress peer, URI url, PeerAnswer answer) throws InterruptedException {
        if (answer.status() == NOT_FOUND) {
            // etcd has no recycle bin, and applies the same compactions. A member of Tenon may have a bin from the time when the bundle ran.
            return links.version(peer.id()).filter(version -> version.program() == PeerVersion.Program.ETCD).isPresent() ? PurgeResult.of(List.of())
                    : unconfirmed(peer, url + " takes no purge, so it may have a recycle bin", "upgrade that member, or start its bundle history");
        }
        if (answer.status() != PurgeEndpoint.OK) {
            String text = answer.body().substring(0, Math.min(answer.body().size(), MAX_REASON_BYTES)).toStringUtf8().strip();
            return unconfirmed(peer, url + " answers with the status " + answer.status() + " (" + text + ")", "check that member with 'diag' and in its log");
        }
        try {
            return PurgeMessages.readAnswer(answer.body());
        } catch (IllegalArgumentException malformed) {
            return unconfirmed(peer, "the answer of " + url + " cannot be read (" + malformed.getMessage() + ")", "run the same release on all members");
        }
    }

    private PurgeResult unconfirmed(PeerAddress peer, String reason, String remedy) throws InterruptedException {
        return PurgeResult.of(List.of(new Remainder(name(peer), Source.MEMBER, reason, remedy)));
    }

    /** A member that has never started has only its id. */
    private String name(PeerAddress peer) throws InterruptedException {
        MemberListResponse list = ReplyFuture.of(reply -> cluster.memberList(MemberListRequest.getDefaultInstance(), NodeOwner.READER, reply));
        return list.getMembersList().stream().filter(member -> member.getID() == peer.id() && !member.getName().isEmpty()).map(Member::getName).findFirst()
                .orElse(MemberIds.hex(peer.id()));
    }
}
