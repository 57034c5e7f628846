package io.tenon.embedded.host;

import com.google.protobuf.UnsafeByteOperations;
import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.SnapshotOutcome;
import io.tenon.api.loop.LoopHost;
import io.tenon.spi.transport.MalformedMessageException;
import io.tenon.spi.transport.OutgoingSnapshot;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerEndpoint;
import io.tenon.spi.transport.PeerInbox;
import io.tenon.spi.transport.PeerMessages;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.spi.transport.PeerTransport;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The links between the members of a cluster, each of which can be cut. A message goes from the sender's Raft loop straight into the receiver's inbox, and a
 * call of a peer straight to its endpoint: no port, and no thread. Thread-safe.
 */
final class MemberNetwork {
    private static final Logger LOG = LoggerFactory.getLogger(MemberNetwork.class);

    private final List<HostedMember> members;
    private final Path scratch;
    private final Set<Set<HostedMember>> cuts = ConcurrentHashMap.newKeySet();

    /**
     * @param members filled before any of them runs
     * @param scratch a folder for snapshots on their way
     */
    MemberNetwork(List<HostedMember> members, Path scratch) {
        this.members = members;
        this.scratch = scratch;
    }

    void disconnect(HostedMember one, HostedMember other) {
        if (one == other) {
            throw new IllegalArgumentException("a member cannot be disconnected from itself");
        }
        cuts.add(Set.of(one, other));
    }

    void reconnect() {
        cuts.clear();
    }

    /** True if both run, and their link is not cut; a running member reaches itself. */
    boolean connects(HostedMember one, HostedMember other) {
        return one.isRunning() && other.isRunning() && (one == other || cuts.isEmpty() || !cuts.contains(Set.of(one, other)));
    }

    /** The end of all links at one member. */
    final class Link implements PeerTransport, PeerCalls {
        private final HostedMember self;

        Link(HostedMember self) {
            this.self = self;
        }

        @Override
        public String name() {
            return "embedded";
        }

        @Override
        public int order() {
            return 0;
        }

        private Optional<PeerInbox> inbox(long id) {
            for (HostedMember member : members) {
                if (member.id() == id && connects(self, member)) {
                    return member.inbox();
                }
            }
            return Optional.empty();
        }

        @Override
        public boolean acceptsProposalTerms(long other) {
            return true;
        }

        @Override
        public boolean reaches(long member) {
            return inbox(member).isPresent();
        }

        @Override
        public void send(List<Message> messages) {
            for (Message message : messages) {
                // An inbox may drop a message, which consensus repeats.
                inbox(message.to()).ifPresent(inbox -> inbox.receive(asReceived(message)));
            }
        }

        /** Members must not share what the sender has attached to its entries. */
        private Message asReceived(Message message) {
            try {
                return PeerMessages.decode(UnsafeByteOperations.unsafeWrap(PeerMessages.encode(message, self.config().compat())));
            } catch (MalformedMessageException bug) {
                throw new IllegalStateException("a member cannot read what another has encoded", bug);
            }
        }

        @Override
        public void sendSnapshot(OutgoingSnapshot snapshot) {
            self.find(LoopHost.class).ifPresentOrElse(threads -> threads.runBlocking("snapshot", () -> snapshot.ended(transfer(snapshot))),
                    () -> snapshot.ended(SnapshotOutcome.FAILED));
        }

        private SnapshotOutcome transfer(OutgoingSnapshot snapshot) {
            try {
                Path file = Files.createTempFile(scratch, "snapshot", "");
                try (OutputStream target = Files.newOutputStream(file); InputStream source = Files.newInputStream(file)) {
                    snapshot.writeTo(target);
                    inbox(snapshot.message().to()).orElseThrow(() -> new IOException("the member cannot be reached"))
                            .receiveSnapshot(asReceived(snapshot.message()), source);
                    return SnapshotOutcome.DELIVERED;
                } finally {
                    Files.delete(file);
                }
            } catch (IOException | RuntimeException failure) {
                LOG.info("a snapshot was not delivered reason=\"{}\"", failure.getMessage());
                return SnapshotOutcome.FAILED;
            }
        }

        @Override
        public void call(URI base, PeerRequest request, Duration limit, Reply<PeerAnswer> reply) {
            Optional<HostedMember> peer = members.stream().filter(member -> member.peerUrl().equals(base) && connects(self, member)).findFirst();
            var answer = new CompletableFuture<PeerAnswer>();
            // A member that has no endpoint for the path yet is like one whose port is not open yet.
            peer.flatMap(member -> member.all(PeerEndpoint.class).stream().filter(endpoint -> serves(endpoint, request.path())).findFirst()).ifPresentOrElse(
                    endpoint -> endpoint.handle(request, Reply.of(answer::complete, no -> answer.completeExceptionally(no.asException()))),
                    () -> answer.completeExceptionally(new IOException("no endpoint")));
            // The contract promises a thread of the transport: neither the caller's, nor a loop of the peer.
            (answer.isDone() ? answer : answer.orTimeout(limit.toNanos(), TimeUnit.NANOSECONDS)).whenComplete((value, failure) -> self.onOwnThread(() -> {
                if (failure == null && connects(self, peer.orElseThrow())) {
                    reply.accept(value);
                } else {
                    reply.refuse(Refusal.unknown(base + " cannot be reached"));
                }
            }));
        }

        private static boolean serves(PeerEndpoint endpoint, String path) {
            return endpoint.paths().stream().anyMatch(own -> own.endsWith("/") ? path.startsWith(own) : path.equals(own));
        }
    }
}
