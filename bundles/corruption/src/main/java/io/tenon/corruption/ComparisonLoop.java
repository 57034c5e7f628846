package io.tenon.corruption;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.api.auth.Auth;
import io.tenon.api.cluster.Cluster;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.comparison.ComparedMember;
import io.tenon.api.comparison.ComparisonResult;
import io.tenon.api.comparison.MemberComparison;
import io.tenon.api.kv.KeyHistory;
import io.tenon.api.kv.KeyValues.CompactionHash;
import io.tenon.api.loop.Inbox;
import io.tenon.api.loop.Loop;
import io.tenon.spi.transport.PeerBook;
import io.tenon.wire.etcdserverpb.MemberListRequest;
import io.tenon.wire.etcdserverpb.MemberListResponse;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares this member with all others, whoever leads, and also as a learner. A comparison of whole keyspaces takes at most a ten-thousandth of the time of
 * any member, and is made only on demand if hashing takes long. Between two of them the hashes of compactions are compared, which members keep anyway.
 *
 * <p>A loop of its own; the methods of {@link MemberComparison} are called on any thread.
 *
 * <pre>
 * state        event                                                      leads to
 * IDLE         a caller waits, or a comparison of whole keyspaces is due  CATCHING_UP; with uncertain entries ASKING
 * IDLE         there are uncertain entries, and their pause is over       ASKING
 * IDLE         there are uncertain keys, and their pause is long          IDLE; the guard refuses their reads
 * IDLE         only the interval is over, and there is a new compaction   ASKING, for the hashes of that compaction
 * CATCHING_UP  the others have had time to apply the revision             ASKING
 * ASKING       the hashes of the compaction have arrived                  IDLE; if they differ, a comparison of whole keyspaces is due
 * ASKING       the first pass finds a new difference                      CATCHING_UP, for a second pass
 * ASKING       any other result                                           IDLE; the guard and the callers get the result
 * ASKING       hashing takes too long for a comparison that can wait      IDLE; at most the hashes of a compaction are judged
 * ASKING       this member refuses a request                              IDLE; the callers get the refusal
 * </pre>
 */
final class ComparisonLoop implements Loop, MemberComparison {
    private static final Logger LOG = LoggerFactory.getLogger(ComparisonLoop.class);
    /** Pause after a comparison of whole keyspaces, as a multiple of the time that the slowest member took. */
    private static final long PAUSE_FACTOR = 10_000;
    /** The same while a member differs, so that operators soon see the effect of a repair. */
    private static final long PAUSE_FACTOR_OF_DIFFERENCE = 1_000;
    /** Members of etcd apply no writes while they hash. If this member needs longer, the others are asked only on demand. */
    private static final Duration LONGEST_HASH = Duration.ofSeconds(2);
    private static final long LONGEST_PAUSE_NANOS = Duration.ofDays(1).toNanos();
    /** The others need a moment until they have applied this member's newest revision. */
    private static final Duration CATCH_UP = Duration.ofMillis(500);
    private static final Duration COMPACTION_LIMIT = Duration.ofSeconds(5);
    private static final int MOST_CALLERS = 64;
    /** The factor of the pause between comparisons after uncertain entries, which clients can cause. Reads of their keys wait for these. */
    private static final long PAUSE_FACTOR_OF_UNCERTAINTY = 100;
    /** For reads, those pauses may be owed up to this sum, which pays for one second of hashing. So only a series of entries or a long hash causes one. */
    private static final long MAX_OWED_PAUSE_NANOS = PAUSE_FACTOR_OF_UNCERTAINTY * Duration.ofSeconds(1).toNanos();
    /** Reads do not wait for a comparison that begins later than this. Their clients would time out, and not learn the reason. */
    private static final long MAX_READ_DELAY_NANOS = Duration.ofSeconds(3).toNanos();
    private static final long MIN_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

