package io.tenon.edge.json;

import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.cluster.Reconfiguration;
import io.tenon.api.cluster.Reconfiguration.LeaderProgress;
import io.tenon.api.config.Secrets;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.consensus.PeerProgress;
import io.tenon.api.status.NodeStatus;
import io.tenon.api.status.StatusBoard;
import io.tenon.api.text.JsonStrings;
import io.tenon.http.GetHandler;
import io.tenon.http.HttpResponses;
import io.tenon.http.RequestExecutor;
import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code /debug/vars}, with the four variables that etcd publishes. Of Go's memory statistics it has those that apply to a JVM. */
@Component(service = Handler.class, property = {"tenon.http.path=/debug/vars", "tenon.public=true"})
public final class VarsHandler extends GetHandler {
    private static final Path LIMITS = Path.of("/proc/self/limits");
    private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");
    private static final String MAIN = "io.tenon.launcher.Main";
    private static final String OPEN_FILES = "Max open files";

    private final StatusBoard board;
    private final Reconfiguration consensus;

    @Activate
    public VarsHandler(@Reference(target = Slot.TARGET) StatusBoard board, @Reference(target = Slot.TARGET) Reconfiguration consensus) {
        this.board = board;
        this.consensus = consensus;
    }

    @Override
    protected void get(Request request, Response response, Callback callback) {
        RequestExecutor executor = RequestExecutor.of(request);
        consensus.progress(Reply.of(executor, progress -> answer(Optional.of(progress), response, callback),
                notLeader -> answer(Optional.empty(), response, callback)));
    }

    private void answer(Optional<LeaderProgress> progress, Response response, Callback callback) {
        String command = Secrets.arguments(commandLine()).stream().map(JsonStrings.GO::quote).collect(Collectors.joining(",", "[", "]"));
        String body = "{\n\"cmdline\": " + command + ",\n\"file_descriptor_limit\": " + descriptors() + ",\n\"memstats\": " + memory()
                + ",\n\"raft.status\": " + raft(progress) + "\n}\n";
        HttpResponses.answer(response, "application/json; charset=utf-8", body, callback);
    }

    /** The user's command line, without the options that the start script adds for the JVM. The JDK cannot return command lines of this length. */
    private static List<String> commandLine() {
        try {
            List<String> all = List.of(Files.readString(COMMAND_LINE).split("\0"));
            return Stream.concat(Stream.of("tenon"), all.stream().skip(all.indexOf(MAIN) + 1L)).toList();
        } catch (IOException unknown) {
            return List.of("tenon");
        }
    }

    /** 0 if the system does not report it. */
    private static long descriptors() {
        try {
            return Files.readAllLines(LIMITS).stream().filter(line -> line.startsWith(OPEN_FILES))
                    .map(line -> line.substring(OPEN_FILES.length()).strip().split(" +")[0]).mapToLong(Long::parseLong).findFirst().orElse(0);
        } catch (IOException | NumberFormatException unknown) {
            return 0;
        }
    }

    /** Without {@code vote}, which only consensus knows. */
    private JsonFields raft(Optional<LeaderProgress> progress) {
        Optional<NodeStatus.Running> running = board.read().running();
        Optional<ConsensusStatus> consensusNow = running.flatMap(NodeStatus.Running::consensus);
        if (consensusNow.isEmpty()) {
            return new JsonFields();
        }
        ConsensusStatus now = consensusNow.get();
        JsonFields members = new JsonFields();
        progress.ifPresent(known -> known.members().forEach((id, its) -> members.addRaw(MemberIds.hex(id), progress(its))));
        return new JsonFields().add("id", MemberIds.hex(now.id())).add("term", now.term()).add("commit", now.commit()).add("lead", MemberIds.hex(now.leader()))
                .add("raftState", state(now.role())).add("applied", running.get().appliedIndex()).addRaw("progress", members.toString())
                .add("leadtransferee", "0");
    }

    private static String state(ConsensusStatus.Role role) {
        return switch (role) {
            case FOLLOWER -> "StateFollower";
            case PRE_CANDIDATE -> "StatePreCandidate";
            case CANDIDATE -> "StateCandidate";
            case LEADER -> "StateLeader";
        };
    }

    private static String progress(PeerProgress progress) {
        String state = switch (progress.state()) {
            case PROBING -> "StateProbe";
            case REPLICATING -> "StateReplicate";
            case SENDING_SNAPSHOT -> "StateSnapshot";
        };
        return new JsonFields().add("match", progress.match()).add("next", progress.next()).add("state", state).toString();
    }

    /** The JVM's memory, under the names of Go's statistics. */
    private static JsonFields memory() {
        MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
        MemoryUsage other = ManagementFactory.getMemoryMXBean().getNonHeapMemoryUsage();
        List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
        JsonFields json = new JsonFields();
        json.add("Alloc", heap.getUsed());
        json.add("Sys", heap.getCommitted() + other.getCommitted());
        json.add("HeapAlloc", heap.getUsed());
        json.add("HeapSys", heap.getCommitted());
        json.add("HeapIdle", heap.getCommitted() - heap.getUsed());
        json.add("HeapInuse", heap.getUsed());
        json.add("OtherSys", other.getCommitted());
        json.add("NumGC", collectors.stream().mapToLong(one -> Math.max(0, one.getCollectionCount())).sum());
        json.add("PauseTotalNs", TimeUnit.MILLISECONDS.toNanos(collectors.stream().mapToLong(one -> Math.max(0, one.getCollectionTime())).sum()));
        json.addRaw("EnableGC", "true");
        return json;
    }

    /** Writes a JSON object field by field. */
    private static final class JsonFields {
        private final StringJoiner text = new StringJoiner(",", "{", "}");

        JsonFields add(String name, long number) {
            return addRaw(name, Long.toString(number));
        }

        JsonFields add(String name, String value) {
            return addRaw(name, JsonStrings.GO.quote(value));
        }

        /** @param json an encoded value */
        JsonFields addRaw(String name, String json) {
            text.add(JsonStrings.GO.quote(name) + ":" + json);
            return this;
        }

        @Override
        public String toString() {
            return text.toString();
        }
    }
}
