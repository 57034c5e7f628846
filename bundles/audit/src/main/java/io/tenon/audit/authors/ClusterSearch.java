package io.tenon.audit.authors;

import io.tenon.api.Reply;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.history.ChangeAuthors;
import io.tenon.audit.authors.MemberRecords.Gap;
import io.tenon.spi.transport.LocalMember;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerRequest;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Asks all members at once for the authors of some revisions, and joins their answers. Used once, by one thread; blocks. */
final class ClusterSearch {
    private static final Duration ANSWER_TIMEOUT = AuthorsEndpoint.SEARCH_TIMEOUT.plusSeconds(1);
    /** A record reaches its file about 100 ms after the answer to its call. */
    private static final Duration WRITER_TIMEOUT = Duration.ofMillis(250);
    /** The records of older revisions are not waited for. */
    private static final long RECENT_REVISIONS = 50_000;
    private static final int NOT_FOUND = 404;

    private final RevisionIndex index;
    private final LocalMember self;
    private final PeerCalls calls;
    private final List<PeerAddress> peers;
    private final MemberRecords joined = new MemberRecords();
    private final Map<Long, Set<Gap>> gapsByMember = new LinkedHashMap<>();

    ClusterSearch(RevisionIndex index, LocalMember self, PeerCalls calls, List<PeerAddress> members) {
        this.index = index;
        this.self = self;
        this.calls = calls;
        peers = members.stream().filter(member -> member.id() != self.memberId()).toList();
    }

    ChangeAuthors.Found find(SortedSet<Long> revisions, long newestRevision) throws InterruptedException {
        SortedSet<Long> missing = new TreeSet<>(revisions);
        if (!missing.isEmpty()) {
            ask(missing);
        }
        if (!missing.isEmpty() && missing.last() > newestRevision - RECENT_REVISIONS) {
            Thread.sleep(WRITER_TIMEOUT);
            ask(missing);
        }
        List<String> gaps = new ArrayList<>();
        if (!missing.isEmpty()) {
            gapsByMember.forEach((id, ofMember) -> ofMember.forEach(gap -> gaps.add("member " + MemberIds.hex(id) + " " + gap.predicate)));
        }
        if (!joined.disputed().isEmpty()) {
            gaps.add("the audit logs name different authors for one revision, as they may after a restore");
        }
        return new ChangeAuthors.Found(Map.copyOf(joined.authors()), List.copyOf(gaps));
    }

    /** Removes the revisions that have a record. A member that has not answered before is not asked again. */
    private void ask(SortedSet<Long> missing) throws InterruptedException {
        long startNanos = System.nanoTime();
        PeerRequest question = AuthorsEndpoint.question(self.clusterId(), missing);
        Map<Long, CompletableFuture<PeerAnswer>> answers = new LinkedHashMap<>();
        for (PeerAddress peer : peers) {
            if (!gapsByMember.getOrDefault(peer.id(), Set.of()).contains(Gap.NO_ANSWER)) {
                CompletableFuture<PeerAnswer> answer = new CompletableFuture<>();
                answers.put(peer.id(), answer);
                call(peer.urls(), question, answer);
            }
        }
        join(self.memberId(), index.search(missing, startNanos + AuthorsEndpoint.SEARCH_TIMEOUT.toNanos()));
        for (Map.Entry<Long, CompletableFuture<PeerAnswer>> peer : answers.entrySet()) {
            try {
                PeerAnswer answer = peer.getValue().get(startNanos + ANSWER_TIMEOUT.toNanos() - System.nanoTime(), TimeUnit.NANOSECONDS);
                join(peer.getKey(), answer.status() == AuthorsEndpoint.OK ? MemberRecords.parse(answer.body().toStringUtf8(), peer.getKey(), missing)
                        : MemberRecords.lacking(answer.status() == NOT_FOUND ? Gap.NO_LOG : Gap.NO_ANSWER));
            } catch (ExecutionException | TimeoutException unanswered) {
                peer.getValue().cancel(false);
                join(peer.getKey(), MemberRecords.lacking(Gap.NO_ANSWER));
            }
        }
        missing.removeIf(revision -> joined.authors().containsKey(revision) || joined.disputed().contains(revision));
    }

    /** Tries the URLs of a member one after the other. */
    private void call(List<URI> urls, PeerRequest question, CompletableFuture<PeerAnswer> answer) {
        if (urls.isEmpty() || answer.isDone()) {
            answer.completeExceptionally(new TimeoutException("no URL answers"));
            return;
        }
        calls.call(urls.getFirst(), question, ANSWER_TIMEOUT, Reply.of(answer::complete, _ -> call(urls.subList(1, urls.size()), question, answer)));
    }

    private void join(long memberId, MemberRecords records) {
        joined.addAll(records);
        gapsByMember.put(memberId, records.gaps());
    }
}
