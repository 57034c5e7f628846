package io.tenon.transport.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenon.api.config.SocketFile;
import io.tenon.api.config.UrlAddress;
import io.tenon.api.consensus.Message;
import io.tenon.api.request.ParsedSize;
import io.tenon.api.request.RequestMemory;
import io.tenon.http.RequestBody;
import io.tenon.http.RequestBody.Outcome;
import io.tenon.spi.transport.MalformedMessageException;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerMessages;
import io.tenon.transport.http.codec.StreamType;
import io.tenon.transport.http.server.PeerAnswers;
import io.tenon.transport.http.server.WarningPace;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers all paths of a peer port below {@code /raft}; the checks are in etcd's order, because a peer acts on which of them fails. */
final class RaftHandler extends Handler.Abstract {
    static final String PROBING = "/raft/probing";
    private static final ParsedSize PARSED = ParsedSize.of(io.tenon.wire.raftpb.Message.getDescriptor());
    private static final int HEX = 16;
    private static final Logger LOG = LoggerFactory.getLogger(RaftHandler.class);

    private final Identity self;
    private final PeerServices.MessageReceiver messageReceiver;
    private final PeerRegistry peerRegistry;
    private final SnapshotReceiver snapshots;
    private final HttpStreams streams;
    private final RequestMemory memory;
    private final Handler others;
    private final WarningPace pace = new WarningPace();

    /** @param others answers every other path */
    RaftHandler(PeerServices parts, PeerRegistry peerRegistry, HttpStreams streams, Handler others) {
        self = parts.identity();
        messageReceiver = parts.messageReceiver();
        this.peerRegistry = peerRegistry;
        this.streams = streams;
        snapshots = streams.snapshots();
        memory = parts.memory();
        this.others = others;
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) throws Exception {
        String path = Request.getPathInContext(request);
        if (path.startsWith(StreamType.PREFIX)) {
            handleStream(path.substring(StreamType.PREFIX.length()), request, response, callback);
            return true;
        }
        if (path.startsWith(HttpStreams.PREFIX) && streams.accepts(path.substring(HttpStreams.PREFIX.length()))) {
            handleUpgrade(request, response, callback);
            return true;
        }
        switch (path) {
            case Pipeline.PATH -> handleMessage(request, response, callback);
            case SnapshotUpload.PATH -> handleSnapshot(request, response, callback);
            case PROBING -> PeerAnswers.write(PeerAnswer.of(200, "text/plain; charset=utf-8",
                    ByteString.copyFromUtf8("{\"OK\":true,\"Now\":\"" + Instant.now() + "\"}\n")), response, callback);
            default -> {
                return others.handle(request, response, callback);
            }
        }
        return true;
    }

    private static String header(Request request, String name) {
        String value = request.getHeaders().get(name);
        return value == null ? "" : value;
    }

    /** Checks the method, sets the headers of all later answers, and checks versions and cluster. */
    private Optional<PeerAnswer> refusal(Request request, Response response, String method) {
        if (!request.getMethod().equals(method)) {
            return Optional.of(PeerAnswers.methodNotAllowed(method));
        }
        response.getHeaders().put(PeerHeaders.CLUSTER_ID, self.clusterHex());
        Optional<PeerAnswer> refusal = self.refusal(name -> header(request, name));
        refusal.ifPresent(answer -> warn(request, answer.body().toStringUtf8().strip()));
        return refusal;
    }

    /** The sender may be no peer of this member, and then no other line mentions it. */
    private void warn(Request request, String reason) {
        String remote = String.valueOf(Request.getRemoteAddr(request));
        String from = hex(request, PeerHeaders.SERVER_FROM);
        pace.pass(remote + " " + from + " " + reason, System.nanoTime()).ifPresent(leftOut ->
                LOG.warn("rejected request on peer endpoint: {} member={} cluster={} remote-member={} remote-cluster={} remote-addr={} left-out={}", reason,
                        self.hex(), self.clusterHex(), from, hex(request, PeerHeaders.CLUSTER_ID), remote, leftOut));
    }

    /** The id in a header; 0 for any other text, which is not copied into the log. */
    private static String hex(Request request, String header) {
        return Identity.hex(parseId(header(request, header)).orElse(0));
    }

    private void handleStream(String rest, Request request, Response response, Callback callback) {
        Optional<PeerAnswer> refusal = refusal(request, response, "GET");
        if (request.getMethod().equals("GET")) {
            response.getHeaders().put(PeerHeaders.SERVER_VERSION, self.version());
        }
        if (refusal.isPresent()) {
            PeerAnswers.write(refusal.get(), response, callback);
            return;
        }
        int slash = rest.lastIndexOf('/');
        Optional<StreamType> type = StreamType.of(slash < 0 ? "" : rest.substring(0, slash));
        OptionalLong from = parseId(rest.substring(slash + 1));
        if (type.isEmpty()) {
            PeerAnswers.write(PeerAnswer.text(404, "invalid path"), response, callback);
            return;
        }
        admit(from, request, response, callback).ifPresent(peer -> {
            response.setStatus(200);
            response.getHeaders().put(PeerHeaders.TENON_SNAPSHOT, PeerHeaders.CANONICAL);
            peer.attach(type.get(), new StreamSink(request, response, callback, peer.traffic()));
        });
    }

