package io.tenon.blackbox.recorded;

import static io.tenon.blackbox.EtcdClient.bytes;
import static io.tenon.blackbox.EtcdClient.putOf;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.TenonServer;
import io.tenon.harness.RawCalls;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends the recorded requests of a watch stream, and expects the same responses, byte by byte; those of different watchers may be in any order. */
@Tag("smoke")
class RecordedWatchIT {
    private static final Pattern PUT = Pattern.compile("Put (\\w+)=(\\w+) .*");
    private static final long SILENCE_MILLIS = 300;

    @TempDir
    private Path directory;

    @Test
    void responsesMatchRecordedOnes() throws Exception {
        try (TenonServer server = TenonServer.start(directory.resolve("default.etcd")); EtcdClient client = new EtcdClient(server)) {
            RawCalls.Stream stream = client.calls().stream("Watch/Watch");
            for (JsonObject step : RecordedCalls.steps("grpc_watch.json")) {
                if (step.has("op")) {
                    perform(client, step.get("op").getAsString());
                } else if (!step.has("fragment_demo")) {
                    exchange(stream, step);
                }
            }
            stream.cancel();
        }
    }

    private static void exchange(RawCalls.Stream stream, JsonObject step) throws Exception {
        if (step.has("hex")) {
            stream.send(RecordedCalls.bytes(step.get("hex").getAsString()));
        }
        List<String> expected = step.getAsJsonArray("server_sends").asList().stream().map(JsonElement::getAsString)
                .filter(text -> !text.startsWith("none")).sorted().toList();
        List<String> actual = new ArrayList<>();
        for (int count = 0; count < expected.size(); count++) {
            actual.add(RecordedCalls.hex(stream.next()));
        }
        stream.within(SILENCE_MILLIS).forEach(message -> actual.add(RecordedCalls.hex(message)));
        assertEquals(expected, actual.stream().sorted().toList(), step.toString());
    }

    private static void perform(EtcdClient client, String operation) throws Exception {
        Matcher put = PUT.matcher(operation);
        if (put.matches()) {
            client.putOk(put.group(1), bytes(put.group(2)));
        } else if (operation.startsWith("DeleteRange a")) {
            client.ok("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(bytes("a")).build());
        } else if (operation.startsWith("Compact 5")) {
            client.compact(5);
        } else if (operation.startsWith("Txn put m,n")) {
            client.ok("KV/Txn", TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(putOf("m", bytes("1"))))
                    .addSuccess(RequestOp.newBuilder().setRequestPut(putOf("n", bytes("2")))).build());
        } else {
            throw new AssertionError("unknown operation in the recording: " + operation);
        }
    }
}
