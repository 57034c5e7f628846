package io.tenon.bench;

import com.google.protobuf.ByteString;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code tenon-bench stm}. */
@Command(name = "stm", mixinStandardHelpOptions = true, sortOptions = false, description = {
    "Software transactional memory: reads keys, and puts them if none has changed since.",
    "",
    "Each key is read by a range of its own. The transaction that puts them all is refused if one has changed, and tried again until it succeeds. "
        + "A request of the report is such a transaction, from its first read until it has succeeded. \"retries\" is the share of attempts that were "
        + "refused, those of the warm-up included; the smaller --key-space is, the more there are."})
final class StmCommand extends LoadCommand {

    @Option(names = "--keys-per-txn", defaultValue = "2", description = "keys that a transaction reads and puts (default: ${DEFAULT-VALUE})")
    private int keysPerTxn;

    @Override
    String name() {
        return "stm-" + keysPerTxn;
    }

    @Override
    LoadResult run(Connections connections) throws Exception {
        options.checkDistinct("--keys-per-txn", keysPerTxn);
        KeySpace keys = new KeySpace(options);
        ByteString value = KeySpace.value(options.valueSizeBytes, options.seed);
        StmTransaction.Attempts attempts = new StmTransaction.Attempts();
        LoadResult result = repeat((client, done) -> new StmTransaction(
                (method, request, answer) -> Connections.call(connections.channel(client), method, request, answer),
                keys.nextDistinct(keysPerTxn), value, attempts, done).start());
        return result.withRetryShare(attempts.refusedShare());
    }
}
