package io.tenon.bench;

import com.google.protobuf.ByteString;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code tenon-bench txn-put}. */
@Command(name = "txn-put", mixinStandardHelpOptions = true, sortOptions = false, description = "Puts several keys in each transaction, without a condition.")
final class TxnPutCommand extends LoadCommand {

    @Option(names = "--operations", defaultValue = "4", description = "puts in a transaction, each of another key; servers take up to 128 unless told "
            + "otherwise (default: ${DEFAULT-VALUE})")
    private int operations;

    @Override
    String name() {
        return "txn-put-" + operations;
    }

    @Override
    LoadResult run(Connections connections) throws Exception {
        options.checkDistinct("--operations", operations);
        KeySpace keys = new KeySpace(options);
        ByteString value = KeySpace.value(options.valueSizeBytes, options.seed);
        return repeat((client, done) -> Connections.call(connections.channel(client), TxnMixedCommand.TXN,
                txn(keys.nextDistinct(operations), value).toByteArray(), (status, message) -> done.accept(status)));
    }

    static TxnRequest txn(List<ByteString> keys, ByteString value) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        keys.forEach(key -> txn.addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value))));
        return txn.build();
    }
}
