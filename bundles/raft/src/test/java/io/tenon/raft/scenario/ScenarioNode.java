package io.tenon.raft.scenario;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.ConfChange;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.Snapshot;
import io.tenon.raft.core.ConfChangeCodec;
import io.tenon.raft.core.CoreOptions;
import io.tenon.raft.core.InitialState;
import io.tenon.raft.core.Input;
import io.tenon.raft.core.Outbox;
import io.tenon.raft.core.Outbox.ReadState;
import io.tenon.raft.core.RaftCore;
import io.tenon.raft.core.RaftFeature;
import io.tenon.raft.core.StepResult;
import io.tenon.raft.core.TraceEvent;
import io.tenon.spi.election.ElectionRule;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A member of the world: a core, what it has stored, and a state machine that puts all payloads together. */
final class ScenarioNode {
    static final int ELECTION_TICKS = 3;
    static final int HEARTBEAT_TICKS = 1;

    private final long id;
    private final RaftCore core;
    private final CoverageRecorder coverageRecorder;
    private final Storage storage;
    private final List<Entry> stored = new ArrayList<>();
    /** The state after each applied entry, newest last. */
    private final List<Snapshot> history = new ArrayList<>();
    private final ArrayDeque<InFlightMessage.Work> appendWork = new ArrayDeque<>();
    private final ArrayDeque<InFlightMessage.Work> applyWork = new ArrayDeque<>();
    private long storedFirst;
    /** The snapshot that was taken from the core last. */
    private Optional<Snapshot> arrived = Optional.empty();
    private ConsensusStatus.Role role = ConsensusStatus.Role.FOLLOWER;

    /** When the outbox's work is done. */
    enum Storage {
        /** At once, before its messages leave. */
        AT_ONCE,
        /** By local threads, one piece of work each time they are told to. */
        BY_THREADS
    }

    private ScenarioNode(RaftCore core, Storage storage, Snapshot start, CoverageRecorder coverageRecorder) {
        id = core.status().id();
        this.coverageRecorder = coverageRecorder;
        this.core = core;
        this.storage = storage;
        history.add(start);
        storedFirst = start.index() + 1;
    }

    /** Makes a node the way {@code add-nodes} asks for. */
    static ScenarioNode make(long id, ScenarioCommand command, CoverageRecorder coverageRecorder) {
        Snapshot start = start(command);
        var limits = limits(command);
        var behaviours = behaviours(command);
        var options = new CoreOptions(id, ELECTION_TICKS, HEARTBEAT_TICKS, id, limits, behaviours);
        var core = new RaftCore(options, new InitialState(new HardState(0, 0, start.index()), start.confState(), start.index(),
                start.index() + 1, new LogMark(start.term(), start.index()), List.of(), start, rules(command)));
        Storage storage = behaviours.contains(RaftFeature.HAND_OUT_DURABLE_ONLY) ? Storage.BY_THREADS : Storage.AT_ONCE;
        return new ScenarioNode(core, storage, start, coverageRecorder);
    }

    private static CoreOptions.Limits limits(ScenarioCommand command) {
        int inflight = command.value("inflight").map(Integer::parseInt).orElse(Integer.MAX_VALUE);
        long cache = bytes(command, "cache");
        return new CoreOptions.Limits(bytes(command, "max-size-per-msg"), inflight, command.value("inflight-bytes").map(Long::parseLong).orElse(0L),
                bytes(command, "max-committed-size-per-ready"), bytes(command, "max-uncommitted-size"), cache, cache);
    }

    private static long bytes(ScenarioCommand command, String key) {
        return command.value(key).map(Long::parseLong).orElse(Long.MAX_VALUE);
    }

    private static Snapshot start(ScenarioCommand command) {
        long index = command.value("index").map(Long::parseLong).orElse(0L);
        if (index == 0) {
            return Snapshot.EMPTY;
        }
        var state = new ConfState(command.ids("voters"), command.ids("learners"), List.of(), List.of(), false);
        return new Snapshot(index, 1, state, ByteString.copyFromUtf8(command.value("content").orElse("")));
    }

    private static Set<RaftFeature> behaviours(ScenarioCommand command) {
        var behaviours = EnumSet.noneOf(RaftFeature.class);
        if (command.isSet("async-storage-writes")) {
            behaviours.add(RaftFeature.HAND_OUT_DURABLE_ONLY);
        }
        if (command.isSet("disable-conf-change-validation")) {
            behaviours.add(RaftFeature.NO_CONF_CHANGE_VALIDATION);
        }
        if (command.isSet("disable-proposal-forwarding")) {
            behaviours.add(RaftFeature.NO_PROPOSAL_FORWARDING);
        }
        if (command.isSet("step-down-on-removal")) {
            behaviours.add(RaftFeature.STEP_DOWN_ON_REMOVAL);
        }
        if (command.value("read-only").filter("lease-based"::equals).isPresent()) {
            behaviours.add(RaftFeature.LEASE_READS);
        }
        if (command.isSet("quiet-commits")) {
            behaviours.add(RaftFeature.QUIET_COMMITS);
        }
        return behaviours;
    }

