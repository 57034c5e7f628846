package io.tenon.corruption;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.auth.Auth;
import io.tenon.api.cluster.Cluster;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.comparison.ComparedMember;
import io.tenon.api.comparison.ComparedMember.Difference;
import io.tenon.api.comparison.ComparedMember.Verdict;
import io.tenon.api.comparison.ComparisonResult;
import io.tenon.api.comparison.ComparisonResult.Finding;
import io.tenon.api.consensus.LeaderView;
import io.tenon.api.kv.KeyHistory;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.kv.KeyValues.CompactionHash;
import io.tenon.api.loop.Loop;
import io.tenon.spi.call.CallPermit;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerBook;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.wire.etcdserverpb.HashKVRequest;
import io.tenon.wire.etcdserverpb.HashKVResponse;
import io.tenon.wire.etcdserverpb.Member;
import io.tenon.wire.etcdserverpb.MemberListResponse;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When member 1 of three compares itself with the others, and which results count. */
class ComparisonLoopTest implements PeerCalls, PeerBook {
    private static final Duration INTERVAL = Duration.ofMinutes(1);
    private static final long HASH = 77;

    private final List<ComparisonResult> found = new ArrayList<>();
    /** Hashes that are not {@link #HASH}, by member. */
    private final Map<Long, Long> hashes = new HashMap<>();
    private final Set<Long> silent = new HashSet<>();
    private final Set<Long> lagging = new HashSet<>();
    private final Set<Long> tenonMembers = new HashSet<>();
    private long authHash = 40;
    private long ownAuthHash = 40;
    /** Users change between two answers. */
    private boolean usersChange;
    /** Members that take the question for a hash, and do not answer. */
    private final Set<Long> hanging = new HashSet<>();
    private int unansweredHashes;
    private boolean firstAddressFails;
    private Duration ownHashTime = Duration.ZERO;
    private final List<CompactionHash> compactionHashes = new ArrayList<>();
    /** The revisions that the members were asked for, this one among them. */
    private final List<Long> askedRevisions = new ArrayList<>();
    /** Of the others, which answer between two steps. */
    private final ArrayDeque<Runnable> answers = new ArrayDeque<>();
    private String secondUrlOfThird = "http://p2";
    private Duration hashTime = Duration.ZERO;
    private int memberCount = 3;
    private long revision = 8;
    private long compactRevision = 3;
    private long compactRevisionOfSecond = 3;
    private Instant time = Instant.EPOCH;
    private long nowNanos = Long.MAX_VALUE - 1_000_000;
    /** Of members that have another one than this member, although they have applied all entries. */
    private final Map<Long, Long> revisions = new HashMap<>();
    /** Its findings are never written. */
    private final DifferenceGuard guard = new DifferenceGuard(fake(LeaderView.class, (self, method, arguments) -> false),
            new FindingFiles(Path.of("absent"), _ -> { }));
    private final ComparisonLoop loop = loop(INTERVAL);

    private ComparisonLoop loop(Duration interval) {
        KeyHistory history = fake(KeyHistory.class, (self, method, arguments) -> method.getName().equals("revision") ? revision : compactRevision);
        KeyValues keys = fake(KeyValues.class, (self, method, arguments) -> hashOwn((HashKVRequest) arguments[0], (Reply<?>) arguments[2]));
        HashRequests hashRequests = new HashRequests(new HashRequests.Services(keys, this, this), CorruptionFixture.SELF);
        return new ComparisonLoop(new ComparisonLoop.Services(hashRequests, cluster(), auth(), history, () -> compactionHashes, () -> "tenon 0.1.0"),
                new ComparisonLoop.Schedule(interval, now -> now + INTERVAL.toNanos() / interval.toNanos() * interval.toNanos(), () -> time), guard,
                found::add);
    }

    private static <T> T fake(Class<T> contract, InvocationHandler methods) {
        return contract.cast(Proxy.newProxyInstance(contract.getClassLoader(), new Class<?>[] {contract}, methods));
    }

    @SuppressWarnings("unchecked") // the list of members is all that is asked for
    private static Cluster cluster() {
        MemberListResponse list = MemberListResponse.newBuilder().addAllMembers(LongStream.rangeClosed(1, 3).mapToObj(id ->
                Member.newBuilder().setID(id).setName("m" + id).addPeerURLs("http://p" + id).addClientURLs("http://c" + id).build()).toList()).build();
        return fake(Cluster.class, (self, method, arguments) -> {
            ((Reply<MemberListResponse>) arguments[2]).accept(list);
            return null;
        });
    }

