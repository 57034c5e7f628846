package io.tenon.lease;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.loop.Loop;
import io.tenon.api.proposal.Proposals;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerBook;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.wire.etcdserverpb.LeaseKeepAliveRequest;
import io.tenon.wire.etcdserverpb.LeaseKeepAliveResponse;
import io.tenon.wire.etcdserverpb.LeaseTimeToLiveRequest;
import io.tenon.wire.etcdserverpb.LeaseTimeToLiveResponse;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import io.tenon.wire.leasepb.LeaseInternalRequest;
import io.tenon.wire.leasepb.LeaseInternalResponse;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/**
 * Forwards calls about leases that only the leader can answer: tries the leader's URLs one after the other, and all of them again after a pause,
 * until the request's deadline. While no leader is known, calls wait for one.
 *
 * <p>Few calls to one leader are in flight at once, more of them wait, and beyond that they are refused. A loop of its own keeps the time; it sleeps
 * while no call waits. If the leader offers it, renewals are first tried in a {@link RenewalBatch}. Responses are passed on by the transport's thread that
 * received them.
 */
final class LeaseForwarder implements Loop {
    /** Calls that may be held; a stream of keep-alives has one. */
    static final int MOST_HELD = 65_536;
    /** Calls that are in flight to the leader at once. A transport has 64 connections to a peer, and other calls need some while these hang. */
    static final int MOST_IN_FLIGHT = 48;
    /** With more, a batch would have fewer renewals. If they stay unanswered for {@link #RETRY_NANOS}, further renewals are sent singly. */
    static final int MAX_BATCHES_IN_FLIGHT = 2;
    static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    /** About an election timeout: a leader that does not answer for this long may be deposed. Each forwarded call may be sent twice. */
    static final long MOST_ATTEMPT_NANOS = TimeUnit.MILLISECONDS.toNanos(1500);

    private final Services services;
    private final AtomicInteger held = new AtomicInteger();
    /** From any thread, on the way to {@link #ready} or {@link #paused}; {@link #held} bounds it. */
    private final Queue<Call> arrived = new ConcurrentLinkedQueue<>();
    /** Owned by the loop, oldest first. */
    private final ArrayDeque<Call> ready = new ArrayDeque<>();
    /** Owned by the loop: the renewals that have not been tried yet, oldest first. */
    private final ArrayDeque<Call> renewals = new ArrayDeque<>();
    /** Owned by the loop: each waits equally long, so the first to come is the first to go. */
    private final ArrayDeque<Call> paused = new ArrayDeque<>();
    /** Owned by the loop. */
    private LeaderCalls leaderCalls = new LeaderCalls(0);
    /** Owned by the loop. */
    private long lastBatchNanos;
    /** Owned by the loop: when waiting calls check for another leader; {@link #NEVER} while none wait. */
    private long lookAgainNanos = NEVER;
    private volatile Runnable wake = () -> { };
    private volatile boolean closed;

    /**
     * The services of the kernel that forwarding uses.
     *
     * @param proposals know the leader
     * @param nanoClock the clock that the loop is stepped by
     */
    record Services(PeerCalls calls, PeerBook book, Proposals proposals, LongSupplier nanoClock) {
    }

    LeaseForwarder(Services services) {
        this.services = services;
    }

    /** Calls in flight to one leader. The next leader begins with none, so that a silent one does not hold up calls to its successor. */
    private record LeaderCalls(long leader, AtomicInteger calls, AtomicInteger batches, AtomicReference<Optional<URI>> batchUrl) {

        LeaderCalls(long leader) {
            this(leader, new AtomicInteger(), new AtomicInteger(), new AtomicReference<>(Optional.empty()));
        }

        boolean isFull() {
            return calls.get() >= MOST_IN_FLIGHT;
        }
    }

    /** A forwarded call and the URLs that it has tried. */
    private final class Call implements Reply<PeerAnswer> {
        final ForwardedCall forwarded;
        final long deadlineNanos;
        /** 0 for a call that only waits for its turn. */
        long pausedUntilNanos;
        /** URLs of the leader that are still to be tried before a pause. */
        private List<URI> urls = List.of();
        /** The leader that this call was sent to last, and its URL. */
        private LeaderCalls sent = leaderCalls;
        private Optional<URI> sentUrl = Optional.empty();
        boolean mayJoinBatch;