    private final Services services;
    private final Schedule schedule;
    private final DifferenceGuard guard;
    private final Consumer<ComparisonResult> found;
    private final Inbox<Caller> callers = new Inbox<>(MOST_CALLERS);
    /** The last published result; empty only before the first. Written by the loop. */
    private volatile Optional<ComparisonResult> latest = Optional.empty();
    // Owned by the loop.
    private final DifferenceHistory history = new DifferenceHistory();
    private final List<Caller> waiting = new ArrayList<>();
    /** A comparison begins only in {@code IDLE}, so at most one runs. */
    private State state = State.IDLE;
    /** The time of the current or last step. */
    private long nowNanos;
    /** The next periodic round; empty only before the first step. */
    private Optional<Long> dueNanos = Optional.empty();
    /** Before this time a periodic round compares only the hashes of compactions. At most a day ahead. */
    private long wholeDueNanos;
    /** The longest time that a member took in the present comparison. */
    private long hashNanos;
    /** When {@code CATCHING_UP} ends; valid only in that state. */
    private long catchUpNanos;
    /** True during the second pass of a comparison; false in {@code IDLE}. */
    private boolean isRepeated;
    /** The revision of the present or last comparison of whole keyspaces. */
    private long revision;
    /** The revision of the newest compaction whose hashes were requested. It only grows. */
    private long comparedCompaction;
    /** The uncertain entries before the present comparison; empty once the guard has the outcome. */
    private Optional<DifferenceGuard.Uncertainty> examined = Optional.empty();
    /** Whether other members have confirmed the effect of those entries; valid only while {@link #examined} is present. */
    private boolean isConfirmed;
    /** Empty before the first comparison after uncertain entries, which begins at once. */
    private Optional<Pauses> pauses = Optional.empty();
    /** Judged if whole keyspaces are not compared; empty if it would change nothing. */
    private Optional<CompactionHashes> compactionToJudge = Optional.empty();

    private enum State { IDLE, CATCHING_UP, ASKING }

    /**
     * When uncertain entries may cause the next comparison.
     *
     * @param owedUntilNanos the end of the pauses of all earlier ones, if these followed each other
     */
    private record Pauses(long withKeysNanos, long withoutKeysNanos, long owedUntilNanos) {
    }

    /** Waits for a result: of a comparison whatever it costs, or of one that this member would make by itself. */
    private record Caller(Reply<ComparisonResult> reply, boolean isDemanding) {
    }

    /** What members say about the newest compaction, this one among them; only hashes that can be compared. */
    private record CompactionHashes(CompactionHash own, Map<Long, HashAnswer> all) {
    }

    /** What this member says besides its hash. */
    private record OwnTexts(List<ClusterMember> members, String auth) {
    }

    /**
     * The services that tell about this member and the others.
     *
     * @param program name and version of this one's
     */
    record Services(HashRequests hashRequests, Cluster cluster, Auth auth, KeyHistory history, Supplier<List<CompactionHash>> compactions,
                    Supplier<String> program) {
    }

    /**
     * When to compare.
     *
     * @param interval zero if only on demand
     * @param beat     from the present time to the next one at which periodic work is due; not called without an interval
     * @param time     tells people when a difference was found
     */
    record Schedule(Duration interval, LongUnaryOperator beat, InstantSource time) {

        private long next(long nowNanos) {
            return interval.isZero() ? nowNanos : beat.applyAsLong(nowNanos);
        }
    }

    /** @param found called with each result, in a step of the loop */
    ComparisonLoop(Services services, Schedule schedule, DifferenceGuard guard, Consumer<ComparisonResult> found) {
        this.guard = guard;
        this.services = services;
        this.schedule = schedule;
        this.found = found;
    }

    void onWork(Runnable wake) {
        services.hashRequests.onWork(wake);
        callers.onOffer(wake);
        guard.onUncertainty(wake);
    }

    @Override
    public void latest(Reply<ComparisonResult> reply) {
        latest.ifPresentOrElse(reply::accept, () -> call(new Caller(reply, false)));
    }

