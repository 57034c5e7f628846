package io.tenon.spi.transport;

import com.google.protobuf.Message;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.Request;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The server of another member, and the log entries that it can apply (ADR 53). A server of etcd ends at an entry that its version does not know, and again
 * at each start. Tenon applies the entries of all versions, whichever it reports.
 *
 * @param major of the etcd version that the member reports
 * @param minor of that version
 */
public record PeerVersion(Program program, int major, int minor) {
    private static final Pattern VERSION = Pattern.compile("(\\d{1,9})\\.(\\d{1,9})\\..*");
    private static final Pattern CLUSTER_PATH = Pattern.compile("/0/version|/0/members/[0-9a-f]{1,16}/attributes");

    /** The implementation that a member runs. */
    public enum Program { ETCD, TENON }

    /** @param text such as {@code 3.6.14}; any other text gives an empty result */
    public static Optional<PeerVersion> read(Program program, String text) {
        Matcher parts = VERSION.matcher(text);
        return parts.matches() ? Optional.of(new PeerVersion(program, Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(2)))) : Optional.empty();
    }

    /** True for Tenon and for etcd 3.5, the only version of etcd that knows both the older and the newer entries. */
    public boolean appliesAllEntries() {
        return program == Program.TENON || (major == 3 && minor == 5);
    }

    /** False for etcd 3.6 and later, which also refuses a snapshot that has keys of the v2 API. */
    public boolean hasV2Store() {
        return program == Program.TENON || isBefore(6);
    }

    /** Whether the member applies this request with the same effect as the others. A raw v2 request is in the field {@code v2}. */
    public boolean canApply(InternalRaftRequest request) {
        if (appliesAllEntries()) {
            return true;
        }
        if (isBefore(5)) {
            return !isNewIn35(request);
        }
        return isBefore(7) ? !request.hasV2() || isConvertedBy36(request.getV2()) : !request.hasV2() && isUtf8(request);
    }

    /** Whether all strings outside of lists, where clients choose none, are valid UTF-8. From 3.7 on, etcd cannot parse an entry with another one. */
    public static boolean isUtf8(Message message) {
        // Java decodes other bytes to replacement characters, so a field that is set to its own text changes.
        return message.getAllFields().entrySet().stream().allMatch(field -> switch (field.getValue()) {
            case String text -> message.toBuilder().setField(field.getKey(), text).build().toByteString().equals(message.toByteString());
            case Message inner -> isUtf8(inner);
            default -> true;
        });
    }

    private boolean isBefore(int minorOf3) {
        return major < 3 || (major == 3 && minor < minorOf3);
    }

    /** etcd 3.4 ignores the field of a hashed password, and so would give the user an empty one. */
    private static boolean isNewIn35(InternalRaftRequest request) {
        return request.hasClusterMemberAttrSet() || request.hasClusterVersionSet() || request.hasDowngradeInfoSet() || request.hasAuthStatus()
                || !request.getAuthUserAdd().getHashedPassword().isEmpty() || !request.getAuthUserChangePassword().getHashedPassword().isEmpty();
    }

    private static boolean isConvertedBy36(Request request) {
        return request.getMethod().equals("PUT") && CLUSTER_PATH.matcher(request.getPath()).matches();
    }

    /** For messages, such as {@code etcd 3.7}. */
    @Override
    public String toString() {
        return (program == Program.ETCD ? "etcd " : "Tenon as ") + major + "." + minor;
    }
}