        Call(ForwardedCall forwarded, long deadlineNanos) {
            this.forwarded = forwarded;
            this.deadlineNanos = deadlineNanos;
            mayJoinBatch = forwarded instanceof ForwardedCall.KeepAlive;
        }

        void send(long nowNanos) {
            if (urls.isEmpty() || sent != leaderCalls) {
                urls = urlsOf(leaderCalls.leader());
            }
            if (urls.isEmpty()) {
                pause(nowNanos);
                return;
            }
            URI url = urls.getFirst();
            urls = urls.subList(1, urls.size());
            sent = leaderCalls;
            sentUrl = Optional.of(url);
            mayJoinBatch = false;
            sent.calls().incrementAndGet();
            services.calls().call(url, PeerRequest.post(forwarded.path(), LeaseEndpoint.PROTOBUF, forwarded.body()),
                    Duration.ofNanos(Math.min(deadlineNanos - nowNanos, MOST_ATTEMPT_NANOS)), this);
        }

        void goOnWith(LeaderCalls leader, List<URI> untried) {
            sent = leader;
            urls = untried;
        }

        void pause(long nowNanos) {
            pausedUntilNanos = nowNanos + RETRY_NANOS;
            paused.add(this);
        }

        @Override
        public void accept(PeerAnswer answer) {
            sent.calls().decrementAndGet();
            if (answer.header(RenewalBatch.OFFER).equals(RenewalBatch.VERSION)) {
                sent.batchUrl().set(sentUrl);
            }
            if (answer.status() == LeaseEndpoint.OK && isAnsweredBy(answer.body())) {
                over();
            } else if (LeaseEndpoint.isLeaseNotFound(answer)) {
                over();
                forwarded.leaseNotFound();
            } else {
                failed();
            }
        }

        private boolean isAnsweredBy(ByteString body) {
            try {
                return forwarded.answered(body);
            } catch (InvalidProtocolBufferException unreadable) {
                return false;
            }
        }

        @Override
        public void refuse(Refusal refusal) {
            sent.calls().decrementAndGet();
            failed();
        }

        private void over() {
            held.decrementAndGet();
            wakeIfHeld();
        }

        /** The next URL is tried at once, the first again after a pause. */
        private void failed() {
            pausedUntilNanos = urls.isEmpty() ? services.nanoClock().getAsLong() + RETRY_NANOS : 0;
            arrive(this);
        }
    }

    /** Renewals in one call. Each one that the leader does not renew at once is then sent alone. */
    private final class Batch implements Reply<PeerAnswer> {
        private final List<Call> calls;
        private final URI url;
        private final LeaderCalls sent = leaderCalls;

        Batch(List<Call> calls, URI url) {
            this.calls = calls;
            this.url = url;
        }

        void send(long nowNanos) {
            long[] ids = new long[calls.size()];
            long timeoutNanos = MOST_ATTEMPT_NANOS;
            for (int at = 0; at < ids.length; at++) {
                ids[at] = renewal(at).id();
                timeoutNanos = Math.min(timeoutNanos, calls.get(at).deadlineNanos - nowNanos);
            }
            sent.batches().incrementAndGet();
            services.calls().call(url, PeerRequest.post(RenewalBatch.PATH, RenewalBatch.CONTENT_TYPE, RenewalBatch.encode(ids)), Duration.ofNanos(timeoutNanos), this);
        }

        private ForwardedCall.KeepAlive renewal(int at) {
            return (ForwardedCall.KeepAlive) calls.get(at).forwarded;
        }

        @Override
        public void accept(PeerAnswer answer) {
            RenewalBatch.decode(answer.body()).filter(ttls -> answer.status() == LeaseEndpoint.OK && ttls.length == calls.size())
                    .ifPresentOrElse(this::finish, this::fail);
        }

        @Override
        public void refuse(Refusal refusal) {
            fail();
        }

        private void fail() {
            sent.batchUrl().set(Optional.empty());
            List<URI> others = urlsOf(sent.leader()).stream().filter(other -> !other.equals(url)).toList();
            calls.forEach(call -> call.goOnWith(sent, others));
            finish(new long[calls.size()]);
        }