    @Override
    public void compareNow(Reply<ComparisonResult> reply) {
        call(new Caller(reply, true));
    }

    private void call(Caller caller) {
        if (!callers.offer(caller)) {
            caller.reply.refuse(Refusals.TOO_MANY_REQUESTS);
        }
    }

    @Override
    public long wakeAtNanos() {
        return switch (state) {
            case IDLE -> Loop.earlier(schedule.interval.isZero() ? NEVER : dueNanos.orElse(nowNanos),
                    guard.uncertainty().map(this::comparisonDueNanos).orElse(NEVER));
            case CATCHING_UP -> catchUpNanos;
            case ASKING -> NEVER;
        };
    }

    @Override
    public int step(long atNanos) {
        nowNanos = atNanos;
        int done = services.hashRequests.work() + callers.drain(waiting::add, MOST_CALLERS);
        if (dueNanos.isEmpty()) {
            dueNanos = Optional.of(schedule.next(nowNanos));
            wholeDueNanos = nowNanos;
        }
        if (schedule.interval.isZero()) {
            // The operator wants no comparison that is not asked for, so no read could wait for one.
            guard.uncertainty().ifPresent(guard::confirm);
        }
        if (state == State.CATCHING_UP && nowNanos - catchUpNanos >= 0) {
            state = State.ASKING;
            hashThisMember();
            return done + 1;
        }
        boolean isDue = state == State.IDLE && !schedule.interval.isZero() && nowNanos - dueNanos.get() >= 0;
        if (isDue) {
            dueNanos = Optional.of(schedule.next(nowNanos));
            forgetDeparted();
        }
        boolean hasOthers = services.hashRequests.book().page().members().size() > 1;
        boolean isAsked = !waiting.isEmpty() || guard.uncertainty().filter(entries -> nowNanos - comparisonDueNanos(entries) >= 0).isPresent();
        if (state == State.IDLE && (isDue && hasOthers || isAsked)) {
            if (isAsked || nowNanos - wholeDueNanos >= 0) {
                begin();
            } else {
                compareCompaction();
            }
            done++;
        }
        if (state == State.IDLE) {
            pauses.map(due -> due.withKeysNanos - nowNanos).filter(pauseNanos -> pauseNanos > MAX_READ_DELAY_NANOS).map(Duration::ofNanos)
                    .ifPresent(guard::postpone);
        }
        return done;
    }

    private long comparisonDueNanos(DifferenceGuard.Uncertainty entries) {
        return pauses.map(due -> entries.keys().isEmpty() ? due.withoutKeysNanos : due.withKeysNanos).orElse(nowNanos);
    }

    /** A member that differed and was removed is no longer named, and the others are compared again. The guard waits for that comparison. */
    private void forgetDeparted() {
        latest.ifPresent(result -> {
            PeerBook.Page page = services.hashRequests.book().page();
            Set<Long> departed = result.members().stream().filter(member -> member.verdict().isDifference()).map(member -> member.member().id())
                    .filter(id -> page.member(id).isEmpty()).collect(Collectors.toSet());
            if (!departed.isEmpty()) {
                publish(DifferenceHistory.without(departed, result));
                wholeDueNanos = nowNanos;
            }
        });
    }

    /** Begins a comparison of whole keyspaces. While nothing is written the others have this revision already. */
    private void begin() {
        examined = guard.uncertainty();
        isConfirmed = false;
        hashNanos = 0;
        if (examined.isPresent()) {
            // Readers may not see the entry yet. The others need no pause, because each is asked to catch up.
            state = State.ASKING;
            catchUp(() -> {
                revision = services.history.revision();
                hashThisMember();
            }, this::giveUp);
            return;
        }
        long newest = services.history.revision();
        catchUpNanos = newest == revision ? nowNanos : nowNanos + CATCH_UP.toNanos();
        revision = newest;
        state = State.CATCHING_UP;
    }

