package io.tenon.blackbox.rollout;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.MessageLite;
import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.InitialCluster;
import io.tenon.blackbox.TenonServer;
import io.tenon.blackbox.TenonUtil;
import io.tenon.blackbox.V2Client;
import io.tenon.blackbox.rollout.ChoiceStep.ChoiceCommand;
import io.tenon.blackbox.rollout.ChoiceStep.FoundCluster;
import io.tenon.blackbox.rollout.ChoiceStep.Reach;
import io.tenon.blackbox.rollout.ChoiceStep.RecoverCluster;
import io.tenon.blackbox.rollout.ChoiceStep.ReplaceMember;
import io.tenon.blackbox.rollout.ChoiceStep.RestartMember;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.servers.FileTree;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.MemberAddRequest;
import io.tenon.wire.etcdserverpb.MemberRemoveRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Carries out the steps of one seed on real servers. After each step, clients of each member must see the values of {@link ExpectedChoices}, and
 * {@code config NAME} must name the same choices and the same winner. Used by one thread.
 */
final class ChoiceRun implements AutoCloseable {
    /** A member adopts the result of a rollout a moment after the command has ended. */
    private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(30);
    private static final Pattern ROLLOUT_NUMBER = Pattern.compile("Rollout (\\d+)");
    private static final List<String> SCOPES = Stream.of(Reach.values()).map(reach -> reach.text).toList();
    private static final String NO_CHOICE = "no choice";

    private final Path folder;
    private final Path backup;
    private final InitialCluster addresses = InitialCluster.of("m1", "m2", "m3");
    private final Map<String, TenonServer> servers = new TreeMap<>();
    private final List<ChoiceStep> begun = new ArrayList<>();
    private ExpectedChoices expected = new ExpectedChoices(List.of());
    private String lastRollout = "0";

    /** The answer of {@code config NAME}. */
    private record Explanation(String value, String winner, List<String> choices) {
    }

    private ChoiceRun(Path folder) {
        this.folder = folder;
        backup = folder.resolve("backup");
    }

    /** @throws AssertionError with the seed, and the steps up to the one that has failed */
    static void run(long seed, Path folder) {
        try (var run = new ChoiceRun(folder)) {
            try {
                for (ChoiceStep step : ChoiceGenerator.steps(seed)) {
                    run.perform(step);
                }
            } catch (AssertionError | IOException | InterruptedException | RuntimeException failure) {
                throw new AssertionError("seed " + seed + ": " + failure
                        + run.begun.stream().map(step -> "\n    " + (step instanceof ChoiceCommand command ? command.member() + ": " + command.line() : step))
                                .collect(Collectors.joining()) + "\n  logs: " + folder
                        + "\n  to repeat: distribution/tests/run GeneratedChoicesIT -Dtenon.operator.first=" + seed + " -Dtenon.operator.seeds=1", failure);
            }
        }
    }

    private void perform(ChoiceStep step) throws IOException, InterruptedException {
        ExpectedChoices before = expected;
        begun.add(step);
        expected = new ExpectedChoices(begun);
        switch (step) {
            case ChoiceCommand command -> send(command, before);
            case FoundCluster _ -> start(expected.members(), "new");
            case RestartMember restart -> {
                servers.get(restart.member()).stop();
                start(List.of(restart.member()), "existing");
            }
            case ReplaceMember replace -> replace(replace);
            case RecoverCluster _ -> recover();
        }
        for (String member : expected.members()) {
            for (ChosenSubject subject : step instanceof ChoiceCommand command ? List.of(command.subject()) : List.of(ChosenSubject.values())) {
                Explanation wanted = expectedExplanation(member, subject);
                Await.value(SETTLE_TIMEOUT, wanted + " of " + subject + " on " + member, () -> explanation(member, subject), wanted::equals);
                assertEffect(member, subject);
            }
        }
    }

    private void send(ChoiceCommand command, ExpectedChoices before) {
        if (command.reach().isRolledOut()) {
            servers.values().forEach(RolloutCluster::awaitInformed);
        }
        CommandResult answer = servers.get(command.member()).shell().run(command.line());
        assertEquals(before.refuses(command) ? 1 : 0, answer.exitCode(), answer::output);
        ROLLOUT_NUMBER.matcher(answer.out()).results().forEach(number -> lastRollout = number.group(1));
    }

    private InitialCluster cluster() {
        Map<String, String> urls = new TreeMap<>(addresses.urls());
        urls.keySet().retainAll(expected.members());
        return new InitialCluster(urls);
    }

    /** A member must have its protection from its first call on. */
    private void start(Collection<String> members, String clusterState) throws InterruptedException {
        for (String member : members) {
            Stream<String> common = Stream.of("--tenon-rollout=insecure", "--tenon-backup-url=" + backup, "--initial-cluster-state=" + clusterState,
                    "--strict-reconfig-check=false", RolloutCluster.ELECTION_TIMEOUT);
            Stream<String> own = Stream.of(ChosenSubject.values()).flatMap(subject -> expected.flag(member, subject).map(subject::argument).stream());
            servers.put(member, TenonServer.launch(folder.resolve(member), cluster().flags(member, Stream.concat(common, own).toArray(String[]::new))));
        }
        for (String member : members) {
            servers.get(member).awaitReady();
            assertEffect(member, ChosenSubject.PROTECT);
        }
        members.stream().map(servers::get).forEach(server -> Await.value("the commands of the shell",
                () -> server.shell().runAll(List.of("lb -s", "config", "choices")), answer -> answer.exitCode() == 0));
    }