    /** Rules by their names in {@code change-rules}. */
    static Set<ElectionRule> rules(List<String> names) {
        var rules = EnumSet.noneOf(ElectionRule.class);
        for (String name : names) {
            rules.add(switch (name) {
                case "poll" -> ElectionRule.POLL_BEFORE_CAMPAIGN;
                case "protect" -> ElectionRule.PROTECT_LIVE_LEADER;
                case "answer" -> ElectionRule.ANSWER_STALE_LEADER;
                case "resign" -> ElectionRule.RESIGN_WITHOUT_QUORUM;
                default -> throw new IllegalArgumentException("unknown rule " + name);
            });
        }
        return rules;
    }

    private static Set<ElectionRule> rules(ScenarioCommand command) {
        var rules = EnumSet.noneOf(ElectionRule.class);
        if (command.isSet("prevote")) {
            rules.add(ElectionRule.POLL_BEFORE_CAMPAIGN);
            rules.add(ElectionRule.ANSWER_STALE_LEADER);
        }
        if (command.isSet("checkquorum")) {
            rules.addAll(EnumSet.complementOf(EnumSet.of(ElectionRule.POLL_BEFORE_CAMPAIGN)));
        }
        return rules;
    }

    long id() {
        return id;
    }

    RaftCore core() {
        return core;
    }

    Snapshot newestSnapshot() {
        return history.getLast();
    }

    ArrayDeque<InFlightMessage.Work> appendWork() {
        return appendWork;
    }

    ArrayDeque<InFlightMessage.Work> applyWork() {
        return applyWork;
    }

    StepResult step(Input input) {
        StepResult result = core.step(input);
        coverageRecorder.stepped(input, result);
        return result;
    }

    private Outbox take() {
        Outbox outbox = core.take();
        coverageRecorder.taken(outbox);
        for (TraceEvent event : outbox.trace()) {
            if (event instanceof TraceEvent.RoleChanged changed) {
                coverageRecorder.changed(role, changed.role());
                role = changed.role();
            }
        }
        arrived = outbox.snapshot().or(() -> arrived);
        return outbox;
    }

    /** Takes one outbox, does or queues its work, adds its messages to what is in flight, and returns how it prints. */
    String handleReady(List<InFlightMessage> inFlight) {
        Outbox outbox = take();
        String text = switch (storage) {
            case AT_ONCE -> handleAtOnce(outbox, inFlight);
            case BY_THREADS -> handleByThreads(outbox, inFlight);
        };
        outbox.loads().forEach(load -> step(new Input.Loaded(load, load(load))));
        return text;
    }

    private String handleAtOnce(Outbox outbox, List<InFlightMessage> inFlight) {
        var messages = new ArrayList<Message>(outbox.messages());
        outbox.whenDurable().stream().filter(message -> message.to() != id).forEach(messages::add);
        String text = text(outbox, messages.stream().map(Notation::message).toList());
        store(outbox.entries(), outbox.snapshot());
        apply(outbox.committed());
        messages.forEach(message -> inFlight.add(new InFlightMessage.PeerMessage(message)));
        outbox.whenDurable().stream().filter(message -> message.to() == id).forEach(message -> step(new Input.Receive(message)));
        outbox.durable().ifPresent(this::step);
        if (!outbox.committed().isEmpty()) {
            step(new Input.Applied(outbox.committed().getLast().index()));
        }
        return text;
    }

    private String handleByThreads(Outbox outbox, List<InFlightMessage> inFlight) {
        var texts = new ArrayList<String>();
        for (Message message : outbox.messages()) {
            texts.add(Notation.message(message));
            inFlight.add(new InFlightMessage.PeerMessage(message));
        }
        if (outbox.hasStore() || !outbox.whenDurable().isEmpty()) {
            var responses = new ArrayList<InFlightMessage>();
            outbox.whenDurable().forEach(message -> responses.add(new InFlightMessage.PeerMessage(message)));
            outbox.durable().ifPresent(durable -> responses.add(new InFlightMessage.Appended(id, durable,
                    arrived.filter(snapshot -> snapshot.index() == durable.snapshotIndex()))));
            appendWork.add(new InFlightMessage.Append(id, outbox.hardState(), outbox.entries(), outbox.snapshot(), responses));
            texts.add(appendWork.getLast().textWithResponses());
        }
        if (!outbox.committed().isEmpty()) {
            applyWork.add(new InFlightMessage.Apply(id, outbox.committed(), List.of(new InFlightMessage.Applied(id, outbox.committed()))));
            texts.add(applyWork.getLast().textWithResponses());
        }
        return text(outbox, texts);
    }

