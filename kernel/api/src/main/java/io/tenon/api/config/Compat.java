package io.tenon.api.config;

import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The etcd version that this node follows: reported versions, error codes and defaults. */
public enum Compat {
    V3_5("3.5.33", "3.5.0"), V3_6("3.6.14", "3.6.0"), V3_7("3.7.1", "3.7.0"),
    /** Reports the development version that Tenon was compared with, so that no client expects what only the release has. */
    V3_8("3.8.0-alpha.0", "3.8.0");

    private static final Pattern VERSION = Pattern.compile("(\\d{1,9})\\.(\\d{1,9})(\\..*)?");

    private final String serverVersion;
    private final String clusterVersion;

    Compat(String serverVersion, String clusterVersion) {
        this.serverVersion = serverVersion;
        this.clusterVersion = clusterVersion;
    }

    /** As in {@code Status.version} and {@code /version}. */
    public String serverVersion() {
        return serverVersion;
    }

    /** The cluster version that a cluster of such members decides on. */
    public String clusterVersion() {
        return clusterVersion;
    }

    /**
     * The storage version in {@code Status}, {@code Snapshot} and {@code /version}. As in etcd it follows the cluster version, so it changes when an upgrade
     * or a downgrade of the cluster takes effect.
     *
     * @param currentClusterVersion empty until the cluster has decided on one
     * @return empty text up to 3.5, which reports none, and without a cluster version
     */
    public String storageVersion(Optional<String> currentClusterVersion) {
        return atLeast(V3_6) ? currentClusterVersion.orElse("") : "";
    }

    /** Major and minor, as {@code --tenon-compat} has them. */
    public String minorVersion() {
        return clusterVersion.substring(0, clusterVersion.lastIndexOf('.'));
    }

    public boolean atLeast(Compat other) {
        return compareTo(other) >= 0;
    }

    /**
     * The oldest version that may be a member of a cluster of this version; empty if the cluster is newer than all of these, or the text is
     * no version.
     *
     * @param clusterVersion such as {@code 3.6.0}
     */
    public static Optional<Compat> ofCluster(String clusterVersion) {
        long asked = minorOf(clusterVersion);
        return Arrays.stream(values()).filter(compat -> minorOf(compat.clusterVersion) >= asked).findFirst();
    }

    /** The version whose {@link #minorVersion} is exactly this text; empty if there is none. */
    public static Optional<Compat> ofMinor(String minorVersion) {
        return Arrays.stream(values()).filter(compat -> compat.minorVersion().equals(minorVersion)).findFirst();
    }

    /** True for the version of a cluster that is older than all of these. */
    public static boolean isOlderThanAll(String clusterVersion) {
        return minorOf(clusterVersion) < minorOf(values()[0].clusterVersion);
    }

    /** A number that orders versions; the patch release makes no difference to a cluster. */
    private static long minorOf(String version) {
        Matcher parts = VERSION.matcher(version);
        return parts.matches() ? Long.parseLong(parts.group(1)) << Integer.SIZE | Long.parseLong(parts.group(2)) : Long.MAX_VALUE;
    }
}
