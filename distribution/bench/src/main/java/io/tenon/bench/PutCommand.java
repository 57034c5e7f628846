package io.tenon.bench;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.MethodDescriptor;
import io.tenon.servers.RawMethods;
import io.tenon.wire.etcdserverpb.PutRequest;
import picocli.CommandLine.Command;

/** {@code tenon-bench put}. */
@Command(name = "put", mixinStandardHelpOptions = true, sortOptions = false, description = "Puts keys of the key space.")
final class PutCommand extends LoadCommand {
    static final MethodDescriptor<byte[], byte[]> PUT = RawMethods.of(MethodType.UNARY, "KV/Put");

    @Override
    String name() {
        return "put";
    }

    @Override
    LoadResult run(Connections connections) throws Exception {
        KeySpace keys = new KeySpace(options);
        ByteString value = KeySpace.value(options.valueSizeBytes, options.seed);
        return repeat((client, done) -> Connections.call(connections.channel(client), PUT, put(keys, value), (status, message) -> done.accept(status)));
    }

    static byte[] put(KeySpace keys, ByteString value) {
        return PutRequest.newBuilder().setKey(keys.next()).setValue(value).build().toByteArray();
    }
}
