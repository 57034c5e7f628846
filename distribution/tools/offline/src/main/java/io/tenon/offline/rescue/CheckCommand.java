package io.tenon.offline.rescue;

import io.tenon.api.cluster.JsonFields;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.Snapshot;
import io.tenon.offline.command.CommandGroup;
import io.tenon.offline.store.MemberFolder;
import io.tenon.offline.store.MemberStore;
import io.tenon.offline.store.OfflineLog;
import io.tenon.runtime.member.proposal.RequestCodec;
import io.tenon.runtime.member.storage.RowCursor;
import io.tenon.spi.command.CommandException;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(name = "check", description = "Checks a stopped member.", subcommands = {CheckCommand.Store.class, CheckCommand.V2Store.class})
public final class CheckCommand extends CommandGroup {

    @Command(name = "store", description = "Fails if a row of the store, or an entry of the log that a start reads, is damaged.")
    static final class Store implements Callable<Integer> {
        @Spec
        private CommandSpec command;

        @Mixin
        private MemberFolder.DirectoryOptions directory;

        @Override
        public Integer call() throws IOException {
            MemberStore.read(directory.forReading(), store -> {
                try (EngineView view = store.session().view()) {
                    RowCursor.checkAll(view);
                }
                return store.lastEntry();
            });
            command.commandLine().getOut().println("No damage found in the store and the log.");
            return 0;
        }
    }

    @Command(name = "v2store", description = "Fails if there are keys of the v2 API, with which etcd 3.6 and later do not start.")
    static final class V2Store implements Callable<Integer> {
        /** Below it are the keys of clients. */
        private static final String KEYS = "/1";

        @Spec
        private CommandSpec command;

        @Mixin
        private MemberFolder.DirectoryOptions directory;

        @Override
        public Integer call() throws IOException {
            MemberFolder folder = directory.forReading();
            boolean found = MemberStore.manifest(folder).isPresent() ? isInRows(folder) : isInLog(folder);
            if (found) {
                throw new CommandException("detected custom content in v2store");
            }
            command.commandLine().getOut().println("No custom content found in v2store.");
            return 0;
        }

        private static boolean isInRows(MemberFolder folder) throws IOException {
            return MemberStore.read(folder, V2Store::isInRows);
        }

        private static boolean isInRows(MemberStore store) throws IOException {
            boolean[] found = {false};
            try (EngineView view = store.session().view()) {
                byte[] first = (KEYS + "/").getBytes(StandardCharsets.US_ASCII);
                // Only the rows of nodes begin with a slash.
                view.scan(Bucket.TENON_V2, first, new byte[] {'/' + 1}, (_, _) -> {
                    found[0] = true;
                    return false;
                });
            }
            store.forEachUnapplied(entry -> found[0] |= writesKey(entry));
            return found[0];
        }

        /** etcd has these keys in the message of a snapshot, and in the entries behind it. */
        private static boolean isInLog(MemberFolder folder) throws IOException {
            try (OfflineLog log = OfflineLog.open(folder.log())) {
                var snapshot = log.inspected().recovery().snapshot();
                boolean[] found = {isIn(snapshot)};
                log.forEachAfter(snapshot.index(), entry -> found[0] |= writesKey(entry));
                return found[0];
            }
        }

        /** Whether a request of the v2 API is about a client's key. */
        static boolean isKey(String path) {
            return path.startsWith(KEYS + "/");
        }

        /** Whether the message of a snapshot has such keys. */
        static boolean isIn(Snapshot snapshot) {
            return !snapshot.data().isEmpty() && isInSnapshot(JsonFields.parse(snapshot.data().toStringUtf8()));
        }

        private static boolean isInSnapshot(JsonFields message) {
            Optional<JsonFields> keys = message.object("Root").flatMap(root -> root.object("Children")).flatMap(children -> children.object(KEYS.substring(1)));
            return keys.flatMap(directory -> directory.object("Children")).filter(children -> !children.names().isEmpty()).isPresent();
        }

        static boolean writesKey(Entry entry) {
            return entry.type() == EntryType.NORMAL && !entry.data().isEmpty() && isKey(RequestCodec.parse(entry.data()).getV2().getPath());
        }
    }
}