    @SuppressWarnings("unchecked") // the digest is all that is asked for
    private Auth auth() {
        return fake(Auth.class, (self, method, arguments) -> {
            ((Reply<Auth.AuthDigest>) arguments[0]).accept(new Auth.AuthDigest(4, ownAuthHash));
            return null;
        });
    }

    @SuppressWarnings("unchecked") // a hash is answered with a hash
    private Object hashOwn(HashKVRequest request, Reply<?> reply) {
        askedRevisions.add(request.getRevision());
        if (silent.contains(1L)) {
            reply.refuse(Refusals.TOO_MANY_REQUESTS);
        } else {
            nowNanos += ownHashTime.toNanos();
            ((Reply<HashKVResponse>) reply).accept(hash(1));
        }
        return null;
    }

    private HashKVResponse hash(long member) {
        return HashKVResponse.newBuilder().setHeader(ResponseHeader.newBuilder().setRevision(revisions.getOrDefault(member, revision)))
                .setHash(hashes.getOrDefault(member, HASH).intValue()).setCompactRevision(member == 2 ? compactRevisionOfSecond : compactRevision).build();
    }

    @Override
    public void call(URI base, PeerRequest request, Duration limit, Reply<PeerAnswer> reply) {
        answers.add(() -> {
            long member = Long.parseLong(base.getHost().substring("10.0.0.".length()));
            if (firstAddressFails && base.getPort() == 2380) {
                reply.refuse(Refusals.TOO_MANY_REQUESTS);
            } else if (hanging.contains(member) && request.path().equals("/members/hashkv")) {
                unansweredHashes++;
                nowNanos += limit.toNanos();
                reply.refuse(Refusals.REQUEST_TIMED_OUT);
            } else {
                answer(member, request, reply);
            }
        });
    }

    private void answer(long member, PeerRequest request, Reply<PeerAnswer> reply) {
        if (silent.contains(member)) {
            reply.refuse(Refusals.TOO_MANY_REQUESTS);
        } else if (lagging.contains(member) && request.path().equals("/downgrade/enabled")) {
            reply.refuse(Refusals.REQUEST_TIMED_OUT);
        } else if (request.path().equals("/members/hashkv") && (lagging.contains(member)
                || Long.parseLong(request.body().toStringUtf8().replaceAll("\\D", "")) > revisions.getOrDefault(member, revision))) {
            reply.accept(PeerAnswer.text(400, "mvcc: required revision is a future revision"));
        } else {
            Map<String, String> headers = tenonMembers.contains(member) ? Map.of("X-Tenon-Version", "0.1.0") : Map.of();
            reply.accept(new PeerAnswer(200, headers, switch (request.path()) {
                case "/members/hashkv" -> {
                    nowNanos += hashTime.toNanos();
                    askedRevisions.add(Long.valueOf(request.body().toStringUtf8().replaceAll("\\D", "")));
                    yield HashAnswer.write(hash(member));
                }
                case "/tenon/auth" -> {
                    if (usersChange) {
                        ownAuthHash++;
                        authHash = ownAuthHash;
                    }
                    yield ByteString.copyFromUtf8("{\"revision\":4,\"hash\":" + authHash + "}");
                }
                case "/version" -> ByteString.copyFromUtf8("{\"etcdserver\":\"3.5.16\",\"etcdcluster\":\"3.5.0\"}");
                default -> ByteString.copyFromUtf8("[{\"id\":1,\"peerURLs\":[\"http://p1\"]},{\"id\":2,\"peerURLs\":[\""
                        + (member == 3 ? secondUrlOfThird : "http://p2") + "\"]},{\"id\":3,\"peerURLs\":[\"http://p3\"]}]\n");
            }));
        }
    }

    @Override
    public Page page() {
        return new Page(LongStream.rangeClosed(1, memberCount).mapToObj(id -> new PeerAddress(id,
                List.of(URI.create("http://10.0.0." + id + ":2380"), URI.create("http://10.0.0." + id + ":2381"))))
                .toList(), Set.of());
    }

    @Override
    public Registration onChange(Runnable changed) {
        return () -> { };
    }