    /** The old member is removed while it runs, because the other one is no quorum. */
    private void replace(ReplaceMember step) throws IOException, InterruptedException {
        TenonServer old = servers.get(step.member());
        TenonServer other = servers.values().stream().filter(server -> !server.equals(old)).findFirst().orElseThrow();
        var removal = MemberRemoveRequest.newBuilder().setID(RolloutCluster.status(old.endpoint()).getHeader().getMemberId()).build();
        var addition = MemberAddRequest.newBuilder().addPeerURLs(addresses.urls().get(step.successor())).build();
        RolloutCluster.lead(other.endpoint(), List.of(old.endpoint(), other.endpoint()));
        try (EtcdClient client = new EtcdClient(other)) {
            Await.value("the removal", () -> client.call("Cluster/MemberRemove", removal), reply -> reply.isOk());
            servers.remove(step.member()).kill();
            FileTree.remove(old.dataDirectory());
            Await.value("the addition", () -> client.call("Cluster/MemberAdd", addition), reply -> reply.isOk());
        }
        start(List.of(step.successor()), "existing");
    }

    private void recover() throws IOException, InterruptedException {
        Await.value("rollout " + lastRollout + " in the backup", () -> TenonUtil.run("recover", backup).output(),
                report -> report.contains("after rollout " + lastRollout + "\n") && !report.contains("LEFT OUT"));
        close();
        Path recovered = folder.resolve("recovered");
        TenonUtil.run("recover", backup, "--data-dirs", recovered, "--initial-cluster", cluster().members()).ok();
        for (String member : expected.members()) {
            FileTree.remove(folder.resolve(member));
            Files.move(recovered.resolve(member + ".etcd"), folder.resolve(member));
        }
        start(expected.members(), "new");
    }

    private Explanation expectedExplanation(String member, ChosenSubject subject) {
        return new Explanation(expected.value(member, subject), expected.counting(member, subject).map(choice -> choice.reach().text).orElse(NO_CHOICE),
                expected.choices(member, subject).map(choice -> choice.reach().text + " " + choice.command().value()).toList());
    }

    private Explanation explanation(String member, ChosenSubject subject) {
        JsonObject answer = JsonParser.parseString(servers.get(member).shell().run("config", subject.names().getFirst(), "--json").ok()).getAsJsonObject();
        String from = answer.get("from").getAsString().replaceFirst(", by .*", "");
        return new Explanation(valueIn(answer), SCOPES.contains(from) ? from : NO_CHOICE, answer.getAsJsonArray("sources").asList().stream()
                .map(JsonElement::getAsJsonObject).filter(row -> SCOPES.contains(row.get("source").getAsString()))
                .map(row -> row.get("source").getAsString() + " " + valueIn(row)).toList());
    }

    private static String valueIn(JsonObject row) {
        return row.get("value").getAsString().replaceFirst("^(start|running)$", "true").replaceFirst("^(stop|stopped)$", "false");
    }

    private void assertEffect(String member, ChosenSubject subject) throws InterruptedException {
        TenonServer server = servers.get(member);
        try (EtcdClient client = new EtcdClient(server); V2Client http = new V2Client(server.endpoint())) {
            String seen = switch (subject) {
                case TXN_OPS -> Stream.of(10, 20, 30, 128).filter(count -> !refusesTransaction(client, count) && refusesTransaction(client, count + 1))
                        .map(String::valueOf).collect(Collectors.joining());
                case PROTECT -> Stream.of("/a/", "/b/").filter(prefix -> refusesDeletion(client, prefix)).collect(Collectors.joining(","));
                case V2 -> String.valueOf(http.send(V2Client.Call.get("/v2/keys/")).status() == 200);
                case PRE_VOTE, CHECK_QUORUM -> String.valueOf(server.shell().run("lb -s").ok().lines()
                        .anyMatch(row -> row.contains("Active") && row.contains("io.tenon." + subject.bundle.replace('-', '.') + " ")));
            };
            assertEquals(expected.value(member, subject), seen, "the effect of " + subject + " on " + member);
        }
    }

    private static boolean refusesTransaction(EtcdClient client, int operations) {
        RequestOp read = RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(EtcdClient.bytes("any"))).build();
        return refuses(client, "KV/Txn", TxnRequest.newBuilder().addAllSuccess(Collections.nCopies(operations, read)).build(), "too many operations");
    }

    private static boolean refusesDeletion(EtcdClient client, String prefix) {
        Stream.of("1", "2").forEach(key -> Await.value("a put", () -> client.put(prefix + key, EtcdClient.ZERO), reply -> reply.isOk()));
        return refuses(client, "KV/DeleteRange",
                DeleteRangeRequest.newBuilder().setKey(EtcdClient.bytes(prefix)).setRangeEnd(EtcdClient.bytes(prefix + "9")).build(),
                "allows single keys only");
    }

    /** Any other error, as during an election, tells nothing. */
    private static boolean refuses(EtcdClient client, String method, MessageLite request, String refusal) {
        return !Await.value("an answer to " + method, () -> client.call(method, request), reply -> reply.isOk() || reply.verdict().contains(refusal))
                .isOk();
    }

    /** Kills all members. */
    @Override
    public void close() {
        servers.values().forEach(TenonServer::close);
    }
}