    /** Waits until readers of this member see all entries that are committed now. */
    private void catchUp(Runnable then, Consumer<Refusal> refused) {
        services.cluster.memberList(MemberListRequest.newBuilder().setLinearizable(true).build(), HashRequests.CALL,
                services.hashRequests.back(_ -> then.run(), refused));
    }

    /** A member that is asked for the revision of its last compaction answers with the hash from before it, and so is asked for the newest one. */
    private void hashThisMember() {
        long startNanos = nowNanos;
        long asked = revision > services.history.compactRevision() ? revision : 0;
        services.hashRequests.own(asked, own -> {
            revision = asked == 0 ? own.revision() : asked;
            long ownNanos = nowNanos - startNanos;
            hashNanos = isRepeated ? Math.max(hashNanos, ownNanos) : ownNanos;
            if (ownNanos > LONGEST_HASH.toNanos() && !isRepeated && examined.isEmpty() && waiting.stream().noneMatch(Caller::isDemanding)) {
                compactionToJudge.ifPresentOrElse(this::judgeCompaction, this::leaveToOperator);
            } else {
                readOwnTexts(texts -> askOthers(own, texts));
            }
        }, this::giveUp);
    }

    private void readOwnTexts(Consumer<OwnTexts> then) {
        services.cluster.memberList(MemberListRequest.getDefaultInstance(), HashRequests.CALL,
                services.hashRequests.back(list -> services.auth.digest(services.hashRequests.back(
                        digest -> then.accept(new OwnTexts(membersOf(list), AuthEndpoint.text(digest))),
                        refusal -> then.accept(new OwnTexts(membersOf(list), "")))), this::giveUp));
    }

    private void leaveToOperator() {
        pause(PAUSE_FACTOR);
        Refusal refusal = Refusal.of(StatusCode.FAILED_PRECONDITION, "this keyspace is compared only on demand, because its hash takes "
                + Duration.ofNanos(hashNanos).toMillis() + " ms, and members of etcd apply no writes meanwhile; type: compare --now");
        LOG.info("members not compared reason=\"{}\"", refusal.text());
        end(reply -> reply.refuse(refusal));
    }

    private void pause(long factor) {
        wholeDueNanos = nowNanos + Math.min(LONGEST_PAUSE_NANOS, factor * hashNanos);
    }

    private static List<ClusterMember> membersOf(MemberListResponse list) {
        return list.getMembersList().stream().map(member -> new ClusterMember(member.getID(), member.getPeerURLsList(), member.getIsLearner(),
                member.getName(), member.getClientURLsList())).toList();
    }

    private void askOthers(HashAnswer own, OwnTexts texts) {
        long self = services.hashRequests.self().memberId();
        List<ClusterMember> others = texts.members.stream().filter(member -> member.id() != self).toList();
        var survey = new MemberSurvey(services.hashRequests, () -> nowNanos, revision > own.compactRevision() ? revision : 0, others);
        examined.ifPresent(_ -> survey.catchUpFirst());
        survey.ask(told -> withRevisions(told, readings -> {
            var subject = new DifferenceHistory.Subject(revision, own.compactRevision(), schedule.time.instant(), self);
            isConfirmed = others.isEmpty() || isConfirmedBy(readings, reading -> confirms(reading, own, subject, survey));
            List<PeerReading> all = new ArrayList<>(readings);
            texts.members.stream().filter(member -> member.id() == self).map(member -> new PeerReading(member, services.program.get(),
                    Optional.of(own), ComparedMember.Verdict.NOT_COMPARED, PeerReading.listOf(texts.members), texts.auth)).forEach(all::add);
            hashNanos = Math.max(hashNanos, survey.longestNanos());
            pause(PAUSE_FACTOR);
            // The others were asked one after the other: if users or members changed meanwhile, their answers do not fit together.
            readOwnTexts(now -> judge(subject, now.equals(texts) ? all : all.stream().map(PeerReading::ofKeysOnly).toList()));
        }));
    }