    /** Lets time go by until the next comparison is due, and carries it out. */
    private ComparisonResult minute() {
        settle(loop);
        nowNanos += INTERVAL.toNanos();
        time = time.plus(INTERVAL);
        settle(loop);
        return found.getLast();
    }

    /** Steps the loop until it waits for its next round. */
    private void settle(Loop now) {
        while (now.step(nowNanos) > 0 || !answers.isEmpty() || isPausing(now)) {
            if (!answers.isEmpty()) {
                answers.remove().run();
            } else if (isPausing(now)) {
                nowNanos += Duration.ofMillis(100).toNanos();
            }
        }
    }

    private boolean isPausing(Loop now) {
        return now.wakeAtNanos() != Loop.NEVER && now.wakeAtNanos() - nowNanos < Duration.ofSeconds(1).toNanos();
    }

    private static List<Verdict> verdicts(ComparisonResult result) {
        return result.members().stream().map(ComparedMember::verdict).toList();
    }

    @Test
    void equalMembersAgree() {
        ComparisonResult result = minute();
        assertEquals(Finding.AGREEMENT, result.finding());
        assertEquals(List.of(Verdict.AGREES, Verdict.AGREES, Verdict.AGREES), verdicts(result));
        assertEquals(List.of("tenon 0.1.0", "etcd 3.5.16", "etcd 3.5.16"), result.members().stream().map(ComparedMember::program).toList());
        assertEquals(Optional.empty(), result.nextCommand());
        assertEquals(List.of(8L, 8L, 8L), askedRevisions);
    }

    @Test
    void newDifferenceIsComparedAgain() {
        hashes.put(3L, 78L);
        assertEquals(List.of(Verdict.AGREES, Verdict.AGREES, Verdict.DIFFERS), verdicts(minute()));
        assertEquals(6, askedRevisions.size());
        minute();
        assertEquals(9, askedRevisions.size());
    }

    @Test
    void differenceKeepsItsBeginning() {
        minute();
        revision = 10;
        hashes.put(3L, 78L);
        minute();
        revision = 12;
        ComparisonResult result = minute();
        assertEquals(Optional.of(new Difference(10, Instant.EPOCH.plus(INTERVAL.multipliedBy(2)), Optional.of(8L))), result.members().getLast().difference());
        assertEquals(Optional.of("etcdctl member remove 3"), result.nextCommand());
        hashes.clear();
        assertEquals(Optional.empty(), minute().members().getLast().difference());
    }

    @Test
    void compactedRevisionIsAskedForAsNewest() {
        compactRevision = 8;
        compactRevisionOfSecond = 8;
        assertEquals(Finding.AGREEMENT, minute().finding());
        assertEquals(List.of(0L, 0L, 0L), askedRevisions);
    }

    @Test
    void memberWithoutFittingHashIsNoDifference() {
        hashes.put(2L, 78L);
        compactRevisionOfSecond = 2;
        silent.add(3L);
        assertEquals(List.of(Verdict.AGREES, Verdict.NOT_COMPARED, Verdict.NO_ANSWER), verdicts(minute()));
    }

    @Test
    void memberThatStaysBehindIsNotDifferent() {
        lagging.add(3L);
        minute();
        revision++;
        minute();
        ComparisonResult result = minute();
        assertEquals(List.of(Verdict.AGREES, Verdict.AGREES, Verdict.BEHIND), verdicts(result));
        assertEquals(Optional.of(new Difference(8, Instant.EPOCH.plus(INTERVAL), Optional.empty())), result.members().getLast().difference());
        assertEquals(Optional.empty(), result.nextCommand());
        lagging.clear();
        assertEquals(Optional.empty(), minute().members().getLast().difference());
    }

    @Test
    void otherListOfMembersIsFound() {
        secondUrlOfThird = "http://elsewhere";
        assertEquals(List.of(Verdict.AGREES, Verdict.AGREES, Verdict.LISTS_OTHER_MEMBERS), verdicts(minute()));
    }

    @Test
    void slowHashesAreComparedRarely() {
        hashTime = Duration.ofMillis(15);
        minute();
        minute();
        minute();
        assertEquals(1, found.size(), "15 ms of work are followed by 150 s of pause");
        minute();
        assertEquals(2, found.size());
    }