    /** Does the oldest work of a thread; empty when there is none. */
    Optional<String> work(ArrayDeque<InFlightMessage.Work> queue, List<InFlightMessage> inFlight) {
        if (queue.isEmpty()) {
            return Optional.empty();
        }
        InFlightMessage.Work work = queue.remove();
        switch (work) {
            case InFlightMessage.Append append -> store(append.entries(), append.snapshot());
            case InFlightMessage.Apply apply -> apply(apply.entries());
        }
        var text = new StringBuilder("Processing:\n" + work.text() + "\nResponses:\n");
        for (InFlightMessage response : work.responses()) {
            text.append(response.text()).append('\n');
            inFlight.add(response);
        }
        return Optional.of(text.toString());
    }

    private void store(List<Entry> entries, Optional<Snapshot> snapshot) {
        snapshot.ifPresent(taken -> {
            stored.clear();
            storedFirst = taken.index() + 1;
            history.add(taken);
            step(new Input.SnapshotTaken(taken));
        });
        for (Entry entry : entries) {
            while (!stored.isEmpty() && stored.getLast().index() >= entry.index()) {
                stored.removeLast();
            }
            stored.add(entry);
        }
    }

    private void apply(List<Entry> entries) {
        for (Entry entry : entries) {
            ByteString update = entry.data();
            if (entry.type() != EntryType.NORMAL) {
                ConfChange change = ConfChangeCodec.decode(entry.type(), entry.data());
                update = change.context();
                step(new Input.ApplyConfChange(entry.index(), change));
            }
            history.add(new Snapshot(entry.index(), entry.term(), core.configuration().toConfState(),
                    history.getLast().data().concat(update)));
            step(new Input.SnapshotTaken(history.getLast()));
        }
    }

    /** Forgets stored entries up to an index; false when they are forgotten already. */
    boolean compact(long index) {
        if (index < storedFirst) {
            return false;
        }
        step(new Input.Compacted(index));
        stored.removeIf(entry -> entry.index() <= index);
        storedFirst = index + 1;
        return true;
    }

    private List<Entry> load(Outbox.Load load) {
        var page = new ArrayList<Entry>();
        long bytes = 0;
        for (Entry entry : stored) {
            bytes += entry.index() < load.fromIndex() ? 0 : entry.data().size();
            boolean wanted = entry.index() >= load.fromIndex() && entry.index() < load.toIndex();
            if (wanted && (page.isEmpty() || bytes <= load.mostBytes())) {
                page.add(entry);
            }
        }
        return !page.isEmpty() && page.getFirst().index() == load.fromIndex() ? page : List.of();
    }

    String logText() {
        if (stored.isEmpty()) {
            return "log is empty: first index=" + storedFirst + ", last index=" + (storedFirst - 1) + "\n";
        }
        return Notation.entries(stored);
    }

    private static String text(Outbox outbox, List<String> messages) {
        var text = new StringBuilder();
        outbox.softState().ifPresent(soft -> text.append("Lead:").append(soft.leader()).append(" State:")
                .append(Notation.role(soft.role())).append('\n'));
        outbox.hardState().ifPresent(hard -> text.append("HardState ").append(Notation.hardState(hard)).append('\n'));
        if (!outbox.readStates().isEmpty()) {
            text.append(outbox.readStates().stream().map(ScenarioNode::text).collect(Collectors.joining(" ", "ReadStates [", "]\n")));
        }
        if (!outbox.entries().isEmpty()) {
            text.append("Entries:\n").append(Notation.entries(outbox.entries()));
        }
        outbox.snapshot().ifPresent(snapshot -> text.append("Snapshot ").append(Notation.snapshot(snapshot)).append('\n'));
        if (!outbox.committed().isEmpty()) {
            text.append("CommittedEntries:\n").append(Notation.entries(outbox.committed()));
        }
        if (!messages.isEmpty()) {
            text.append("Messages:\n").append(String.join("\n", messages)).append('\n');
        }
        outbox.loads().forEach(load -> text.append("Load ").append(load.peer() == 0 ? "to apply" : "for " + load.peer()).append(": [")
                .append(load.fromIndex()).append(',').append(load.toIndex()).append(")\n"));
        return text.isEmpty() ? "<empty Ready>\n" : "Ready MustSync=" + outbox.mustSync() + ":\n" + text;
    }

    private static String text(ReadState state) {
        byte[] context = state.context().toByteArray();
        return IntStream.range(0, context.length).mapToObj(at -> Integer.toString(context[at] & 0xff))
                .collect(Collectors.joining(" ", "{" + state.index() + " [", "]}"));
    }
}