        private void finish(long[] ttlsSeconds) {
            sent.batches().decrementAndGet();
            for (int at = 0; at < ttlsSeconds.length; at++) {
                if (ttlsSeconds[at] > 0) {
                    held.decrementAndGet();
                    renewal(at).renewed(ttlsSeconds[at]);
                } else {
                    calls.get(at).mayJoinBatch = false;
                    arrive(calls.get(at));
                }
            }
            wakeIfHeld();
        }
    }

    /** A call to the leader has ended, and others may wait for its place. One that arrives later wakes the loop itself. */
    private void wakeIfHeld() {
        if (held.get() > 0) {
            wake.run();
        }
    }

    private List<URI> urlsOf(long member) {
        return services.book().page().member(member).map(PeerAddress::urls).orElse(List.of());
    }

    /** Sets how to wake the loop. Called once, before the first call is forwarded. */
    void onWork(Runnable wakeLoop) {
        wake = wakeLoop;
    }

    /** Thread-safe. */
    void forward(ForwardedCall forwarded, long deadlineNanos) {
        if (held.incrementAndGet() > MOST_HELD) {
            held.decrementAndGet();
            forwarded.reply().refuse(Refusals.TOO_MANY_REQUESTS);
            return;
        }
        arrive(new Call(forwarded, deadlineNanos));
    }

    private void arrive(Call call) {
        arrived.add(call);
        if (closed) {
            sendAway();
        } else {
            wake.run();
        }
    }

    @Override
    public long wakeAtNanos() {
        return paused.isEmpty() ? lookAgainNanos : Loop.earlier(paused.peek().pausedUntilNanos, lookAgainNanos);
    }

    @Override
    public int step(long nowNanos) {
        int done = 0;
        for (Call call = arrived.poll(); call != null; call = arrived.poll()) {
            (call.mayJoinBatch ? renewals : call.pausedUntilNanos == 0 ? ready : paused).add(call);
            done++;
        }
        while (!paused.isEmpty() && nowNanos - paused.peek().pausedUntilNanos >= 0) {
            ready.add(paused.poll());
        }
        long leader = services.proposals().leader();
        if (leader != 0 && leader != leaderCalls.leader()) {
            leaderCalls = new LeaderCalls(leader);
        }
        done += sendBatches(leader, nowNanos);
        while (!ready.isEmpty() && (leader == 0 || !leaderCalls.isFull())) {
            Call call = ready.poll();
            if (goesToLeader(call, leader, nowNanos)) {
                call.send(nowNanos);
            }
            done++;
        }
        lookAgainNanos = ready.isEmpty() && renewals.isEmpty() ? NEVER : nowNanos + RETRY_NANOS;
        return done;
    }

    /** Without an offer, or behind slow batches, the renewals become single calls. Returns the number of renewals that were taken for batches. */
    private int sendBatches(long leader, long nowNanos) {
        Optional<URI> url = leader == 0 ? Optional.empty() : leaderCalls.batchUrl().get();
        if (url.isEmpty()) {
            ready.addAll(renewals);
            renewals.clear();
            return 0;
        }
        if (leaderCalls.batches().get() >= MAX_BATCHES_IN_FLIGHT && nowNanos - lastBatchNanos >= RETRY_NANOS) {
            // Only those that can be sent now. For the others, the next batch may be the faster way.
            while (!renewals.isEmpty() && ready.size() + leaderCalls.calls().get() < MOST_IN_FLIGHT) {
                ready.add(renewals.poll());
            }
            return 0;
        }
        int before = renewals.size();
        while (!renewals.isEmpty() && leaderCalls.batches().get() < MAX_BATCHES_IN_FLIGHT) {
            List<Call> calls = new ArrayList<>();
            while (!renewals.isEmpty() && calls.size() < RenewalBatch.MAX_LEASES) {
                Call call = renewals.poll();
                if (goesToLeader(call, leader, nowNanos)) {
                    calls.add(call);
                }
            }
            if (!calls.isEmpty()) {
                lastBatchNanos = nowNanos;
                new Batch(calls, url.get()).send(nowNanos);
            }
        }
        return before - renewals.size();
    }