    @Test
    void differentCompactionLeadsToWholeComparison() {
        hashTime = Duration.ofSeconds(1);
        minute();
        compactionHashes.add(new CompactionHash(5, HASH, 3));
        minute();
        minute();
        assertEquals(List.of(8L, 8L, 8L, 5L, 5L), askedRevisions, "an equal hash of a compaction is compared once");
        compactionHashes.add(new CompactionHash(6, HASH, 3));
        hashes.put(3L, 78L);
        assertEquals(List.of(Verdict.AGREES, Verdict.AGREES, Verdict.DIFFERS), verdicts(minute()));
    }

    @Test
    void otherUsersOfTenonMemberAreFound() {
        tenonMembers.add(2L);
        assertEquals(List.of("tenon 0.1.0", "tenon 0.1.0", "etcd 3.5.16"), minute().members().stream().map(ComparedMember::program).toList());
        authHash++;
        ComparisonResult withoutMajority = minute();
        assertEquals(List.of(Verdict.HAS_OTHER_USERS, Verdict.HAS_OTHER_USERS, Verdict.AGREES), verdicts(withoutMajority));
        assertEquals(Finding.NO_MAJORITY, withoutMajority.finding());
        assertEquals(Optional.of("ETCDCTL_ENDPOINTS=http://c1 etcdctl snapshot save keys.db"), withoutMajority.nextCommand());
        tenonMembers.add(3L);
        ComparisonResult withMajority = minute();
        assertEquals(List.of(Verdict.HAS_OTHER_USERS, Verdict.AGREES, Verdict.AGREES), verdicts(withMajority));
        assertEquals(Optional.of("etcdctl member remove 1"), withMajority.nextCommand());
    }

    @Test
    void changeOfUsersDuringComparisonIsNoDifference() {
        tenonMembers.add(2L);
        usersChange = true;
        assertEquals(Finding.AGREEMENT, minute().finding());
    }

    @Test
    void memberBehindHasNoVoteOnListOfMembers() {
        silent.add(2L);
        lagging.add(3L);
        secondUrlOfThird = "http://elsewhere";
        assertEquals(List.of(Verdict.AGREES, Verdict.NO_ANSWER, Verdict.BEHIND), verdicts(minute()));
    }

    @Test
    void largeKeyspaceIsComparedOnDemand() {
        ownHashTime = Duration.ofSeconds(3);
        settle(loop);
        nowNanos += INTERVAL.toNanos();
        settle(loop);
        RecordedReply<ComparisonResult> refused = RecordedReply.of(loop::latest);
        settle(loop);
        assertTrue(refused.refusal().text().endsWith("its hash takes 3000 ms, and members of etcd apply no writes meanwhile; type: compare --now"));
        assertEquals(List.of(8L, 8L), askedRevisions, "only this member hashed its keys");
        RecordedReply<ComparisonResult> demanded = RecordedReply.of(loop::compareNow);
        settle(loop);
        assertEquals(Finding.AGREEMENT, demanded.answer().finding());
    }

    @Test
    void compactionsOfLargeKeyspaceAreJudged() {
        ownHashTime = Duration.ofSeconds(3);
        RecordedReply<ComparisonResult> demanded = RecordedReply.of(loop::compareNow);
        settle(loop);
        assertEquals(Finding.AGREEMENT, demanded.answer().finding());
        hashes.put(3L, 78L);
        compactionHashes.add(new CompactionHash(5, HASH, 3));
        assertEquals(List.of(Verdict.AGREES, Verdict.AGREES, Verdict.DIFFERS), verdicts(minute()));
        assertEquals(List.of(8L, 8L, 8L, 5L, 5L, 8L), askedRevisions, "the others hashed no keyspace again");
    }

    @Test
    void hashThatTimedOutIsNotAskedForAgain() {
        hanging.add(2L);
        assertEquals(List.of(Verdict.AGREES, Verdict.NO_ANSWER, Verdict.AGREES), verdicts(minute()));
        minute();
        assertEquals(1, unansweredHashes);
    }

    @Test
    void nextAddressIsAskedIfFirstFails() {
        firstAddressFails = true;
        assertEquals(List.of(Verdict.AGREES, Verdict.AGREES, Verdict.AGREES), verdicts(minute()));
    }

    @Test
    void removedMemberIsForgotten() {
        hashTime = Duration.ofSeconds(1);
        hashes.put(3L, 78L);
        minute();
        memberCount = 2;
        minute();
        assertEquals(List.of(Verdict.AGREES, Verdict.AGREES), verdicts(found.get(1)));
        assertEquals(Finding.AGREEMENT, found.get(1).finding());
    }

