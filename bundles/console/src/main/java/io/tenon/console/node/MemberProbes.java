package io.tenon.console.node;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.RefusedException;
import io.tenon.api.ReplyFuture;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.config.UrlAddress;
import io.tenon.http.HttpResponses;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.wire.etcdserverpb.Member;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.eclipse.jetty.http.HttpStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks other members how they are, in ways that members of Go etcd answer, too. The peer port tells that a member is up, and its version. Its indexes and
 * size are on its client port alone, which may refuse a peer. Used by one thread at a time.
 */
final class MemberProbes {
    private static final Logger LOG = LoggerFactory.getLogger(MemberProbes.class);
    private static final Duration LIMIT = Duration.ofSeconds(1);
    /** A client port logs each connection that it refuses. */
    private static final Duration PAUSE_AFTER_REFUSAL = Duration.ofSeconds(30);
    private static final PeerRequest STATUS = PeerRequest.post("/v3/maintenance/status", HttpResponses.JSON, ByteString.copyFromUtf8("{}"));

    private final PeerCalls calls;
    /** By member, the time before which its client port is not asked. */
    private final Map<Long, Long> pausedUntilNanos = new HashMap<>();
    /** By member, the number of probes in a row in which only its peer port has answered. */
    private final Map<Long, Integer> refusals = new HashMap<>();

    /** @param failure why its peer port has not answered; empty if it has */
    record Probe(Optional<String> failure, String version, Optional<Figures> figures) {
    }

    record Figures(long appliedIndex, long sizeBytes, long inUseBytes) {
    }

    MemberProbes(PeerCalls calls) {
        this.calls = calls;
    }

    /** Asks all at once, and blocks for about {@link #LIMIT} at most. */
    Map<Long, Probe> probe(List<Member> members) throws InterruptedException {
        List<Long> ids = members.stream().map(Member::getID).toList();
        refusals.keySet().retainAll(ids);
        pausedUntilNanos.entrySet().removeIf(pause -> System.nanoTime() - pause.getValue() > 0);
        List<List<ReplyFuture<PeerAnswer>>> versions = new ArrayList<>();
        List<List<ReplyFuture<PeerAnswer>>> statuses = new ArrayList<>();
        for (Member member : members) {
            versions.add(ask(member.getPeerURLsList(), PeerRequest.get("/version")));
            statuses.add(ask(pausedUntilNanos.containsKey(member.getID()) ? List.of() : member.getClientURLsList(), STATUS));
        }
        Map<Long, Probe> probes = new HashMap<>();
        for (int at = 0; at < members.size(); at++) {
            long id = ids.get(at);
            Probe probe = read(id, versions.get(at), statuses.get(at));
            probes.put(id, probe);
            if (probe.failure.isPresent() || probe.figures.isPresent()) {
                refusals.remove(id);
            } else if (!statuses.get(at).isEmpty() && refusals.merge(id, 1, Integer::sum) > 2) {
                // Not at once: a member that starts opens its client port a moment after the other one.
                pausedUntilNanos.put(id, System.nanoTime() + PAUSE_AFTER_REFUSAL.toNanos());
            }
        }
        return probes;
    }

    private List<ReplyFuture<PeerAnswer>> ask(List<String> urls, PeerRequest request) {
        return urls.stream().map(url -> ReplyFuture.<PeerAnswer>begin(reply -> {
            try {
                calls.call(URI.create(UrlAddress.withBareIpv4(url)), request, LIMIT, reply);
            } catch (IllegalArgumentException malformed) {
                // etcd does not check the URLs of an update.
                reply.refuse(Refusal.unknown(malformed.getMessage()));
            }
        })).toList();
    }

    private static Probe read(long id, List<ReplyFuture<PeerAnswer>> versions, List<ReplyFuture<PeerAnswer>> statuses) throws InterruptedException {
        String failure = "it has no peer URL";
        for (ReplyFuture<PeerAnswer> version : versions) {
            try {
                return new Probe(Optional.empty(), text(object(version.await()), "etcdserver"), figures(id, statuses));
            } catch (RefusedException silent) {
                failure = silent.getMessage();
            }
        }
        return new Probe(Optional.of(failure), "", Optional.empty());
    }

    private static Optional<Figures> figures(long id, List<ReplyFuture<PeerAnswer>> statuses) throws InterruptedException {
        for (ReplyFuture<PeerAnswer> asked : statuses) {
            try {
                JsonObject status = object(asked.await());
                // A member that advertises localhost is not the one that answers there.
                if (status.get("header") instanceof JsonObject header && number(header, "member_id") == id) {
                    return Optional.of(new Figures(number(status, "raftAppliedIndex"), number(status, "dbSize"), number(status, "dbSizeInUse")));
                }
            } catch (RefusedException | NumberFormatException unusable) {
                LOG.debug("a member does not tell its status member={} reason=\"{}\"", MemberIds.hex(id), unusable.getMessage());
            }
        }
        return Optional.empty();
    }

    /** Empty unless the answer is a JSON object. */
    private static JsonObject object(PeerAnswer answer) {
        try {
            return answer.status() == HttpStatus.OK_200 && JsonParser.parseString(answer.body().toStringUtf8()) instanceof JsonObject object ? object
                    : new JsonObject();
        } catch (JsonParseException malformed) {
            return new JsonObject();
        }
    }

    private static String text(JsonObject object, String name) {
        return Optional.ofNullable(object.get(name)).filter(JsonElement::isJsonPrimitive).map(JsonElement::getAsString).orElse("");
    }

    private static long number(JsonObject object, String name) {
        String text = text(object, name);
        return text.isEmpty() ? 0 : Long.parseUnsignedLong(text);
    }
}
