package io.tenon.shell.command;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.ReplyFuture;
import io.tenon.api.Slot;
import io.tenon.api.StatusCode;
import io.tenon.api.auth.NodeOwner;
import io.tenon.api.contract.Contracts;
import io.tenon.api.encryption.EncryptionStatus;
import io.tenon.api.history.KeyRecovery;
import io.tenon.api.kv.KeyHistory;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.kv.RangeResult;
import io.tenon.api.maintenance.StoreCheck;
import io.tenon.api.maintenance.StoreCheck.Phase;
import io.tenon.api.maintenance.StoreChecks;
import io.tenon.api.status.NodeStatus;
import io.tenon.api.status.StatusBoard;
import io.tenon.api.status.StorageStatus;
import io.tenon.api.swap.EngineSwaps;
import io.tenon.api.swap.PreviousStore;
import io.tenon.api.swap.SwapCheck;
import io.tenon.api.swap.SwapPhase;
import io.tenon.api.swap.SwapPlan;
import io.tenon.api.swap.SwapProgress;
import io.tenon.api.swap.SwapRefusedException;
import io.tenon.shell.text.AmountFormat;
import io.tenon.shell.text.Cell;
import io.tenon.shell.text.Report;
import io.tenon.spi.state.RowComparison.Agreement;
import io.tenon.wire.etcdserverpb.RangeRequest;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code tenon:storage}: the storage engine, its swap and its verification. */
@Component(service = Command.class, immediate = true)
@Command.Name(function = "storage")
public final class StorageCommand extends Command {
    private static final Help HELP = new Help("the engine, its size and keys; swaps and verifies it", List.of(
            "storage                          the engine, its size, the number of keys, its encryption, the engines deployed, the last swap",
            "storage swap ENGINE [OPTION...]  swaps the engine while the node serves",
            "    --dry-run     only checks whether the swap could begin, and what it needs",
            "    --wait        shows progress and returns when it is over; Ctrl-C ends the waiting, not the swap",
            "    --rate SIZE   most rows copied in a second, in MiB or with a unit (default 32)",
            "    --hand-over   first transfers leadership to another member",
            "storage cancel                   cancels a swap; the old engine stays",
            "storage revert                   returns from an added engine to the previous store; the member restarts",
            "storage accept                   checks the added engine's rows, and removes the previous store",
            "storage verify [--rate SIZE]     reads every row while the node serves; checks checksums, digests and the index",
            "    --rate SIZE   most rows read in a second, in MiB or with a unit (default 64); Ctrl-C ends it"),
            "storage swap rocksdb --dry-run");
    private static final ByteString EVERYTHING = ByteString.copyFrom(new byte[1]);

    private final StatusBoard board;
    private final KeyValues keys;
    private final KeyHistory history;
    private final EngineSwaps swaps;
    private final KeyRecovery recovery;
    private final EncryptionStatus.Source encryption;
    private final SwapSubcommand swapSubcommand;
    private final VerifySubcommand verifySubcommand;

    @Activate
    public StorageCommand(BundleContext bundles, @Reference(target = Slot.TARGET) StatusBoard board, @Reference(target = Slot.TARGET) KeyValues keys,
                          @Reference(target = Slot.TARGET) KeyHistory history, @Reference(target = Slot.TARGET) EngineSwaps swaps,
                          @Reference(target = Slot.TARGET) StoreChecks checks, @Reference(target = Slot.TARGET) Contracts contracts,
                          @Reference(target = Slot.TARGET) EncryptionStatus.Source encryption) {
        super(HELP, "--dry-run", "--wait", "--rate SIZE", "--hand-over");
        this.board = board;
        this.keys = keys;
        this.history = history;
        this.swaps = swaps;
        this.encryption = encryption;
        recovery = contracts.slot(KeyRecovery.class);
        swapSubcommand = new SwapSubcommand(swaps);
        verifySubcommand = new VerifySubcommand(checks);
    }

    @Override
    public List<String> candidates(List<String> before) {
        if (before.isEmpty()) {
            return List.of("swap", "verify", "cancel", "revert", "accept", JSON);
        }
        return switch (before.getFirst()) {
            case "swap" -> before.size() == 1 ? swaps.engines() : super.candidates(before);
            case "verify" -> VerifySubcommand.OPTIONS;
            default -> List.of(JSON);
        };
    }

