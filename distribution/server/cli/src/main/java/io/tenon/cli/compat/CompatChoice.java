package io.tenon.cli.compat;

import io.tenon.api.config.Compat;
import io.tenon.api.config.DataVersions;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** Chooses the etcd version that the node follows: by the flag, else by the data and the cluster. */
public final class CompatChoice {
    /** Set in the environment of a process that restarts because its cluster, or all of its peers, have this version. */
    public static final String CLUSTER_VERSION = "TENON_CLUSTER_VERSION";
    /**
     * Set by a container image whose tag is a version of etcd. Unlike {@code ETCD_TENON_COMPAT} it gives way to the flag, and holds beside a configuration
     * file.
     */
    public static final String IMAGE_VERSION = "TENON_ETCD_VERSION";

    private CompatChoice() {
    }

    /**
     * @param asked    by the flag
     * @param fallback used if neither flag nor data name a version
     * @throws CompatException the cluster's version is newer than the flag, or than all supported ones, or the cluster is being downgraded below these
     */
    public static Compat choose(Optional<Compat> asked, DataVersions data, Compat fallback) throws CompatException {
        if (asked.isEmpty()) {
            refuseUnsupportedTarget(data);
        }
        Optional<Compat> lowest = lowest(data);
        if (asked.isPresent()) {
            refuseOlder(asked.get(), lowest, data);
            return asked.get();
        }
        // A downgrade ends when its members are restarted: from now on they follow its target, whatever version they followed before.
        Optional<Compat> before = data.downgrade().isPresent() ? Optional.empty() : played(data);
        return Stream.concat(lowest.stream(), before.stream()).max(Comparator.naturalOrder()).orElse(fallback);
    }

    /**
     * As etcd 3.5 (seen with 3.5.16): during a downgrade to 3.4 a member of 3.5 continues to run, but does not start again. Later versions have no
     * such rule. The flag overrides it, because a cluster whose members have all stopped could not cancel the downgrade.
     */
    private static void refuseUnsupportedTarget(DataVersions data) throws CompatException {
        if (data.downgrade().filter(Compat::isOlderThanAll).isPresent()) {
            throw new CompatException("invalid downgrade; server version " + Compat.V3_5.minorVersion() + " is not allowed to join when downgrade to "
                    + data.downgrade().get() + " is enabled: cancel it by a member that still runs (etcdctl downgrade cancel), or start with --tenon-compat="
                    + Compat.V3_5.minorVersion());
        }
    }

    /** The oldest version that may be a member of the cluster; during a downgrade, its target. */
    private static Optional<Compat> lowest(DataVersions data) throws CompatException {
        Optional<String> version = data.downgrade().isPresent() ? data.downgrade() : data.cluster();
        if (version.isEmpty()) {
            return Optional.empty();
        }
        Compat newest = Compat.values()[Compat.values().length - 1];
        return Optional.of(Compat.ofCluster(version.get()).orElseThrow(() -> new CompatException("the cluster has version " + version.get()
                + ", and this Tenon supports etcd " + Compat.V3_5.minorVersion() + " to " + newest.minorVersion()
                + ": start a newer Tenon, or " + downgradeAdvice(newest))));
    }

    private static void refuseOlder(Compat asked, Optional<Compat> lowest, DataVersions data) throws CompatException {
        if (lowest.isPresent() && !asked.atLeast(lowest.get())) {
            throw new CompatException("--tenon-compat=" + asked.minorVersion() + " is older than the cluster, which has version "
                    + data.cluster().or(data::downgrade).orElseThrow() + ": leave the flag out or take a newer image, or "
                    + downgradeAdvice(Compat.values()[lowest.get().ordinal() - 1])
                    + ". If all members are stopped, as after a restore, run for each: tenon util convert DATA-DIR --to " + asked.minorVersion());
        }
    }

    private static String downgradeAdvice(Compat target) {
        return "downgrade the cluster first (etcdctl downgrade enable " + target.minorVersion() + "). A downgrade waits for every member, also for a learner "
                + "that has never run: if this member stays down, remove it before (etcdctl member remove), and add it again afterwards";
    }

    /** A newer Tenon may have followed a version that this one does not know. */
    private static Optional<Compat> played(DataVersions data) {
        return data.played().flatMap(Compat::ofMinor);
    }

    /** No supported etcd version fits; the message names the versions and says what the operator can do. */
    public static final class CompatException extends Exception {
        private static final long serialVersionUID = 1L;

        CompatException(String message) {
            super(message);
        }
    }
}
