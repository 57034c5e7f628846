package io.tenon.browser;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.tenon.harness.ManyProcessors;
import io.tenon.harness.OperatorShell;
import io.tenon.harness.RawCalls;
import io.tenon.harness.ServerKind;
import io.tenon.servers.ServerAddresses;
import io.tenon.servers.ServerProcess;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.mvccpb.KeyValue;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A member of Tenon or etcd, with a client, and the commands {@code bin/tenon console} that run for it. */
final class ConsoleNode extends ServerProcess {
    /** For servers that live for seconds: the compiler that optimizes would cost a third of their processor time. */
    static final Map<String, String> SHORT_LIVED = Map.of("TENON_JAVA_OPTS", "-XX:TieredStopAtLevel=1 -XX:-AOTReplayTraining -XX:ArchiveRelocationMode=0");
    private static final int PUTS_A_TRANSACTION = 128;

    private final Path data;
    private final ServerAddresses addresses;
    private final RawCalls calls;
    private final List<ServerProcess> consoles = new ArrayList<>();

    private ConsoleNode(List<String> command, Map<String, String> environment, Path data, ServerAddresses addresses) {
        super(Stream.of(command, List.of("--name", data.getFileName().toString(), "--data-dir", data.toString()), addresses.flags()).flatMap(List::stream)
                .toList(), environment, Path.of(data + ".log"));
        this.data = data;
        this.addresses = addresses;
        calls = new RawCalls(addresses.endpoint());
    }

    /** Starts a cluster of one. */
    static ConsoleNode start(Path folder, String... flags) {
        return cluster(folder, SHORT_LIVED, List.of(ServerKind.TENON), flags).getFirst();
    }

    /** Starts members with the names m1, m2 and so on. */
    static List<ConsoleNode> cluster(Path folder, Map<String, String> environment, List<ServerKind> kinds, String... flags) {
        List<ServerAddresses> places = kinds.stream().map(_ -> ServerAddresses.loopback()).toList();
        String cluster = IntStream.range(0, kinds.size()).mapToObj(at -> "m" + (at + 1) + "=" + places.get(at).peerUrl()).collect(Collectors.joining(","));
        List<ConsoleNode> members = IntStream.range(0, kinds.size()).mapToObj(at -> new ConsoleNode(
                Stream.concat(Stream.of(kinds.get(at).requireProgram().toString(), "--initial-cluster", cluster), Stream.of(flags)).toList(),
                kinds.size() > 1 && at == kinds.indexOf(ServerKind.TENON) ? ManyProcessors.addTo(environment) : environment,
                folder.resolve("m" + (at + 1)), places.get(at))).toList();
        members.forEach(ConsoleNode::launch);
        members.forEach(ConsoleNode::awaitReady);
        return members;
    }

    /** Runs {@code bin/tenon console}, and waits until it has printed its address. */
    ServerProcess console(String... options) {
        List<String> command = new ArrayList<>(List.of(ServerKind.TENON.requireProgram().toString(), "console", "--data-dir", data.toString()));
        command.addAll(List.of(options));
        var console = new ServerProcess(command, Map.of(), Path.of(data + "-console-" + consoles.size() + ".log"));
        consoles.add(console);
        console.launch();
        console.awaitPrinted("press Ctrl-C");
        return console;
    }

    /** The last address that a console has printed. */
    static String address(ServerProcess console) {
        return console.log().lines().filter(line -> line.contains("press Ctrl-C")).toList().getLast().split(" ")[0];
    }

    OperatorShell shell() {
        return new OperatorShell(data);
    }

    String endpoint() {
        return addresses.endpoint();
    }

    byte[] call(String method, MessageLite.Builder request) {
        RawCalls.Reply reply = calls.call(method, request.build(), "");
        assertEquals("OK ", reply.verdict(), method);
        return reply.first();
    }

    static PutRequest.Builder putOf(String key, String value) {
        return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(ByteString.copyFromUtf8(value));
    }

    void put(String key, String value) {
        call("KV/Put", putOf(key, value));
    }

    void put(String key, ByteString value) {
        call("KV/Put", putOf(key, "").setValue(value));
    }

    /** Writes many keys. */
    void fill(int count, IntFunction<PutRequest.Builder> puts) {
        for (int from = 0; from < count; from += PUTS_A_TRANSACTION) {
            TxnRequest.Builder transaction = TxnRequest.newBuilder();
            IntStream.range(from, Math.min(count, from + PUTS_A_TRANSACTION))
                    .forEach(number -> transaction.addSuccess(RequestOp.newBuilder().setRequestPut(puts.apply(number))));
            call("KV/Txn", transaction);
        }
    }

    Optional<KeyValue> get(String key) throws InvalidProtocolBufferException {
        return RangeResponse.parseFrom(call("KV/Range", RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))).getKvsList().stream().findFirst();
    }

    String value(String key) throws InvalidProtocolBufferException {
        return get(key).orElseThrow().getValue().toStringUtf8();
    }

    @Override
    public void close() {
        consoles.forEach(ServerProcess::close);
        calls.close();
        super.close();
    }
}