    @Override
    protected String run(CommandArguments arguments) throws SwapRefusedException, InterruptedException {
        String form = arguments.next().orElse("");
        return switch (form) {
            case "" -> arguments.end().answer(overview());
            case "swap" -> swapSubcommand.run(arguments);
            case "verify" -> verifySubcommand.run(arguments);
            case "cancel" -> answer(arguments.end(), swaps.cancel() ? "cancelled" : "there is no swap to cancel");
            case "revert" -> revert(arguments.end());
            case "accept" -> {
                arguments.end();
                swaps.previous().ifPresent(_ -> arguments.progress("checking all rows of the engine"));
                swaps.accept();
                yield answer(arguments, "the previous store is removed; the log shrinks at the next Raft snapshot");
            }
            default -> throw arguments.complaint("does not know " + form);
        };
    }

    private static String answer(CommandArguments arguments, String outcome) {
        return arguments.wantsJson() ? arguments.answer(new Report().fact("outcome", Cell.of(outcome))) : outcome;
    }

    private String revert(CommandArguments arguments) throws SwapRefusedException {
        Optional<String> engine = swaps.previous().map(PreviousStore::engine);
        if (engine.isPresent() && !swaps.engines().contains(engine.get())) {
            throw new SwapRefusedException("the engine " + engine.get() + " of the previous store does not run; start its bundle first");
        }
        engine.ifPresent(id -> arguments.progress("checking the previous store of " + id));
        swaps.revert();
        return answer(arguments, "the member restarts with its previous store, and applies the writes since the swap from its log");
    }

    private static Cell previous(PreviousStore store) {
        return Cell.of(store.engine()).reads(store.engine() + ", kept for " + Math.ceilDiv(store.timeLeft().toSeconds(), 3600) + " h or "
                + AmountFormat.bytes(store.logBytesLeft()) + " of log; 'storage revert' returns to it, and 'storage accept' removes it");
    }

    private Report overview() throws InterruptedException {
        Report report = new Report();
        StorageStatus storage = board.read().running().map(NodeStatus.Running::storage)
                .orElseThrow(() -> Refusal.of(StatusCode.UNAVAILABLE, "the node has not booted; tenon:diag tells what is missing").asException());
        report.fact("engine", Cell.of(storage.engine())).fact("size", "inUseBytes", StatusCommand.size(storage));
        if (storage.state() == StorageStatus.State.ATTACHED) {
            report.fact("keys", Cell.count(keys())).fact("revision", Cell.number(history.revision()));
            long compacted = history.compactRevision();
            report.fact("compacted", "compactRevision", compacted < 0 ? Cell.none().reads("never") : Cell.number(compacted));
        }
        recovery.bin().ifPresent(bin -> report.fact("recycle bin", "recycleBinBytes", Cell.bytes(bin.sizeBytes())
                .reads(AmountFormat.bytes(bin.sizeBytes()) + " of " + AmountFormat.bytes(bin.limitBytes()) + ", values of " + AmountFormat.count(bin.keys())
                        + " deleted keys")));
        EncryptionFacts.add(report, encryption.read());
        report.fact("deployed", Cell.list(swaps.engines()));
        swaps.progress().ifPresent(swap -> swap(report, swap));
        swaps.previous().ifPresent(store -> report.fact("previous", previous(store))
                .forPrograms("previousFolder", Cell.of(store.folder().toString()))
                .forPrograms("trialSecondsLeft", Cell.number(store.timeLeft().toSeconds()))
                .forPrograms("trialLogBytesLeft", Cell.number(store.logBytesLeft())));
        return report;
    }

    /** The number of keys that have a value now on this member. The index counts them. */
    private long keys() throws InterruptedException {
        RangeRequest all = RangeRequest.newBuilder().setKey(EVERYTHING).setRangeEnd(EVERYTHING).setCountOnly(true).setSerializable(true).build();
        RangeResult result = ReplyFuture.of(reply -> keys.range(all, NodeOwner.READER, reply));
        return result.count();
    }

    private static void swap(Report report, SwapProgress swap) {
        report.fact("swap", Cell.of(swap.phase().name()).reads(SwapSubcommand.line(swap)));
    }