    @Test
    void undecidedMemberAgreesWhenOthersAreRemoved() {
        hashes.putAll(Map.of(2L, 78L, 3L, 78L));
        guard.onResult(new ComparisonResult(8, time, 1, Finding.NO_MAJORITY, List.of(
                new ComparedMember(new ClusterMember(1, List.of(), true, "", List.of()), "", Optional.empty(), Verdict.DIFFERS, Optional.empty()))));
        assertEquals(Finding.PROGRAMS_DIFFER, minute().finding());
        memberCount = 1;
        assertEquals(List.of(Verdict.AGREES), verdicts(minute()));
        assertTrue(guard.differsAsLearner(), "only a new comparison ends the finding, because members may have been added");
    }

    @Test
    void differenceIsSoonComparedAgain() {
        hashTime = Duration.ofSeconds(1);
        hashes.put(3L, 78L);
        minute();
        hashes.clear();
        nowNanos += Duration.ofSeconds(1_000).toNanos();
        assertEquals(Finding.AGREEMENT, minute().finding());
    }

    @Test
    void singleMemberIsNotHashed() {
        minute();
        memberCount = 1;
        minute();
        assertEquals(List.of(8L, 8L, 8L), askedRevisions);
    }

    @Test
    void callerGetsResultWithoutInterval() {
        ComparisonLoop onDemand = loop(Duration.ZERO);
        settle(onDemand);
        assertEquals(Loop.NEVER, onDemand.wakeAtNanos());
        RecordedReply<ComparisonResult> first = RecordedReply.of(onDemand::latest);
        settle(onDemand);
        assertEquals(found.getLast(), first.answer());
        assertEquals(found.getLast(), RecordedReply.<ComparisonResult>of(onDemand::latest).answer());
        silent.add(1L);
        RecordedReply<ComparisonResult> refused = RecordedReply.of(onDemand::compareNow);
        settle(onDemand);
        assertEquals(Refusals.TOO_MANY_REQUESTS, refused.refusal());
    }

    @ParameterizedTest
    @ValueSource(longs = {7, 9})
    void otherRevisionAfterTheSameEntriesIsADifference(long ofOthers) {
        revisions.putAll(Map.of(2L, ofOthers, 3L, ofOthers));
        hashes.put(1L, ofOthers < revision ? HASH + 1 : HASH);
        ComparisonResult result = minute();
        assertEquals(Finding.PROGRAMS_DIFFER, result.finding());
        assertEquals(List.of(8L, ofOthers, ofOthers), result.members().stream().map(member -> member.data().orElseThrow().revision()).toList());
    }

    private RecordedReply<CallPermit> readAfterUncertainEntry(long revisionBefore) {
        guard.onUncertainEntry(revisionBefore, List.of(DifferenceGuardTest.put("k")));
        RecordedReply<CallPermit> read = DifferenceGuardTest.read(guard, "k", "");
        assertFalse(read.done());
        nowNanos += Duration.ofSeconds(2).toNanos();
        settle(loop);
        return read;
    }

    @Test
    void uncertainEntryIsComparedAtOnce() {
        hashes.put(2L, HASH + 1);
        assertEquals(CallPermit.NONE, readAfterUncertainEntry(7).answer(), "half of the members of etcd are enough");
        assertEquals(CallPermit.NONE, readAfterUncertainEntry(8).answer());
        assertEquals(Optional.empty(), guard.uncertainty());
    }

    @Test
    void readsDoNotWaitForThePauseAfterOneSlowComparison() {
        hashTime = Duration.ofMillis(400);
        assertEquals(CallPermit.NONE, readAfterUncertainEntry(7).answer());
        assertEquals(CallPermit.NONE, readAfterUncertainEntry(7).answer());
    }

    @Test
    void readsDoNotWaitForThePauseAfterAnEntryWithoutKeys() {
        hashTime = Duration.ofMillis(50);
        guard.onUncertainEntry(7, List.of());
        settle(loop);
        assertEquals(Optional.empty(), guard.uncertainty());
        assertEquals(CallPermit.NONE, readAfterUncertainEntry(7).answer());
    }

