package io.tenon.api.cluster;

import io.tenon.api.text.JsonStrings;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/**
 * A member as JSON, byte for byte as etcd writes it: in the context of configuration changes, in rows, in snapshots and between peers. Fields
 * without a value are left out, but for {@code peerURLs}, which is then null, as Go writes it.
 */
public final class MemberJson {

    private MemberJson() {
    }

    /**
     * A member as the context of a configuration change carries it.
     *
     * @param promotion true when the change only makes the learner {@code member.id()} a voter and says nothing else of it
     */
    public record Context(ClusterMember member, boolean promotion) {
    }

    /** The whole member: its row, and the context of a change that adds or updates it. */
    public static String write(ClusterMember member) {
        StringJoiner fields = object().add("\"id\":" + Long.toUnsignedString(member.id()));
        return fields.merge(raftAttributes(member)).merge(attributes(member.name(), member.clientUrls())).toString();
    }

    /** The context of a change that makes a learner a voter. */
    public static String writePromotion(long memberId) {
        return "{\"id\":" + Long.toUnsignedString(memberId) + ",\"peerURLs\":null,\"isPromote\":true}";
    }

    /** The attributes that a member publishes, as in {@code /0/members/<id>/attributes}. */
    public static String writeAttributes(String name, List<String> clientUrls) {
        return attributes(name, clientUrls).toString();
    }

    /** The attributes by which other members reach a member, as in {@code /0/members/<id>/raftAttributes}. */
    public static String writeRaftAttributes(ClusterMember member) {
        return raftAttributes(member).toString();
    }

    /**
     * Reads what {@link #write} or {@link #writePromotion} wrote, here or in another etcd.
     *
     * @throws IllegalArgumentException the text is no member
     */
    public static Context read(String text) {
        JsonFields fields = JsonFields.parse(text);
        ClusterMember member = new ClusterMember(fields.unsigned("id"), fields.texts("peerURLs"), fields.flag("isLearner"),
                fields.text("name"), fields.texts("clientURLs"));
        return new Context(member, fields.flag("isPromote"));
    }

    /** Appends a text as Go's JSON encoder does, which also escapes HTML characters. */
    public static StringBuilder appendText(StringBuilder out, String value) {
        return JsonStrings.GO.append(out, value);
    }

    private static StringJoiner object() {
        return new StringJoiner(",", "{", "}");
    }

    private static StringJoiner raftAttributes(ClusterMember member) {
        StringJoiner fields = object().add("\"peerURLs\":" + (member.peerUrls().isEmpty() ? "null" : array(member.peerUrls())));
        return member.learner() ? fields.add("\"isLearner\":true") : fields;
    }

    private static StringJoiner attributes(String name, List<String> clientUrls) {
        StringJoiner fields = name.isEmpty() ? object() : object().add("\"name\":" + JsonStrings.GO.quote(name));
        return clientUrls.isEmpty() ? fields : fields.add("\"clientURLs\":" + array(clientUrls));
    }

    private static String array(List<String> values) {
        return values.stream().map(JsonStrings.GO::quote).collect(Collectors.joining(",", "[", "]"));
    }
}