    /** {@code tenon:storage swap}. */
    private static final class SwapSubcommand {
        private static final List<String> PREFIXES = List.of("io.tenon.storage.", "tenon-storage-", "storage-");
        private static final long POLL_MILLIS = 500;

        private final EngineSwaps swaps;

        SwapSubcommand(EngineSwaps swaps) {
            this.swaps = swaps;
        }

        String run(CommandArguments arguments) throws SwapRefusedException, InterruptedException {
            boolean dryRun = arguments.flag("--dry-run");
            boolean wait = arguments.flag("--wait");
            boolean handOver = arguments.flag("--hand-over");
            long bytesPerSecond = arguments.bytesPerSecond("takes", SwapPlan.DEFAULT_BYTES_PER_SECOND);
            String engine = arguments.next().map(SwapSubcommand::engine).orElseThrow(() -> arguments.complaint("swap to which engine?"));
            arguments.end();
            SwapPlan plan = new SwapPlan(engine, bytesPerSecond, handOver);
            if (dryRun) {
                return arguments.answer(check(swaps.check(plan)));
            }
            SwapProgress begun = swaps.begin(plan);
            if (wait) {
                return follow(arguments);
            }
            return arguments.wantsJson() ? arguments.answer(report(begun)) : line(begun) + "\ntenon:storage shows its progress";
        }

        /** The engine may be given by the name of its bundle, too. */
        private static String engine(String word) {
            return PREFIXES.stream().filter(word::startsWith).findFirst().map(prefix -> word.substring(prefix.length())).orElse(word);
        }