    @Test
    void readsAreRefusedUntilADistantComparison() {
        hashTime = Duration.ofMillis(1_500);
        assertEquals(CallPermit.NONE, readAfterUncertainEntry(7).answer());
        assertEquals(DifferenceGuard.UNCONFIRMED, readAfterUncertainEntry(7).refusal());
        assertEquals(DifferenceGuard.UNCONFIRMED, DifferenceGuardTest.read(guard, "k", "").refusal());
        assertEquals(CallPermit.NONE, DifferenceGuardTest.read(guard, "other", "").answer());
        nowNanos = loop.wakeAtNanos();
        settle(loop);
        assertEquals(CallPermit.NONE, DifferenceGuardTest.read(guard, "k", "").answer());
    }

    @Test
    void readsWaitForAShortPause() {
        assertEquals(CallPermit.NONE, readAfterUncertainEntry(7).answer());
        guard.onUncertainEntry(7, List.of(DifferenceGuardTest.put("k")));
        RecordedReply<CallPermit> read = DifferenceGuardTest.read(guard, "k", "");
        loop.step(nowNanos);
        assertFalse(read.done());
        nowNanos = loop.wakeAtNanos();
        settle(loop);
        assertEquals(CallPermit.NONE, read.answer());
    }

    @Test
    void demandedComparisonCancelsThePauseAfterAHashThatTimedOut() {
        hanging.add(3L);
        assertEquals(CallPermit.NONE, readAfterUncertainEntry(7).answer());
        hanging.clear();
        assertEquals(DifferenceGuard.UNCONFIRMED, readAfterUncertainEntry(7).refusal());
        loop.compareNow(new RecordedReply<>());
        settle(loop);
        assertEquals(CallPermit.NONE, readAfterUncertainEntry(7).answer());
    }

    @Test
    void comparisonWithoutAHashCausesNoLongPause() {
        hashTime = Duration.ofMillis(900);
        assertEquals(CallPermit.NONE, readAfterUncertainEntry(7).answer());
        silent.add(1L);
        assertEquals(DifferenceGuard.UNCONFIRMED, readAfterUncertainEntry(7).refusal());
        silent.clear();
        nowNanos += Duration.ofSeconds(2).toNanos();
        settle(loop);
        assertEquals(Optional.empty(), guard.uncertainty());
    }

    @Test
    void entriesWithoutKeysTakeAThousandthOfTheTime() {
        hashTime = Duration.ofMillis(50);
        guard.onUncertainEntry(7, List.of());
        settle(loop);
        guard.onUncertainEntry(7, List.of());
        assertEquals(Duration.ofSeconds(50), Duration.ofNanos(loop.wakeAtNanos() - nowNanos));
    }

    @Test
    void repeatedEntriesTakeOnePercentOfTheTimeAndOneSecond() {
        hashTime = Duration.ofMillis(200);
        long startNanos = nowNanos;
        while (nowNanos - startNanos < Duration.ofSeconds(1_000).toNanos()) {
            guard.onUncertainEntry(7, List.of(DifferenceGuardTest.put("k")));
            nowNanos += Duration.ofSeconds(2).toNanos();
            settle(loop);
        }
        assertEquals(11_000 / 200, found.size(), 1);
    }

    @Test
    void entryThatOnlyTheOthersHaveAppliedIsNotConfirmed() {
        revisions.putAll(Map.of(2L, 9L, 3L, 9L));
        assertEquals(DifferenceGuard.UNCONFIRMED, readAfterUncertainEntry(8).refusal());
    }

    @Test
    void memberThatLagsConfirmsNothingUntilItHasCaughtUp() {
        lagging.addAll(Set.of(2L, 3L));
        assertEquals(DifferenceGuard.UNCONFIRMED, readAfterUncertainEntry(8).refusal());
        lagging.clear();
        nowNanos += Duration.ofSeconds(2).toNanos();
        settle(loop);
        assertEquals(Optional.empty(), guard.uncertainty());
    }

    @Test
    void memberOfTenonConfirmsNothingAgainstEtcd() {
        tenonMembers.add(2L);
        hashes.put(3L, HASH + 1);
        assertEquals(DifferenceGuard.UNCONFIRMED, readAfterUncertainEntry(7).refusal());
    }

    @Test
    void uncertainEntryIsNotComparedWithoutAnInterval() {
        ComparisonLoop onDemand = loop(Duration.ZERO);
        guard.onUncertainEntry(7, List.of(DifferenceGuardTest.put("k")));
        settle(onDemand);
        assertEquals(List.of(), askedRevisions);
        assertTrue(DifferenceGuardTest.read(guard, "k", "").done());
    }
}
