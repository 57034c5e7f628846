package io.tenon.bench;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.tenon.servers.RawMethods;
import io.tenon.wire.etcdserverpb.PutRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code tenon-bench put}. */
@Command(name = "put", mixinStandardHelpOptions = true, sortOptions = false, description = "Puts keys of the key space.")
final class PutCommand extends LoadCommand {
    static final MethodDescriptor<byte[], byte[]> PUT = RawMethods.of(MethodType.UNARY, "KV/Put");

    @Mixin
    private LeanConnection.Choice sender;

    @Override
    String name() {
        return "put";
    }

    @Override
    LoadResult run(Connections connections) throws Exception {
        KeySpace keys = new KeySpace(options);
        ByteString value = KeySpace.value(options.valueSizeBytes, options.seed);
        return repeat(sender.load(connections, options, PUT, () -> put(keys, value)));
    }

    static byte[] put(KeySpace keys, ByteString value) {
        return PutRequest.newBuilder().setKey(keys.next()).setValue(value).build().toByteArray();
    }
}