        private String follow(CommandArguments arguments) throws InterruptedException {
            String shown = "";
            while (true) {
                SwapProgress now = swaps.progress().orElseThrow(() -> new IllegalStateException("the node was stopped meanwhile"));
                String line = line(now);
                if (!now.phase().isUnderWay()) {
                    swaps.previous().filter(_ -> now.phase() == SwapPhase.SERVING && !arguments.wantsJson()).ifPresent(store ->
                            arguments.progress("the store of " + store.engine() + " is kept for 'storage revert'; 'storage' shows for how long"));
                    return outcome(now, arguments);
                }
                if (!line.equals(shown)) {
                    arguments.progress(line);
                    shown = line;
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        }

        private static String outcome(SwapProgress now, CommandArguments arguments) {
            return switch (now.phase()) {
                case CANCELLED, FAILED -> throw new IllegalStateException(line(now));
                case CHECKING, COPYING, VERIFYING, CATCHING_UP, SWITCHING, SERVING -> arguments.wantsJson() ? arguments.answer(report(now)) : line(now);
            };
        }

        /** One line, such as {@code mvstore -> rocksdb  copying     18 %     370,000 of 1,000,000 rows  31.8 MiB/s  about 36 s left}. */
        static String line(SwapProgress swap) {
            String what = String.format(Locale.ROOT, "%s -> %s  %-12s%3d %%  %,9d of %,d rows", swap.from(), swap.to(), phase(swap.phase()), swap.percent(),
                    swap.phase() == SwapPhase.VERIFYING ? swap.verified().rows() : swap.copied().rows(), swap.total().rows());
            return what + switch (swap.phase()) {
                case CHECKING, COPYING, VERIFYING -> "  " + rate(swap) + left(swap);
                case CATCHING_UP, SWITCHING -> "  " + AmountFormat.bytes(swap.spooled()) + " written meanwhile";
                case SERVING -> "  took " + AmountFormat.seconds(swap.elapsed());
                case CANCELLED, FAILED -> "  " + swap.text();
            };
        }

        private static String phase(SwapPhase phase) {
            return phase.name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }

        private static String rate(SwapProgress swap) {
            long bytes = swap.copied().bytes() + swap.verified().bytes();
            return AmountFormat.bytes((long) (bytes / Math.max(0.001, swap.elapsed().toNanos() / 1e9))) + "/s";
        }

        /** The time left for copying and verifying, at the rate until now. */
        private static String left(SwapProgress swap) {
            return swap.left().map(left -> "  about " + AmountFormat.seconds(left) + " left").orElse("");
        }

        static Report check(SwapCheck check) {
            Report report = new Report().fact("from", Cell.of(check.from())).fact("to", Cell.of(check.to())).fact("rows", Cell.count(check.rows()))
                    .fact("disk", "neededBytes", Cell.bytes(check.neededBytes())
                            .reads("needs up to " + AmountFormat.bytes(check.neededBytes()) + ", has " + AmountFormat.bytes(check.freeBytes())));
            if (check.neededHeapBytes() > 0) {
                report.fact("heap", "neededHeapBytes", Cell.bytes(check.neededHeapBytes())
                        .reads("needs about " + AmountFormat.bytes(check.neededHeapBytes()) + ", has " + AmountFormat.bytes(check.freeHeapBytes())));
            }
            return report.fact("shortest", "shortestSeconds", Cell.seconds(check.shortest().toSeconds())
                    .reads(AmountFormat.seconds(check.shortest()) + " at this rate"));
        }

        /** For programs. */
        static Report report(SwapProgress swap) {
            return new Report().fact("from", Cell.of(swap.from())).fact("to", Cell.of(swap.to())).fact("phase", Cell.of(swap.phase().name()))
                    .fact("percent", Cell.number(swap.percent())).fact("rows", Cell.count(swap.copied().rows()))
                    .fact("elapsed", "elapsedMillis", Cell.number(swap.elapsed().toMillis())).fact("text", Cell.of(swap.text()));
        }
    }

    /** {@code tenon:storage verify}. The check runs only while the command waits for it: Ctrl-C ends both. */
    private static final class VerifySubcommand {
        static final List<String> OPTIONS = List.of("--rate", Command.JSON);
        private static final long POLL_MILLIS = 250;

        private final StoreChecks checks;

        VerifySubcommand(StoreChecks checks) {
            this.checks = checks;
        }

        String run(CommandArguments arguments) throws InterruptedException {
            long bytesPerSecond = arguments.bytesPerSecond("gives", StoreChecks.DEFAULT_BYTES_PER_SECOND);
            arguments.end();
            checks.begin(bytesPerSecond);
            try {
                return follow(arguments);
            } catch (InterruptedException interrupted) {
                checks.cancel();
                throw interrupted;
            }
        }

        private String follow(CommandArguments arguments) throws InterruptedException {
            int shown = -1;
            while (true) {
                StoreCheck now = checks.progress().orElseThrow();
                if (now.phase() != Phase.READING) {
                    return outcome(now, arguments);
                }
                if (now.total() > 0 && now.percent() != shown) {
                    shown = now.percent();
                    arguments.progress(String.format(Locale.ROOT, "%3d %%  %s of %s rows  %s", shown, AmountFormat.count(now.rows()),
                            AmountFormat.count(now.total()), AmountFormat.bytes(now.bytes())));
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        }

        private static String outcome(StoreCheck check, CommandArguments arguments) {
            String text = arguments.answer(report(check));
            if (check.phase() == Phase.SOUND) {
                return text;
            }
            throw new IllegalStateException(arguments.wantsJson() ? text : switch (check.phase()) {
                case DAMAGED -> "DAMAGED after " + AmountFormat.count(check.rows()) + " rows: " + check.text();
                case CANCELLED, FAILED, READING, SOUND -> "not verified: " + check.text();
            });
        }

        /** Lists exactly what was checked. */
        static Report report(StoreCheck check) {
            Report report = new Report().fact("outcome", Cell.of(check.phase()))
                    .fact("engine", Cell.of(check.engine())).fact("as of index", "appliedIndex", Cell.number(check.at().index()))
                    .fact("rows", Cell.count(check.rows()).reads(AmountFormat.count(check.rows()) + " read, each with its checksum"))
                    .fact("bytes", Cell.bytes(check.bytes()).reads(AmountFormat.bytes(check.bytes()) + " of keys and values"));
            if (check.phase() == Phase.SOUND) {
                report.fact("buckets", Cell.of("each has the number of rows and the digest that were recorded with it"));
            } else {
                report.fact("text", Cell.of(check.text()));
            }
            check.index().ifPresent(index -> index(report, index));
            return report.fact("took", "tookMillis", Cell.number(check.elapsed().toMillis()).reads(AmountFormat.seconds(check.elapsed())));
        }

        private static void index(Report report, Agreement index) {
            report.fact("index", "indexKeys", Cell.count(index.keys()).reads(AmountFormat.count(index.keys()) + " keys, "
                    + AmountFormat.count(index.revisions()) + " revisions; each has its row, and each row is in it"));
        }
    }
}