    /** False if the call was refused, paused or repeated on this member instead. */
    private boolean goesToLeader(Call call, long leader, long nowNanos) {
        if (nowNanos - call.deadlineNanos >= 0) {
            held.decrementAndGet();
            call.forwarded.reply().refuse(leader == 0 ? Refusals.NO_LEADER : Refusals.REQUEST_TIMED_OUT);
        } else if (!call.forwarded.reply().isWanted()) {
            held.decrementAndGet();
            call.forwarded.reply().refuse(Refusals.REQUEST_CANCELED);
        } else if (leader == 0) {
            call.pause(nowNanos);
        } else if (leader == services.proposals().header(0).getMemberId()) {
            repeatHere(call, nowNanos);
        } else {
            return true;
        }
        return false;
    }

    /** The apply loop may learn a little later than this loop that the member leads. */
    private void repeatHere(Call call, long nowNanos) {
        if (call.pausedUntilNanos == 0) {
            call.pause(nowNanos);
        } else {
            held.decrementAndGet();
            call.forwarded.here().run();
        }
    }

    /** Called after the last step: waiting calls, and those that fail later, are repeated on this member. */
    void close() {
        closed = true;
        for (Queue<Call> waiting : List.of(ready, renewals, paused)) {
            arrived.addAll(waiting);
            waiting.clear();
        }
        sendAway();
    }

    private void sendAway() {
        for (Call call = arrived.poll(); call != null; call = arrived.poll()) {
            held.decrementAndGet();
            call.forwarded.here().run();
        }
    }

    /** A client's call that only the leader can answer. The header of the response is this member's own. */
    sealed interface ForwardedCall {

        /** A renewal; an unknown lease is answered with TTL 0. */
        record KeepAlive(long id, ResponseHeader header, Reply<LeaseKeepAliveResponse> reply, Runnable here) implements ForwardedCall {

            @Override
            public String path() {
                return LeaseEndpoint.KEEP_ALIVE;
            }

            @Override
            public ByteString body() {
                return LeaseKeepAliveRequest.newBuilder().setID(id).build().toByteString();
            }

            @Override
            public boolean answered(ByteString body) throws InvalidProtocolBufferException {
                LeaseKeepAliveResponse response = LeaseKeepAliveResponse.parseFrom(body);
                if (response.getID() != id) {
                    return false;
                }
                renewed(response.getTTL());
                return true;
            }

            void renewed(long ttlSeconds) {
                reply.accept(LeaseKeepAliveResponse.newBuilder().setHeader(header).setID(id).setTTL(ttlSeconds).build());
            }

            @Override
            public void leaseNotFound() {
                renewed(0);
            }
        }

        /** The remaining time of a lease; an unknown one has TTL -1. */
        record TimeToLive(LeaseTimeToLiveRequest request, ResponseHeader header, Reply<LeaseTimeToLiveResponse> reply, Runnable here)
                implements ForwardedCall {

            @Override
            public String path() {
                return LeaseEndpoint.TIME_TO_LIVE;
            }

            @Override
            public ByteString body() {
                return LeaseInternalRequest.newBuilder().setLeaseTimeToLiveRequest(request).build().toByteString();
            }

            @Override
            public boolean answered(ByteString body) throws InvalidProtocolBufferException {
                LeaseTimeToLiveResponse response = LeaseInternalResponse.parseFrom(body).getLeaseTimeToLiveResponse();
                if (response.getID() != request.getID()) {
                    return false;
                }
                reply.accept(response.toBuilder().setHeader(header).build());
                return true;
            }

            @Override
            public void leaseNotFound() {
                reply.accept(LeaseTimeToLiveResponse.newBuilder().setHeader(header).setID(request.getID()).setTTL(-1).build());
            }
        }

        Reply<?> reply();

        /** Repeats the call on this member, because it leads by now or no longer forwards. */
        Runnable here();

        /** Where the leader's peer port answers. */
        String path();

        ByteString body();

        /** Takes the body of a response with status 200. False if it is the response to another call: then the leader is asked again. */
        boolean answered(ByteString body) throws InvalidProtocolBufferException;

        void leaseNotFound();
    }
}
