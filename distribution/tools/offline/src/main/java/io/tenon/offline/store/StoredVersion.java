package io.tenon.offline.store;

import io.tenon.api.config.Compat;
import io.tenon.spi.command.CommandException;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Collectors;

/** The versions in a store: that of the cluster, and from 3.6 on the storage version. */
public final class StoredVersion {
    private static final byte[] STORAGE = ascii("storageVersion");
    private static final byte[] CLUSTER = ascii("clusterVersion");
    private static final byte[] DOWNGRADE = ascii("downgrade");

    private StoredVersion() {
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /** @param word such as {@code 3.6} */
    public static Compat parse(String flag, String word) throws CommandException {
        return Compat.ofMinor(word).orElseThrow(() -> new CommandException(flag + " must be one of "
                + Arrays.stream(Compat.values()).map(Compat::minorVersion).collect(Collectors.joining(", ")) + " (set to " + word + ")"));
    }

    /** The version of etcdutl that this tool follows. A container image has the version of its tag. */
    public static Compat ofTool() {
        return Compat.ofCluster(System.getenv().getOrDefault("TENON_ETCD_VERSION", "")).orElse(Compat.V3_5);
    }

    /** etcd 3.5 writes none. */
    public static Compat ofStorage(EngineView view) throws CommandException {
        return read(view, Bucket.META, STORAGE).orElse(Compat.V3_5);
    }

    /** Empty before a cluster has decided on one. */
    public static Optional<Compat> ofCluster(EngineView view) throws CommandException {
        return read(view, Bucket.CLUSTER, CLUSTER);
    }

    /** As {@link #ofCluster}, and empty for a version that is newer than this Tenon. */
    public static Optional<Compat> ofClusterIfSupported(EngineView view) {
        return view.get(Bucket.CLUSTER, CLUSTER).map(value -> new String(value, StandardCharsets.UTF_8)).flatMap(Compat::ofCluster);
    }

    /** Leaves the cluster without a version, as a new one is until its leader has asked all members. */
    public static void removeCluster(RowChanges changes) {
        changes.delete(Bucket.CLUSTER, CLUSTER);
        changes.delete(Bucket.CLUSTER, DOWNGRADE);
    }

    private static Optional<Compat> read(EngineView view, Bucket bucket, byte[] key) throws CommandException {
        Optional<String> text = view.get(bucket, key).map(value -> new String(value, StandardCharsets.UTF_8));
        if (text.isEmpty()) {
            return Optional.empty();
        }
        Optional<Compat> version = Compat.ofCluster(text.get());
        if (version.isEmpty()) {
            throw new CommandException("the data has version " + text.get() + ", which is newer than this Tenon supports");
        }
        return version;
    }

    public static void putStorage(RowChanges changes, Compat version) {
        if (version.atLeast(Compat.V3_6)) {
            changes.put(Bucket.META, STORAGE, ascii(version.clusterVersion()));
        } else {
            changes.delete(Bucket.META, STORAGE);
        }
    }

    /** Sets versions on which an etcd starts: its own or the one before, because etcd upgrades one version at a time. */
    public static void fit(RowChanges changes, EngineView view, Compat target) throws CommandException {
        Compat oldest = Compat.values()[Math.max(0, target.ordinal() - 1)];
        Compat before = ofCluster(view).orElse(oldest);
        Compat now = before.atLeast(target) ? target : before.atLeast(oldest) ? before : oldest;
        changes.put(Bucket.CLUSTER, CLUSTER, ascii(now.clusterVersion()));
        if (now != before) {
            // Its target is a version that the data no longer has.
            changes.delete(Bucket.CLUSTER, DOWNGRADE);
        }
        putStorage(changes, now);
    }
}
