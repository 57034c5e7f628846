package io.tenon.fairness.schedule;

import com.google.protobuf.ByteString;
import io.tenon.api.Reply;
import io.tenon.spi.transport.LocalMember;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerEndpoint;
import io.tenon.spi.transport.PeerRequest;
import java.net.URI;
import java.time.Duration;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The question whether a flood at one member meets lighter flows at another (docs/formats/contention.md). It asks peers, and answers them. Thread-safe. */
final class ContentionProtocol {
    private static final Logger LOG = LoggerFactory.getLogger(ContentionProtocol.class);
    private static final String PATH = "/tenon/contention";
    private static final Pattern QUERY = Pattern.compile(
            "cluster=(\\p{XDigit}{1,16})&lane=([a-z]+)&client=(\\p{XDigit}{1,16})&prefix=(\\p{XDigit}{1,16})&demand=(\\d{1,15})(?:&.*)?");
    private static final PeerAnswer CONTENDED = PeerAnswer.text(200, "contended");
    private static final PeerAnswer FREE = PeerAnswer.text(200, "free");
    private static final PeerAnswer MALFORMED = PeerAnswer.text(400, "the question is malformed");
    private static final PeerAnswer WRONG_METHOD = PeerAnswer.text(405, "Method Not Allowed");
    private static final PeerAnswer OTHER_CLUSTER = PeerAnswer.text(412, "cluster ID mismatch");
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);

    private final LocalMember self;
    private final PeerCalls calls;
    private final Supplier<List<PeerAddress>> members;
    /** Further questions to a peer that hangs would each take a connection. */
    private final Set<OpenQuestion> open = ConcurrentHashMap.newKeySet();
    /** By peer. This URL is tried first, because an answer that comes after the timeouts of others is too late to extend the contention. */
    private final Map<Long, URI> lastAnswered = new ConcurrentHashMap<>();

    private record OpenQuestion(long peer, Lane lane) {
    }

    ContentionProtocol(LocalMember self, PeerCalls calls, Supplier<List<PeerAddress>> members) {
        this.self = self;
        this.calls = calls;
        this.members = members;
    }

    /** Runs the action once for each peer that reports contention. A member of etcd answers 404, which reports none. */
    void ask(Flood flood, Runnable onContended) {
        String query = "cluster=" + Long.toHexString(self.clusterId()) + "&lane=" + flood.lane().label() + "&client=" + Long.toHexString(flood.client())
                + "&prefix=" + Long.toHexString(flood.prefix()) + "&demand=" + flood.demand();
        PeerRequest question = new PeerRequest("GET", PATH, query, Map.of(), ByteString.EMPTY);
        for (PeerAddress peer : members.get()) {
            OpenQuestion asked = new OpenQuestion(peer.id(), flood.lane());
            if (peer.id() != self.memberId() && open.add(asked)) {
                URI last = lastAnswered.get(peer.id());
                call(asked, peer.urls().stream().sorted(Comparator.comparing(url -> !url.equals(last))).toList(), question, onContended);
            }
        }
    }

    /** Tries the URLs of a member one after the other. */
    private void call(OpenQuestion asked, List<URI> urls, PeerRequest question, Runnable onContended) {
        if (urls.isEmpty()) {
            open.remove(asked);
            return;
        }
        calls.call(urls.getFirst(), question, ANSWER_TIMEOUT, Reply.of(answer -> {
            lastAnswered.put(asked.peer, urls.getFirst());
            open.remove(asked);
            if (answer.status() == CONTENDED.status() && answer.body().equals(CONTENDED.body())) {
                onContended.run();
            }
        }, refusal -> {
            LOG.debug("a peer has not answered the question for contention cause=\"{}\"", refusal.text());
            call(asked, urls.subList(1, urls.size()), question, onContended);
        }));
    }

    /** @param contends decides for this member, and does not block */
    PeerEndpoint endpoint(Predicate<Flood> contends) {
        return new PeerEndpoint() {
            @Override
            public List<String> paths() {
                return List.of(PATH);
            }

            @Override
            public int mostBodyBytes() {
                return 0;
            }

            @Override
            public void handle(PeerRequest request, Reply<PeerAnswer> reply) {
                reply.accept(request.method().equals("GET") ? answer(QUERY.matcher(request.query()), contends) : WRONG_METHOD);
            }
        };
    }

    private PeerAnswer answer(Matcher query, Predicate<Flood> contends) {
        if (!query.matches()) {
            return MALFORMED;
        }
        if (HexFormat.fromHexDigitsToLong(query.group(1)) != self.clusterId()) {
            return OTHER_CLUSTER;
        }
        long client = HexFormat.fromHexDigitsToLong(query.group(3));
        long prefix = HexFormat.fromHexDigitsToLong(query.group(4));
        return Stream.of(Lane.values()).filter(lane -> lane.label().equals(query.group(2))).findFirst()
                .map(lane -> contends.test(new Flood(lane, client, prefix, Long.parseLong(query.group(5)))) ? CONTENDED : FREE).orElse(MALFORMED);
    }
}
