package io.tenon.v2store;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.StatusCode;
import io.tenon.api.cluster.JsonFields;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.config.Compat;
import io.tenon.api.loop.LoopHost;
import io.tenon.api.proposal.Proposals;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerBook;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerEndpoint;
import io.tenon.spi.transport.PeerRequest;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the other members whether they apply requests of the v2 API. etcd 3.6 and later stops when it finds one in its log. So in a cluster of such a
 * version, a request is logged only after each member has said yes, at a path of its peer port that etcd does not have. For a member that is down, its last
 * answer counts.
 */
@Component(service = {V2Support.class, PeerEndpoint.class})
public final class V2SupportCheck implements V2Support, PeerEndpoint {
    private static final Logger LOG = LoggerFactory.getLogger(V2SupportCheck.class);
    static final String PATH = "/tenon/v2store";
    /** How long a yes holds: etcd may replace a member and keep its id. */
    private static final long GOOD_NANOS = Duration.ofSeconds(10).toNanos();
    /** How long any other answer holds: a member that has just started may not serve the path yet. */
    private static final long BAD_NANOS = Duration.ofSeconds(1).toNanos();
    private static final String MEMBERS = "members";
    private static final Duration CALL_LIMIT = Duration.ofSeconds(1);
    private static final int MOST_WAITING = 16_384;
    private static final int OK = 200;
    private static final int NOT_FOUND = 404;

    private final Proposals proposals;
    private final PeerCalls calls;
    private final PeerBook book;
    private final LongSupplier nanoClock;
    private final Map<Long, LastAnswer> told = new HashMap<>();
    private final List<Consumer<Optional<Refusal>>> waiting = new ArrayList<>();
    private int unanswered;

    /** Whether a member applies requests of the v2 API. */
    private enum Support { YES, NO, UNKNOWN }

    /** A member's last answer, and the time of the last question. */
    private record LastAnswer(Support support, long atNanos) {
    }

    @Activate
    public V2SupportCheck(@Reference(target = Slot.TARGET) Proposals proposals, @Reference(target = Slot.TARGET) PeerCalls calls,
                         @Reference(target = Slot.TARGET) PeerBook book, @Reference(target = Slot.TARGET) LoopHost host) {
        this(proposals, calls, book, host::nowNanos);
    }

    V2SupportCheck(Proposals proposals, PeerCalls calls, PeerBook book, LongSupplier nanoClock) {
        this.proposals = proposals;
        this.calls = calls;
        this.book = book;
        this.nanoClock = nanoClock;
    }

    @Override
    public void check(Compat release, Consumer<Optional<Refusal>> then) {
        if (!release.atLeast(Compat.V3_6)) {
            then.accept(Optional.empty());
            return;
        }
        List<PeerAddress> stale = List.of();
        Optional<Refusal> known = Optional.empty();
        boolean waits = false;
        synchronized (this) {
            List<PeerAddress> others = others();
            told.keySet().retainAll(others.stream().map(PeerAddress::id).toList());
            if (others.stream().allMatch(this::isFresh)) {
                known = verdict(others);
            } else if (waiting.size() == MOST_WAITING) {
                known = Optional.of(Refusals.TOO_MANY_REQUESTS);
            } else {
                waits = waiting.add(then);
                stale = waiting.size() == 1 ? others : stale;
                unanswered = waiting.size() == 1 ? others.size() : unanswered;
            }
        }
        if (waits) {
            stale.forEach(member -> ask(member, member.urls()));
        } else {
            then.accept(known);
        }
    }

    private List<PeerAddress> others() {
        long self = proposals.header(0).getMemberId();
        return book.page().members().stream().filter(member -> member.id() != self).toList();
    }

    private boolean isFresh(PeerAddress member) {
        LastAnswer last = told.get(member.id());
        return last != null && nanoClock.getAsLong() - last.atNanos < (last.support == Support.YES ? GOOD_NANOS : BAD_NANOS);
    }

    private Optional<Refusal> verdict(List<PeerAddress> others) {
        return others.stream().filter(member -> wordOf(member) != Support.YES).findFirst().map(member -> Refusal.of(StatusCode.FAILED_PRECONDITION,
                "member " + MemberIds.hex(member.id()) + (wordOf(member) == Support.NO
                        ? " is etcd 3.6 or later, which cannot apply requests of the v2 API"
                        : " has not told yet whether it applies requests of the v2 API")));
    }

    private Support wordOf(PeerAddress member) {
        return Optional.ofNullable(told.get(member.id())).map(LastAnswer::support).orElse(Support.UNKNOWN);
    }

    private void ask(PeerAddress member, List<URI> urls) {
        if (urls.isEmpty()) {
            answered(member, Support.UNKNOWN);
            return;
        }
        Runnable next = () -> ask(member, urls.subList(1, urls.size()));
        calls.call(urls.getFirst(), PeerRequest.get(PATH), CALL_LIMIT, Reply.of(answer -> {
            if (answer.status() == OK || answer.status() == NOT_FOUND) {
                heardOf(answer);
                answered(member, answer.status() == OK ? Support.YES : Support.NO);
            } else {
                next.run();
            }
        }, refusal -> next.run()));
    }

    private void answered(PeerAddress member, Support support) {
        List<Consumer<Optional<Refusal>>> over = List.of();
        Optional<Refusal> verdict = Optional.empty();
        synchronized (this) {
            told.put(member.id(), new LastAnswer(support == Support.UNKNOWN ? wordOf(member) : support, nanoClock.getAsLong()));
            unanswered--;
            if (unanswered == 0) {
                over = List.copyOf(waiting);
                waiting.clear();
                verdict = verdict(others());
            }
        }
        for (Consumer<Optional<Refusal>> then : over) {
            then.accept(verdict);
        }
    }

    /** Learns from this member about members that are down now and have answered it before. */
    private void heardOf(PeerAnswer answer) {
        if (answer.status() != OK) {
            return;
        }
        try {
            List<Long> others = JsonFields.parse(answer.body().toStringUtf8()).texts(MEMBERS).stream().map(MemberIds::parseHex).toList();
            synchronized (this) {
                others.stream().filter(member -> !told.containsKey(member) || told.get(member).support == Support.UNKNOWN)
                        .forEach(member -> told.put(member, new LastAnswer(Support.YES, nanoClock.getAsLong() - GOOD_NANOS)));
            }
        } catch (IllegalArgumentException unreadable) {
            LOG.warn("a member's list of members that apply v2 requests cannot be read reason=\"{}\"", unreadable.getMessage());
        }
    }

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
        String others;
        synchronized (this) {
            others = told.entrySet().stream().filter(member -> member.getValue().support == Support.YES)
                    .map(member -> "\"" + MemberIds.hex(member.getKey()) + "\"")
                    .collect(Collectors.joining(","));
        }
        reply.accept(PeerAnswer.of(OK, "application/json", ByteString.copyFromUtf8("{\"v2\":true,\"" + MEMBERS + "\":[" + others + "]}\n")));
    }
}
