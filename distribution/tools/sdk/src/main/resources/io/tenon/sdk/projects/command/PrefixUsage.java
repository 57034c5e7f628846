package __package__;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.tenon.api.ReplyFuture;
import io.tenon.api.Slot;
import io.tenon.api.auth.NodeOwner;
import io.tenon.api.kv.KeyPrefix;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.kv.RangeResult;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** The two properties make the method {@link #usage} the shell command {@code __name__:usage}. It may block, and the shell prints its result. */
@Component(service = PrefixUsage.class, immediate = true, property = {"osgi.command.scope=__name__", "osgi.command.function=usage"})
public final class PrefixUsage {
    /** The command shares the heap of the node, so it reads in pages and limits its result. */
    private static final int MAX_PAGE_KEYS = 50;
    private static final int MAX_FOLDERS = 1_000;

    private final KeyValues keys;

    @Activate
    public PrefixUsage(@Reference(target = Slot.TARGET) KeyValues keys) {
        this.keys = keys;
    }

    /** Reads with all permissions, because only the owner of a node reaches its shell. */
    public String usage(String prefix) throws InterruptedException, InvalidProtocolBufferException {
        Totals totals = new Totals(prefix);
        ByteString bytes = ByteString.copyFromUtf8(prefix);
        RangeRequest.Builder request = RangeRequest.newBuilder().setKey(KeyPrefix.first(bytes)).setRangeEnd(KeyPrefix.end(bytes)).setLimit(MAX_PAGE_KEYS);
        RangeResult page;
        do {
            page = ReplyFuture.of(reply -> keys.range(request.build(), NodeOwner.READER, reply));
            for (ByteString encoded : page.kvs()) {
                KeyValue row = KeyValue.parseFrom(encoded);
                totals.add(row.getKey().toStringUtf8(), row.getKey().size() + row.getValue().size());
                request.setKey(row.getKey().concat(ByteString.copyFrom(new byte[1])));
            }
            // All pages show the revision of the first.
            request.setRevision(request.getRevision() == 0 ? page.header().getRevision() : request.getRevision());
        } while (page.more());
        return totals.table();
    }

    /** Sums up keys by the folder that follows the prefix. Other keys count for the prefix itself. */
    static final class Totals {
        private final String prefix;
        private final Map<String, LongSummaryStatistics> folders = new TreeMap<>();

        Totals(String prefix) {
            this.prefix = prefix;
        }

        void add(String key, long sizeBytes) {
            String folder = key.substring(0, Math.max(prefix.length(), key.indexOf('/', prefix.length()) + 1));
            boolean fits = folders.size() < MAX_FOLDERS || folders.containsKey(folder);
            folders.computeIfAbsent(fits ? folder : "(others)", _ -> new LongSummaryStatistics()).accept(sizeBytes);
        }

        /** Clients choose the keys, so their control characters must not reach the terminal. */
        String table() {
            StringBuilder table = new StringBuilder("%8s %12s  %s".formatted("KEYS", "BYTES", "PREFIX"));
            folders.forEach((folder, sum) -> table.append("\n%8d %12d  %s".formatted(sum.getCount(), sum.getSum(), folder.replaceAll("\\p{Cc}", "?"))));
            return table.toString();
        }
    }
}