    /** A member with a later revision is only ahead, unless this one still lacks that revision when it has applied all entries. */
    private void withRevisions(List<PeerReading> readings, Consumer<List<PeerReading>> then) {
        if (readings.stream().flatMap(reading -> reading.hash().stream()).allMatch(hash -> hash.revision() <= services.history.revision())) {
            then.accept(readings);
            return;
        }
        catchUp(() -> then.accept(readings.stream().map(reading -> reading.besides(services.history.revision())).toList()), refusal -> {
            LOG.info("revisions of members not compared reason=\"{}\"", refusal.text());
            then.accept(readings);
        });
    }

    /** Other members of Tenon have made the same guess, and the member of etcd that has proposed the entry may be alone with its result. */
    private static boolean isConfirmedBy(List<PeerReading> readings, Predicate<PeerReading> confirms) {
        List<PeerReading> etcd = readings.stream().filter(PeerReading::runsEtcd).toList();
        return etcd.isEmpty() ? readings.stream().anyMatch(confirms) : 2 * etcd.stream().filter(confirms).count() >= etcd.size();
    }

    /** If the last uncertain entry has made no revision here, the hash does not cover it: then the other member must have made none either. */
    private boolean confirms(PeerReading reading, HashAnswer own, DifferenceHistory.Subject subject, MemberSurvey survey) {
        return examined.isPresent() && reading.hash().filter(subject::fits).filter(hash -> reading.vote() == own.hash()
                && (revision > examined.get().revision() || hash.revision() == revision && survey.hasCaughtUp(reading.member().id()))).isPresent();
    }

    /**
     * A new difference counts when a second comparison finds it, too: while a compaction removes the last rows of a keyspace without keys, or members are
     * being added, members may differ for a moment.
     */
    private void judge(DifferenceHistory.Subject subject, List<PeerReading> readings) {
        ComparisonResult result = history.judge(subject, readings);
        if (!isRepeated && history.hasNewDifference(result)) {
            isRepeated = true;
            settleUncertainty();
            revision = services.history.revision();
            state = State.CATCHING_UP;
            catchUpNanos = nowNanos + CATCH_UP.toNanos();
            return;
        }
        count(result);
    }

    /** Judges by the hashes of a compaction, which cost nothing. They tell no program, so it has to be known from an earlier comparison. */
    private void judgeCompaction(CompactionHashes hashes) {
        long self = services.hashRequests.self().memberId();
        Map<Long, String> programs = latest.stream().flatMap(result -> result.members().stream())
                .collect(Collectors.toMap(member -> member.member().id(), ComparedMember::program));
        readOwnTexts(texts -> count(history.judge(
                new DifferenceHistory.Subject(hashes.own.revision(), hashes.own.compactRevision(), schedule.time.instant(), self),
                texts.members.stream().map(member -> new PeerReading(member,
                        member.id() == self ? services.program.get() : programs.getOrDefault(member.id(), ""),
                        Optional.ofNullable(hashes.all.get(member.id())), ComparedMember.Verdict.NOT_COMPARED, "", "")).toList())));
    }

    private void count(ComparisonResult result) {
        history.add(result);
        pause(result.hasDifference() ? PAUSE_FACTOR_OF_DIFFERENCE : PAUSE_FACTOR);
        guard.onResult(result);
        publish(result);
        end(reply -> reply.accept(result));
    }

    private void publish(ComparisonResult result) {
        latest = Optional.of(result);
        found.accept(result);
    }

    private void end(Consumer<Reply<ComparisonResult>> answer) {
        settleUncertainty();
        state = State.IDLE;
        isRepeated = false;
        compactionToJudge = Optional.empty();
        waiting.forEach(caller -> answer.accept(caller.reply));
        waiting.clear();
    }

