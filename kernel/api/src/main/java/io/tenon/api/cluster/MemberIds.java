package io.tenon.api.cluster;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collection;
import java.util.List;

/**
 * Ids of members and clusters: the first eight bytes of a SHA-1, so that members with the same flags, members of etcd among them, agree
 * without communicating. Ids are unsigned; text is lowercase hex without padding.
 */
public final class MemberIds {

    private MemberIds() {
    }

    /** The id of a member that a new cluster starts with; the order of its URLs does not matter. */
    public static long ofBootstrap(Collection<String> peerUrls, String clusterToken) {
        return ofUrls(peerUrls, clusterToken);
    }

    /** The id of a member that is added to a running cluster: the time takes the place of the token. */
    public static long ofAdded(Collection<String> peerUrls, long unixSeconds) {
        return ofUrls(peerUrls, Long.toString(unixSeconds));
    }

    /** The id of the cluster that these members start together. */
    public static long ofCluster(Collection<Long> memberIds) {
        List<Long> sorted = memberIds.stream().sorted(Long::compareUnsigned).toList();
        ByteBuffer text = ByteBuffer.allocate(Long.BYTES * sorted.size());
        sorted.forEach(text::putLong);
        return firstEightBytes(text.array());
    }

    /** An id as etcd writes it into paths, headers and rows. */
    public static String hex(long id) {
        return Long.toHexString(id);
    }

    /** @throws NumberFormatException the text is no id */
    public static long parseHex(String text) {
        return Long.parseUnsignedLong(text, 16);
    }

    private static long ofUrls(Collection<String> peerUrls, String suffix) {
        return firstEightBytes((String.join("", peerUrls.stream().sorted().toList()) + suffix).getBytes(StandardCharsets.UTF_8));
    }

    private static long firstEightBytes(byte[] text) {
        try {
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-1").digest(text)).getLong();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-1", e);
        }
    }
}
