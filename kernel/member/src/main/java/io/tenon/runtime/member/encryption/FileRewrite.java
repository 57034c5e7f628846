package io.tenon.runtime.member.encryption;

import io.tenon.api.encryption.EncryptableFile;
import io.tenon.api.encryption.KeyRecord;
import io.tenon.api.history.ChangeAuthors;
import io.tenon.api.swap.SwapPhase;
import io.tenon.api.swap.SwapProgress;
import io.tenon.api.swap.SwapRefusedException;
import io.tenon.runtime.member.NodeParts;
import io.tenon.runtime.member.folder.DataDirectory;
import io.tenon.runtime.member.seat.DeployedProviders;
import io.tenon.runtime.member.storage.EngineGenerations;
import io.tenon.runtime.member.swap.EngineSwapService;
import io.tenon.spi.encryption.KeyFollower;
import io.tenon.spi.history.HistoryKeeper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * One pass that gives all files of a member the current key. The log comes last: its segments keep a program that knows no encryption out of the directory.
 * Each step may be repeated. Runs on a thread that may block.
 */
final class FileRewrite {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final String TRIAL = "waiting for 'storage accept' or 'storage revert', because an engine is on trial";

    private final NodeParts node;
    private final Host host;
    private final Consumer<String> progress;
    private final BooleanSupplier isOutdated;

    /** @param followerLag the time in which a follower that keeps up gets an entry */
    record Host(DataDirectory data, EngineSwapService swaps, DeployedProviders providers, Duration followerLag) {
    }

    /** @param isOutdated true once the key has changed again or the member stops. The pass then ends with a {@link CancellationException} */
    FileRewrite(NodeParts node, Host host, Consumer<String> progress, BooleanSupplier isOutdated) {
        this.node = node;
        this.host = host;
        this.progress = progress;
        this.isOutdated = isOutdated;
    }

    /** @throws IOException the message says what the operator can do */
    void run() throws IOException, InterruptedException {
        rewriteStore();
        while (node.generations().keys().hasFormerUse()) {
            pause("waiting for a snapshot or another temporary file to end");
        }
        rewriteFoldersOfBundles();
        rewriteLog();
    }

    private void pause(String activity) throws InterruptedException {
        progress.accept(activity);
        Thread.sleep(POLL_INTERVAL);
        if (isOutdated.getAsBoolean()) {
            throw new CancellationException();
        }
    }

    /** A generation that begins after the check gets the current key, because its folder is made before its key is chosen. */
    private void rewriteStore() throws IOException, InterruptedException {
        EngineGenerations generations = node.generations();
        while (true) {
            if (generations.previous().isPresent()) {
                pause(TRIAL);
            } else if (generations.directory().folders().size() > 1 || !node.storage().attached()) {
                pause("waiting for a swap, a snapshot from the leader, or the engine's bundle; other stores in " + host.data.engines() + " have to be removed");
            } else if (generations.hasCurrentKey()) {
                return;
            } else {
                swap();
            }
        }
    }

    private void swap() throws IOException, InterruptedException {
        SwapProgress now;
        try {
            Supplier<SwapProgress> swap = host.swaps.rewrite();
            for (now = swap.get(); now.phase().isUnderWay() && !isOutdated.getAsBoolean(); now = swap.get()) {
                progress.accept("rewriting the store, " + now.percent() + " %");
                Thread.sleep(POLL_INTERVAL);
            }
        } catch (SwapRefusedException refused) {
            throw new IOException("the store cannot be rewritten: " + refused.getMessage(), refused);
        }
        if (now.phase().isUnderWay()) {
            host.swaps.endRewrite("the key has changed again");
        } else if (now.phase() == SwapPhase.FAILED) {
            throw new IOException("the store cannot be rewritten: " + now.text());
        }
        pause("rewriting the store");
    }

    private void rewriteFoldersOfBundles() throws IOException, InterruptedException {
        Path history = host.data.root().resolve(HistoryKeeper.FOLDER);
        while (Files.exists(history) && followers().noneMatch(follower -> history.endsWith(follower.folder()))) {
            pause("waiting for the bundle that writes " + history + "; start it, or remove that folder");
        }
        for (KeyFollower follower : followers().toList()) {
            progress.accept("rewriting the folder " + follower.folder());
            follower.rewrite();
        }
    }

    private Stream<KeyFollower> followers() {
        return host.providers.all(KeyFollower.class).stream();
    }

    private void rewriteLog() throws IOException, InterruptedException {
        progress.accept("rewriting the log");
        long index = node.log().beginSegment();
        long cutNanos = node.host().nowNanos() + host.followerLag.toNanos();
        node.snapshots().want(index);
        while (node.snapshots().newestIndex() < index) {
            pause(node.generations().previous().isPresent() ? TRIAL : "rewriting the log, which waits for a snapshot at entry " + index);
            if (node.log().lastIndex() < index) {
                // A new leader has dropped that entry.
                index = node.log().beginSegment();
                node.snapshots().want(index);
            }
        }
        var oldestNeeded = new AtomicLong();
        while (node.host().nowNanos() - cutNanos < 0 || oldestNeeded.get() <= index) {
            node.applyLoop().mustRun(() -> oldestNeeded.set(node.snapshots().sender().oldestNeeded(node.host().nowNanos())));
            pause("rewriting the log, whose older entries other members may still need");
        }
        long cut = index;
        node.log().removeBefore(cut);
        node.consensus().get().ifPresent(consensus -> consensus.compact(cut));
    }

    /** The copies of earlier data that no pass rewrites or removes, unless they have this key. A plain directory promises nothing about its copies. */
    static List<Path> copies(DataDirectory data, KeyRecord.RecordedKey current) throws IOException {
        if (!current.isKey()) {
            return List.of();
        }
        List<Path> found = new ArrayList<>();
        Map<Path, String> patterns = Map.of(data.root(), "member.*", data.engines().getParent(), "tenon.*", data.engines(), HistoryKeeper.DISPLACED_PREFIX + "*",
                data.snap(), "*.imported");
        for (Path folder : patterns.keySet().stream().filter(Files::isDirectory).toList()) {
            try (var entries = Files.newDirectoryStream(folder, patterns.get(folder))) {
                for (Path entry : entries) {
                    if (folder.equals(data.snap()) || Files.isDirectory(entry)
                            && !KeyRecord.read(entry.resolve("tenon")).all().allMatch(key -> key.id().equals(current.id()))) {
                        found.add(entry);
                    }
                }
            }
        }
        // An encrypted member writes its audit log elsewhere. The earlier records may be evidence, and their bundle may be off.
        Path audit = data.root().resolve(ChangeAuthors.FOLDER);
        if (Files.isDirectory(audit, LinkOption.NOFOLLOW_LINKS)) {
            found.add(audit);
        }
        // Scheduled snapshots are encrypted by their bundle, but only while it runs and has a key. etcd may have left received databases.
        for (Path folder : Stream.of(data.root().resolve("snapshots"), data.snap()).filter(Files::isDirectory).toList()) {
            try (var entries = Files.newDirectoryStream(folder, "{*.db,*.db.part,db.tmp.*}")) {
                for (Path file : entries) {
                    if (Files.isRegularFile(file) && EncryptableFile.hasPlainContent(file)) {
                        found.add(file);
                    }
                }
            }
        }
        return found.stream().sorted().toList();
    }
}
