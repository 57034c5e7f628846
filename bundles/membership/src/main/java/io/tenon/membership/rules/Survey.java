package io.tenon.membership.rules;

import com.google.protobuf.ByteString;
import io.tenon.api.Reply;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.MemberIds;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerRequest;
import java.net.URI;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The answers of one round, by normalized address.
 *
 * @param failures why each of the other addresses gave no answer
 */
record Survey(SortedMap<String, PeerState> answers, SortedMap<String, String> failures) {
    static final int OK = 200;
    static final Survey NONE = new Survey(new TreeMap<>(), new TreeMap<>());
    /** A cold process needs seconds for its first handshake on a busy machine. A stopped one refuses the connection at once. */
    static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
    private static final int NOT_FOUND = 404;
    private static final int UNAVAILABLE = 503;
    private static final String STATUS = "HTTP status ";
    private static final int MAX_ANSWER_BYTES = 256 << 10;

    /**
     * The asking process. Its role is a hint for the process that answers, and grants nothing.
     *
     * @param address the normalized one at which it can be asked in return; empty if it tells none
     */
    record Question(long id, Role role, Optional<String> address) {
        private static final String ADDRESS_HEADER = "X-Tenon-Peer-URL";
        private static final Pattern QUERY = Pattern.compile("id=([0-9a-f]{1,16})&role=(member|applicant|founder)");

        /** A founder is an applicant that is first in its own list. */
        enum Role { MEMBER, APPLICANT, FOUNDER }

        Question(long id, Role role) {
            this(id, role, Optional.empty());
        }

        static Question ofMember(long id, Surroundings.Settings flags) {
            return new Question(id, Role.MEMBER, ClusterView.addresses(flags.peerUrls().stream()).stream().findFirst());
        }

        /** A request without a query is a person's. */
        static Question of(PeerRequest request) {
            Matcher query = QUERY.matcher(request.query());
            return query.matches() ? new Question(MemberIds.parseHex(query.group(1)), Role.valueOf(query.group(2).toUpperCase(Locale.ROOT)),
                    PeersChoice.normalize(request.header(ADDRESS_HEADER))) : new Question(0, Role.MEMBER);
        }

        PeerRequest request() {
            return new PeerRequest("GET", PeerState.PATH, "id=" + MemberIds.hex(id) + "&role=" + role.name().toLowerCase(Locale.ROOT),
                    address.map(url -> Map.of(ADDRESS_HEADER, url)).orElse(Map.of()), ByteString.EMPTY);
        }
    }

    /** Asks all addresses at once. Called on the thread of the rules, where {@code done} gets the result after two {@link #CALL_TIMEOUT}s at the latest. */
    static void take(Surroundings process, Collection<String> addresses, Question question, Consumer<Survey> done) {
        new Round(process, addresses, CALL_TIMEOUT, done).begin(question);
    }

    /** The answers of one kind. */
    <T> SortedMap<String, T> all(Class<T> kind) {
        SortedMap<String, T> all = new TreeMap<>();
        answers.forEach((address, state) -> Optional.of(state).filter(kind::isInstance).map(kind::cast).ifPresent(found -> all.put(address, found)));
        return all;
    }

    boolean hasAsked(String address) {
        return answers.containsKey(address) || failures.containsKey(address);
    }

    /** This survey with the state of the asking member, which may have no address in it, or may not reach its own. */
    Survey with(PeerState.Running self) {
        if (running(self.clusterId()).stream().anyMatch(state -> state.peer().id() == self.peer().id())) {
            return this;
        }
        SortedMap<String, PeerState> all = new TreeMap<>(answers);
        all.put(self.peer().name(), self);
        return new Survey(all, failures);
    }

    /** True if a process runs at this address, but could not tell its state. */
    boolean isUnavailable(String address) {
        return (STATUS + UNAVAILABLE).equals(failures.get(address));
    }

    /** The answers of the members of a cluster that run this bundle. */
    List<PeerState.Running> running(long clusterId) {
        return all(PeerState.Running.class).values().stream().filter(state -> state.clusterId() == clusterId).toList();
    }

    /** The answer of a member: from any address if it tells its id, otherwise from one of its own URLs. */
    Optional<PeerState.InCluster> of(long clusterId, ClusterMember member) {
        Stream<PeerState.InCluster> managed = running(clusterId).stream().filter(state -> state.peer().id() == member.id()).map(state -> state);
        Stream<PeerState.InCluster> unmanaged = PeerList.keys(member.peerUrls()).stream().map(all(PeerState.Unmanaged.class)::get)
                .filter(state -> state != null && state.clusterId() == clusterId).map(state -> state);
        return Stream.concat(managed, unmanaged).findFirst();
    }

    /** The calls of one survey. Owned by the thread of the rules. */
    static final class Round {
        private final Surroundings process;
        private final Set<String> addresses;
        private final Duration callTimeout;
        private final Consumer<Survey> done;
        private final Survey result = new Survey(new TreeMap<>(), new TreeMap<>());

        Round(Surroundings process, Collection<String> addresses, Duration callTimeout, Consumer<Survey> done) {
            this.process = process;
            this.addresses = new TreeSet<>(addresses);
            this.callTimeout = callTimeout;
            this.done = done;
        }

        void begin(Question question) {
            addresses.forEach(address -> ask(address, question));
            endIfComplete();
        }

        private void ask(String address, Question question) {
            call(address, question.request(), answer -> {
                if (answer.status() == NOT_FOUND) {
                    call(address, PeerRequest.get("/members"), members -> read(address, members, PeerState::readMembers));
                } else {
                    read(address, answer, PeerState::read);
                }
            });
        }

        private void call(String address, PeerRequest request, Consumer<PeerAnswer> onAnswer) {
            process.calls().call(URI.create(address), request, callTimeout, Reply.of(process.thread(), onAnswer, refusal -> {
                // The transport's text begins with the request.
                result.failures.put(address, refusal.text().replaceFirst("^GET \\S+: ", ""));
                endIfComplete();
            }));
        }

        private void read(String address, PeerAnswer answer, Function<PeerAnswer, PeerState> reader) {
            if (answer.status() != OK || answer.body().size() > MAX_ANSWER_BYTES) {
                result.failures.put(address, answer.status() == OK ? "its answer is too long" : STATUS + answer.status());
            } else {
                try {
                    result.answers.put(address, reader.apply(answer));
                } catch (IllegalArgumentException unreadable) {
                    result.failures.put(address, "its answer is not that of a peer port");
                }
            }
            endIfComplete();
        }

        private void endIfComplete() {
            if (result.answers.size() + result.failures.size() == addresses.size()) {
                done.accept(result);
            }
        }
    }
}
