package io.tenon.bench;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.tenon.servers.RawMethods;
import io.tenon.wire.etcdserverpb.RangeRequest;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tenon-bench range}. */
@Command(name = "range", mixinStandardHelpOptions = true, sortOptions = false, description = "Reads ranges of the key space.")
final class RangeCommand extends LoadCommand {
    static final MethodDescriptor<byte[], byte[]> RANGE = RawMethods.of(MethodType.UNARY, "KV/Range");

    @Option(names = "--serializable", description = "serializable reads, from the member's own state, instead of linearizable ones")
    private boolean serializable;

    @Option(names = "--keys", defaultValue = "1", description = "keys in a range (default: ${DEFAULT-VALUE})")
    private int keysInRange;

    @Option(names = "--no-fill", description = "do not fill the key space first: it exists")
    private boolean noFill;

    @Mixin
    private LeanConnection.Choice sender;

    @Override
    String name() {
        return "range-" + (serializable ? "serializable" : "linearizable") + "-" + keysInRange;
    }

    @Override
    LoadResult run(Connections connections) throws Exception {
        KeySpace keys = new KeySpace(options);
        Load reads = sender.load(connections, options, RANGE, () -> range(keys));
        return repeat(new Load() {
            @Override
            public void prepare() throws Exception {
                if (!noFill) {
                    KeyPreload.fill(connections, options);
                }
            }

            @Override
            public void start(int client, Consumer<Status> done) {
                reads.start(client, done);
            }
        });
    }

    private byte[] range(KeySpace keys) {
        ByteString key = keys.of(Math.max(0, Math.min(keys.nextNumber(), keys.space() - keysInRange)));
        RangeRequest.Builder range = RangeRequest.newBuilder().setKey(key).setSerializable(serializable);
        if (keysInRange > 1) {
            range.setRangeEnd(ByteString.copyFrom(new byte[1])).setLimit(keysInRange);
        }
        return range.build().toByteArray();
    }
}
