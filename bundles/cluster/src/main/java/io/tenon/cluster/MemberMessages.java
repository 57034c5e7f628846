package io.tenon.cluster;

import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.JsonFields;
import io.tenon.api.cluster.MemberJson;
import io.tenon.wire.etcdserverpb.Member;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Converts members to and from etcd's messages, and the JSON that members send to one another. */
final class MemberMessages {

    private MemberMessages() {
    }

    static Member of(ClusterMember member) {
        return Member.newBuilder().setID(member.id()).setName(member.name()).addAllPeerURLs(member.peerUrls())
                .addAllClientURLs(member.clientUrls()).setIsLearner(member.learner()).build();
    }

    static List<Member> of(List<ClusterMember> members) {
        return members.stream().map(MemberMessages::of).toList();
    }

    static ClusterMember toMember(Member member) {
        return new ClusterMember(member.getID(), member.getPeerURLsList(), member.getIsLearner(), member.getName(), member.getClientURLsList());
    }

    /** The list of members, as members send it to one another: an array that ends with a line feed. */
    static String json(List<ClusterMember> members) {
        return members.stream().map(MemberJson::write).collect(Collectors.joining(",", "[", "]\n"));
    }

    /** @throws IllegalArgumentException the text is no list of members */
    static List<ClusterMember> ofJson(String text) {
        return JsonFields.parse("{\"members\":" + text + "}").objects("members").stream().map(fields -> new ClusterMember(fields.unsigned("id"),
                fields.texts("peerURLs"), fields.flag("isLearner"), fields.text("name"), fields.texts("clientURLs"))).toList();
    }

    /** A reply that converts the answer and passes it on. A node that has just stopped has no header for it, and so refuses. */
    static <T, A> Reply<T> mapped(Reply<A> reply, Function<T, A> made) {
        return reply.step(answer -> {
            A message;
            try {
                message = made.apply(answer);
            } catch (RefusedException stopped) {
                reply.refuse(stopped.refusal());
                return;
            }
            reply.accept(message);
        });
    }
}
