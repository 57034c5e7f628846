package io.tenon.corruption;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.StatusCode;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.KeyAccess;
import io.tenon.api.comparison.ComparedMember;
import io.tenon.api.comparison.ComparisonResult;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.LeaderView;
import io.tenon.api.loop.LoopHost;
import io.tenon.corruption.FindingFiles.Finding;
import io.tenon.spi.call.CallFilter;
import io.tenon.spi.call.CallPermit;
import io.tenon.spi.state.UncertainEntryListener;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerEndpoint;
import io.tenon.spi.transport.PeerRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this member from serving data that may be wrong (ADR 21). Reads of the keys of an uncertain entry wait until a comparison has confirmed them. A learner
 * that differs objects to its promotion; a leader of etcd does not ask, and the member then serves no keys. Thread-safe.
 *
 * <pre>
 * state               event                                     leads to
 * certain             an uncertain entry is applied             uncertain; reads of its keys wait
 * uncertain, overdue  a further uncertain entry is applied      the same state, with its keys added
 * uncertain, overdue  a comparison confirms all entries         certain; the waiting reads proceed
 * uncertain, overdue  it confirms only the earlier entries      uncertain; the reads from before the later entries proceed
 * uncertain, overdue  a comparison ends without a confirmation  overdue: reads of the keys are refused. Without keys, certain
 * uncertain           the next comparison is postponed          overdue, if there are keys
 * </pre>
 *
 * <p>The difference of a learner is independent of these states: see {@link #differsAsLearner()}.
 */
@Component(service = {DifferenceGuard.class, CallFilter.class, UncertainEntryListener.class, PeerEndpoint.class}, immediate = true)
public final class DifferenceGuard implements CallFilter, UncertainEntryListener, PeerEndpoint {
    static final String PATH = "/tenon/promotion";
    static final Refusal UNCONFIRMED = Refusal.of(StatusCode.UNAVAILABLE, "etcdserver: no other member has confirmed these keys since a transaction that "
            + "the versions of etcd apply in different ways; use another member, and run \"compare --now\" in the shell of this one");
    static final Refusal PROMOTED = Refusal.of(StatusCode.UNAVAILABLE, "etcdserver: this member was promoted while its data differed from those of the "
            + "others; use another member, and run \"compare --now\" in the shell of this one");
    /** Limit of the ranges that are remembered. Beyond that, all keys count as uncertain. */
    static final int MAX_RANGE_BYTES = 64 << 10;
    static final int MAX_WAITING_CALLS = 1_024;
    private static final int MAX_WAITING_BYTES = 4 << 20;
    /** The objects of a range, which also limits their number. */
    private static final int RANGE_OVERHEAD_BYTES = 256;
    private static final int OK = 200;
    private static final int OBJECTION = 412;
    private static final Logger LOG = LoggerFactory.getLogger(DifferenceGuard.class);

    private final LeaderView role;
    private final FindingFiles files;
    /** Empty in the state "certain", in which no call waits. Written under the lock of this object, which also guards the waiting calls. */
    private volatile Optional<Uncertainty> uncertainty = Optional.empty();
    private final List<WaitingCall> waiting = new ArrayList<>();
    /** A comparison has ended without confirming the keys. While this is true, there are uncertain keys, and no call waits. */
    private boolean isOverdue;
    /** The next comparison has a long pause before it. It has the same effect until that comparison ends. */
    private boolean isPostponed;
    /** Counts the uncertain entries. No uncertainty and no waiting call has a higher number. */
    private long entries;
    /** Changed only by the result of a comparison, and saved as {@code Finding.DIFFERS}. */
    private volatile boolean differsAsLearner;
    /** Wakes the comparison loop; does nothing until that has registered. */
    private volatile Runnable wake = () -> { };

    /**
     * The uncertain entries since the last confirmation.
     *
     * @param number   counts the entries of this process
     * @param revision before the last of them
     * @param keys     that they may have written, each with the number of its last entry; none if only a comparison is wanted
     */
    record Uncertainty(long number, long revision, Map<Range, Long> keys) {
    }

    /** @param number of the last uncertain entry before the call */
    private record WaitingCall(long number, int sizeBytes, Reply<CallPermit> reply) {
    }

    /** The keys {@code [from, to)}; an empty end is no bound. */
    record Range(ByteString from, ByteString to) {
        private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();
        private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
        private static final Range ALL = new Range(ByteString.EMPTY, ByteString.EMPTY);

        private static Range of(KeyAccess access) {
            ByteString end = access.rangeEnd();
            return new Range(access.key(), end.isEmpty() ? access.key().concat(ZERO) : end.equals(ZERO) ? ByteString.EMPTY : end);
        }

        private boolean overlaps(Range other) {
            return (to.isEmpty() || ORDER.compare(other.from, to) < 0) && (other.to.isEmpty() || ORDER.compare(from, other.to) < 0);
        }

        /** A key may be a part of the bytes of its whole entry. */
        private Range copy() {
            return new Range(ByteString.copyFrom(from.toByteArray()), ByteString.copyFrom(to.toByteArray()));
        }
    }

    @Activate
    public DifferenceGuard(@Reference(target = Slot.TARGET) LeaderView role, @Reference(target = Slot.TARGET) LoopHost host, @Reference NodeConfig config) {
        this(role, new FindingFiles(config.dataDirectory(), work -> host.runBlocking("findings", work)));
    }

    /** The files do not name the uncertain keys, so all keys are uncertain after a restart. */
    DifferenceGuard(LeaderView role, FindingFiles files) {
        this.role = role;
        this.files = files;
        differsAsLearner = files.has(Finding.DIFFERS);
        if (files.has(Finding.UNCONFIRMED)) {
            uncertainty = Optional.of(new Uncertainty(0, 0, Map.of(Range.ALL, 0L)));
        } else if (differsAsLearner) {
            // The data may have been replaced since the finding, so they are compared at once.
            uncertainty = Optional.of(new Uncertainty(0, 0, Map.of()));
        }
    }

    /** The next version of this bundle reads the files. */
    @Deactivate
    public void close() {
        files.write();
    }

    private synchronized void remember() {
        files.set(Stream.of(Finding.values()).filter(finding -> switch (finding) {
            case UNCONFIRMED -> hasUncertainKeys();
            case DIFFERS -> differsAsLearner;
        }).collect(Collectors.toSet()));
    }

    private boolean hasUncertainKeys() {
        return uncertainty.filter(now -> !now.keys.isEmpty()).isPresent();
    }

    /** @param compare called when a comparison is wanted */
    void onUncertainty(Runnable compare) {
        wake = compare;
    }

    Optional<Uncertainty> uncertainty() {
        return uncertainty;
    }

    /** True from a difference that was found in a learner until it agrees again, also if it is promoted or restarted meanwhile. */
    boolean differsAsLearner() {
        return differsAsLearner;
    }

    @Override
    public void onUncertainEntry(long revision, List<KeyAccess> writes) {
        synchronized (this) {
            entries++;
            Map<Range, Long> keys = new HashMap<>(uncertainty.map(Uncertainty::keys).orElse(Map.of()));
            writes.forEach(write -> keys.put(Range.of(write).copy(), entries));
            boolean fits = keys.keySet().stream().mapToLong(range -> RANGE_OVERHEAD_BYTES + range.from.size() + range.to.size()).sum() <= MAX_RANGE_BYTES;
            uncertainty = Optional.of(new Uncertainty(entries, revision, fits ? keys : Map.of(Range.ALL, entries)));
        }
        remember();
        wake.run();
    }

    /** A comparison that began after these entries has found the same data on another member. Later entries need their own. */
    void confirm(Uncertainty compared) {
        List<Reply<CallPermit>> released;
        synchronized (this) {
            isOverdue = false;
            isPostponed = false;
            released = takeWaiting(compared.number);
            uncertainty = uncertainty.filter(now -> now.number != compared.number).map(now -> new Uncertainty(now.number, now.revision,
                    now.keys.entrySet().stream().filter(key -> key.getValue() > compared.number)
                            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue))));
        }
        remember();
        released.forEach(reply -> reply.accept(CallPermit.NONE));
    }

    /** A comparison has ended without a confirmation. */
    void leaveUnconfirmed() {
        List<Reply<CallPermit>> refused;
        synchronized (this) {
            if (!isOverdue && hasUncertainKeys()) {
                LOG.warn("no other member confirms the effect of an entry, so its keys are not served revision={}", uncertainty.orElseThrow().revision);
            }
            // Without keys nothing is withheld, and the regular comparisons report a difference.
            uncertainty = uncertainty.filter(now -> !now.keys.isEmpty());
            isOverdue = uncertainty.isPresent();
            isPostponed = false;
            refused = takeWaiting(entries);
        }
        refused.forEach(reply -> reply.refuse(UNCONFIRMED));
    }

    /** The next comparison begins only after this pause, which is too long for a read. */
    void postpone(Duration pause) {
        List<Reply<CallPermit>> refused;
        synchronized (this) {
            if (isPostponed || !hasUncertainKeys()) {
                return;
            }
            isPostponed = true;
            refused = takeWaiting(entries);
        }
        LOG.warn("the keys of an entry are not served until the next comparison, which \"compare --now\" starts earlier pause-ms={}", pause.toMillis());
        refused.forEach(reply -> reply.refuse(UNCONFIRMED));
    }

    private List<Reply<CallPermit>> takeWaiting(long number) {
        List<Reply<CallPermit>> taken = waiting.stream().filter(call -> call.number <= number).map(WaitingCall::reply).toList();
        waiting.removeIf(call -> call.number <= number);
        return taken;
    }

    /** Takes the result of any comparison. Agreement counts only if another member took part, or if this is the only one of its cluster. */
    void onResult(ComparisonResult result) {
        boolean hasCompany = result.members().stream().filter(member -> member.verdict() == ComparedMember.Verdict.AGREES).count() > 1;
        result.members().stream().filter(member -> member.member().id() == result.self()).findFirst().ifPresent(self -> {
            if (self.verdict().isDifference()) {
                differsAsLearner = differsAsLearner || self.member().learner();
            } else if (self.verdict() == ComparedMember.Verdict.AGREES && hasCompany || result.members().size() == 1) {
                differsAsLearner = false;
            }
        });
        remember();
    }

    @Override
    public String name() {
        return "difference-guard";
    }

    @Override
    public Stage stage() {
        return Stage.LIMIT;
    }

    @Override
    public void admit(ClientCall call, Reply<CallPermit> reply) {
        if (differsAsLearner && !call.keys().isEmpty() && call.kind() != ClientCall.Kind.COMMAND && !role.isLearner()) {
            reply.refuse(PROMOTED);
        } else if (uncertainty.isEmpty() || !readsUncertainKeys(call)) {
            reply.accept(CallPermit.NONE);
        } else {
            delay(call, reply);
        }
    }

    /** A write passes: all members apply it, and a client does not repeat one that was refused. */
    private boolean readsUncertainKeys(ClientCall call) {
        boolean reads = call.kind() == ClientCall.Kind.GET || call.kind() == ClientCall.Kind.LIST || call.kind() == ClientCall.Kind.WATCH;
        Set<Range> uncertain = uncertainty.map(now -> now.keys.keySet()).orElse(Set.of());
        return reads && call.keys().stream().map(Range::of).anyMatch(read -> uncertain.stream().anyMatch(read::overlaps));
    }

    private void delay(ClientCall call, Reply<CallPermit> reply) {
        boolean isConfirmed;
        synchronized (this) {
            isConfirmed = uncertainty.isEmpty();
            if (!isConfirmed && !isOverdue && !isPostponed && waiting.size() < MAX_WAITING_CALLS
                    && waiting.stream().mapToLong(WaitingCall::sizeBytes).sum() + call.requestBytes() <= MAX_WAITING_BYTES) {
                waiting.add(new WaitingCall(entries, call.requestBytes(), reply));
                return;
            }
        }
        if (isConfirmed) {
            reply.accept(CallPermit.NONE);
        } else {
            reply.refuse(UNCONFIRMED);
        }
    }

    @Override
    public List<String> paths() {
        return List.of(PATH);
    }

    /** The request has no body. */
    @Override
    public int mostBodyBytes() {
        return 1 << 10;
    }

    /** A member of Tenon asks before it promotes this one. */
    @Override
    public void handle(PeerRequest request, Reply<PeerAnswer> reply) {
        reply.accept(differsAsLearner || hasUncertainKeys()
                ? PeerAnswer.text(OBJECTION, "its data differ from those of other members, or may do so; run \"compare --now\" in its shell")
                : PeerAnswer.text(OK, "no objection"));
    }
}
