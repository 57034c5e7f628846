package io.tenon.cluster;

import io.tenon.api.config.Compat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A version of etcd as three numbers; a cluster's version has patch 0. */
record ClusterVersion(int major, int minor, int patch) implements Comparable<ClusterVersion> {

    private static final Pattern FORM = Pattern.compile("(\\d{1,9})\\.(\\d{1,9})\\.(\\d{1,9})([-+].*)?");
    private static final List<Compat> RELEASES = List.of(Compat.values());
    private static final List<ClusterVersion> RELEASE_VERSIONS = RELEASES.stream().map(release -> of(release.clusterVersion())).toList();

    /**
     * A server's own version may name a pre-release, which makes no difference here.
     *
     * @throws IllegalArgumentException the text is no version
     */
    static ClusterVersion of(String text) {
        return read(text).orElseThrow(() -> new IllegalArgumentException("version " + text));
    }

    /** As {@link #of}; empty when the text is no version. */
    static Optional<ClusterVersion> read(String text) {
        Matcher parts = FORM.matcher(text);
        return parts.matches() ? Optional.of(new ClusterVersion(Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(2)),
                Integer.parseInt(parts.group(3)))) : Optional.empty();
    }

    /** The release by whose rules a cluster of this version applies its log, as {@link Compat#ofCluster}. Each proposal asks, so this parses no text. */
    Compat release() {
        for (int index = 0; index < RELEASES.size(); index++) {
            if (!RELEASE_VERSIONS.get(index).isOlderThan(this)) {
                return RELEASES.get(index);
            }
        }
        return RELEASES.getLast();
    }

    /** The version of a cluster whose oldest server has this one. */
    ClusterVersion ofCluster() {
        return new ClusterVersion(major, minor, 0);
    }

    /** The only version that a cluster of this one can be downgraded to. */
    ClusterVersion oneMinorLower() {
        return new ClusterVersion(major, minor - 1, 0);
    }

    /** True if this server is older than a cluster of that version. */
    boolean isOlderThan(ClusterVersion cluster) {
        return major != cluster.major ? major < cluster.major : minor < cluster.minor;
    }

    boolean isSameMinorAs(ClusterVersion other) {
        return major == other.major && minor == other.minor;
    }

    @Override
    public int compareTo(ClusterVersion other) {
        int difference = Integer.compare(major, other.major);
        difference = difference != 0 ? difference : Integer.compare(minor, other.minor);
        return difference != 0 ? difference : Integer.compare(patch, other.patch);
    }

    @Override
    public String toString() {
        return major + "." + minor + "." + patch;
    }
}