    private void handleUpgrade(Request request, Response response, Callback callback) {
        Optional<PeerAnswer> refusal = refusal(request, response, "GET");
        if (refusal.isPresent()) {
            PeerAnswers.write(refusal.get(), response, callback);
        } else if (header(request, "Upgrade").isEmpty()) {
            // A proxy that does not know upgrades removes the header.
            PeerAnswers.write(PeerAnswer.text(400, "the request has no header Upgrade"), response, callback);
        } else {
            admit(parseId(header(request, PeerHeaders.SERVER_FROM)), request, response, callback)
                    .ifPresent(peer -> streams.upgrade(peer, request, response, callback));
        }
    }

    /** The member that asks for a stream. Empty if it may have none: then the request is answered. */
    private Optional<Peer> admit(OptionalLong from, Request request, Response response, Callback callback) {
        if (from.isEmpty()) {
            PeerAnswers.write(PeerAnswer.text(404, "invalid from"), response, callback);
        } else if (messageReceiver.isRemoved(from.getAsLong())) {
            PeerAnswers.write(PeerAnswer.text(410, "removed member"), response, callback);
        } else {
            Optional<Peer> peer = peerRegistry.findMember(from.getAsLong());
            if (peer.isEmpty()) {
                hear(request);
                PeerAnswers.write(PeerAnswer.text(404, "error sender not found"), response, callback);
            } else if (!header(request, PeerHeaders.RAFT_TO).equals(self.hex())) {
                PeerAnswers.write(PeerAnswer.text(412, "to field mismatch"), response, callback);
            } else {
                peer.get().identify(name -> header(request, name));
                return peer;
            }
        }
        return Optional.empty();
    }

    private static OptionalLong parseId(String hex) {
        try {
            return OptionalLong.of(Long.parseUnsignedLong(hex, HEX));
        } catch (NumberFormatException e) {
            return OptionalLong.empty();
        }
    }

    /** The sender may be a member that this one does not know yet. */
    private void learn(Request request) {
        OptionalLong from = parseId(header(request, PeerHeaders.SERVER_FROM));
        if (from.isPresent() && peerRegistry.find(from.getAsLong()).isEmpty()) {
            peerRegistry.learn(from.getAsLong(), urls(header(request, PeerHeaders.PEER_URLS)));
        }
    }

    /** As {@link #learn}, for a request whose header names the form in which its sender wants snapshots. */
    private void hear(Request request) {
        learn(request);
        OptionalLong from = parseId(header(request, PeerHeaders.SERVER_FROM));
        if (from.isPresent()) {
            peerRegistry.find(from.getAsLong()).ifPresent(peer -> peer.identify(name -> header(request, name)));
        }
    }

    private static List<URI> urls(String list) {
        List<URI> urls = new ArrayList<>();
        for (String text : list.split(",")) {
            try {
                URI url = new URI(UrlAddress.withBareIpv4(text.strip()));
                boolean isOfNetwork = "http".equals(url.getScheme()) || "https".equals(url.getScheme());
                if (SocketFile.of(url).isPresent() || isOfNetwork && UrlAddress.of(url).filter(address -> address.port() > 0).isPresent()) {
                    urls.add(url);
                }
            } catch (URISyntaxException e) {
                // A node that does not send its URLs cannot be answered.
                return List.of();
            }
        }
        return List.copyOf(urls);
    }

    private void handleMessage(Request request, Response response, Callback callback) {
        Optional<PeerAnswer> refusal = refusal(request, response, "POST");
        if (refusal.isPresent()) {
            PeerAnswers.write(refusal.get(), response, callback);
            return;
        }
        hear(request);
        var reader = new RequestBody(request, (int) Math.min(Integer.MAX_VALUE, memory.limitBytes()), RequestMemory.FREE_BYTES);
        RequestMemory.Body held = memory.body(reader::lost);
        reader.read(held::hold, held::release, outcome -> {
            switch (outcome) {
                case Outcome.Whole(ByteBuffer body) -> {
                    // A message may have as many empty entries as half its bytes.
                    long objectBytes = PARSED.objectBytes(body);
                    if (objectBytes <= RequestMemory.FREE_BYTES || held.grow(body.remaining() + objectBytes)) {
                        takeMessage(UnsafeByteOperations.unsafeWrap(body), response, callback);
                    } else {
                        PeerAnswers.write(PeerAnswers.TOO_MANY_REQUESTS, response, callback);
                    }
                }
                case Outcome.NoMemory() -> PeerAnswers.write(PeerAnswers.TOO_MANY_REQUESTS, response, callback);
                case Outcome.TooLong(), Outcome.Broken(_) -> PeerAnswers.write(PeerAnswer.text(400, "error reading raft message"), response, callback);
            }
        });
    }

    private void takeMessage(ByteString body, Response response, Callback callback) {
        Message message;
        try {
            message = PeerMessages.decode(body);
        } catch (MalformedMessageException e) {
            PeerAnswers.write(PeerAnswer.text(400, "error unmarshalling raft message"), response, callback);
            return;
        }
        if (messageReceiver.deliver(message)) {
            PeerAnswers.write(PeerAnswers.empty(204), response, callback);
        } else {
            PeerAnswers.writeAndAbort(PeerAnswer.text(500, "error processing raft message"), response, callback);
        }
    }

    private void handleSnapshot(Request request, Response response, Callback callback) {
        Optional<PeerAnswer> refusal = refusal(request, response, "POST");
        if (refusal.isPresent()) {
            PeerAnswers.write(refusal.get(), response, callback);
            return;
        }
        learn(request);
        snapshots.receive(request, response, callback);
    }
}