    /** Tells the guard the outcome. The pause is longer if no read waits, or if members differ, so that a confirmation is unlikely. */
    private void settleUncertainty() {
        examined.ifPresent(entries -> {
            if (isConfirmed) {
                guard.confirm(entries);
            } else {
                guard.leaveUnconfirmed();
            }
            boolean differs = !isConfirmed && latest.filter(ComparisonResult::hasDifference).isPresent();
            long fullNanos = after((differs || entries.keys().isEmpty() ? PAUSE_FACTOR_OF_DIFFERENCE : PAUSE_FACTOR_OF_UNCERTAINTY) * hashNanos);
            // An operator's comparison cancels the earlier pauses. After one hash that has timed out, they would last for more than an hour.
            boolean isDemanded = waiting.stream().anyMatch(Caller::isDemanding);
            long earlierNanos = isDemanded ? 0 : pauses.map(due -> Math.max(0, due.owedUntilNanos - nowNanos)).orElse(0L);
            long owedNanos = earlierNanos + PAUSE_FACTOR_OF_UNCERTAINTY * hashNanos;
            pauses = Optional.of(new Pauses(differs ? fullNanos : after(owedNanos - MAX_OWED_PAUSE_NANOS), fullNanos, after(owedNanos)));
        });
        examined = Optional.empty();
    }

    private long after(long pauseNanos) {
        return nowNanos + Math.clamp(pauseNanos, MIN_PAUSE_NANOS, LONGEST_PAUSE_NANOS);
    }

    private void giveUp(Refusal refusal) {
        LOG.warn("members not compared, the next round tries again reason=\"{}\"", refusal.text());
        end(reply -> reply.refuse(refusal));
    }

    /** Compares the hash of the newest compaction, once. A difference is followed by a comparison of whole keyspaces. */
    private void compareCompaction() {
        Optional<CompactionHash> newest = services.compactions.get().stream().filter(hash -> hash.revision() > comparedCompaction)
                .reduce((older, newer) -> newer);
        if (newest.isEmpty()) {
            return;
        }
        CompactionHash own = newest.get();
        state = State.ASKING;
        comparedCompaction = own.revision();
        services.hashRequests.othersAndLearners(own.revision(), COMPACTION_LIMIT, peers -> {
            state = State.IDLE;
            Map<Long, HashAnswer> all = new HashMap<>(peers.hashes());
            // A member that has applied the compaction in another process has no hash of it.
            all.values().removeIf(hash -> hash.compactRevision() != own.compactRevision());
            all.put(services.hashRequests.self().memberId(), new HashAnswer(services.history.revision(), own.hash(), own.compactRevision()));
            all.forEach((member, hash) -> {
                if (hash.hash() == own.hash()) {
                    history.agreed(member, own.revision());
                } else {
                    wholeDueNanos = nowNanos;
                }
            });
            boolean isDifferent = all.values().stream().anyMatch(hash -> hash.hash() != own.hash());
            compactionToJudge = isDifferent || isAboutDifference(all.keySet())
                    ? Optional.of(new CompactionHashes(own, all)) : Optional.empty();
            if (nowNanos - wholeDueNanos >= 0) {
                begin();
            }
        });
    }

    /** True if these members include all whose keys differed in the newest result, so that it can be replaced. */
    private boolean isAboutDifference(Set<Long> members) {
        Set<Long> different = latest.stream().flatMap(result -> result.members().stream()).filter(member -> switch (member.verdict()) {
            case DIFFERS, LOST_KEYS, UNDECIDED -> true;
            case AGREES, LISTS_OTHER_MEMBERS, HAS_OTHER_USERS, BEHIND, NOT_COMPARED, NO_HASH, NO_ANSWER -> false;
        }).map(member -> member.member().id()).collect(Collectors.toSet());
        return !different.isEmpty() && members.containsAll(different);
    }

    /** Refuses the callers that wait. Called after the loop has ended. */
    void close() {
        callers.drain(waiting::add, MOST_CALLERS);
        end(reply -> reply.refuse(Refusals.SERVER_STOPPED));
    }
}
