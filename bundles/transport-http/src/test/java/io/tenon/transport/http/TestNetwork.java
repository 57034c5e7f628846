package io.tenon.transport.http;

import io.tenon.api.NodeControl;
import io.tenon.api.config.Compat;
import io.tenon.api.request.RequestMemory;
import io.tenon.servers.FreePorts;
import io.tenon.spi.transport.LocalMember;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerInbox;
import io.tenon.testkit.state.FailingNodeControl;
import io.tenon.testkit.transport.PeerTransportContract.PeerNetwork;
import io.tenon.testkit.transport.RecordingInbox;
import io.tenon.tls.Tls;
import io.tenon.transport.http.client.HttpCalls;
import io.tenon.transport.http.client.PeerDialer;
import io.tenon.transport.http.server.PeerPort;
import io.tenon.transport.http.server.SocketChoice;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Members on loopback ports, or on socket files. */
final class TestNetwork implements PeerNetwork {
    static final long CLUSTER = 0xa223a46688bd050bL;
    static final Duration CONNECT_LIMIT = Duration.ofSeconds(30);

    private final Map<Long, URI> urls = new TreeMap<>();
    private final Tls tls;

    TestNetwork(List<Long> members) {
        this(members, "http", Tls.none());
    }

    /** Every member with the same certificates. */
    TestNetwork(List<Long> members, String scheme, Tls tls) {
        this.tls = tls;
        for (long member : members) {
            urls.put(member, URI.create(scheme + "://127.0.0.1:" + FreePorts.next()));
        }
    }

    /** Members on socket files in a folder. */
    TestNetwork(List<Long> members, Path folder) {
        this.tls = Tls.none();
        for (long member : members) {
            urls.put(member, URI.create("unix://" + folder.resolve("m" + member)));
        }
    }

    URI url(long member) {
        return urls.get(member);
    }

    List<PeerAddress> addresses() {
        return urls.entrySet().stream().map(member -> new PeerAddress(member.getKey(), List.of(member.getValue()))).toList();
    }

    /** A member with parts that a test can touch. */
    record Member(HttpTransport transport, HttpCalls calls, FakePeerBook book) implements AutoCloseable {
        @Override
        public void close() {
            transport.close();
            calls.close();
        }
    }

    Member start(long member, PeerInbox inbox, NodeControl node) {
        return start(member, inbox, node, new FakePeerBook(addresses().toArray(PeerAddress[]::new)));
    }

    /** Starts a member, and returns when its port is open. */
    Member serve(long member) {
        RecordingInbox inbox = new RecordingInbox();
        Member started = start(member, inbox, new RecordingNodeControl());
        inbox.await("the port is open", _ -> !started.transport().addresses().isEmpty());
        return started;
    }

    Member start(long member, PeerInbox inbox, NodeControl node, FakePeerBook book) {
        return start(kernel(member, inbox, node, book), book, new PeerDialer(tls, CONNECT_LIMIT));
    }

    Member start(long member, PeerInbox inbox, PeerDialer dialer) {
        FakePeerBook book = new FakePeerBook(addresses().toArray(PeerAddress[]::new));
        return start(kernel(member, inbox, FailingNodeControl.INSTANCE, book), book, dialer);
    }

    private static HttpTransport.Kernel kernel(long member, PeerInbox inbox, NodeControl node, FakePeerBook book) {
        RequestMemory memory = new RequestMemory(32 << 20, RequestMemory.STALL_TIME, System::nanoTime);
        return new HttpTransport.Kernel(new LocalMember(member, CLUSTER), inbox, book, node, memory);
    }

    private Member start(HttpTransport.Kernel kernel, FakePeerBook book, PeerDialer dialer) {
        URI url = urls.get(kernel.self().memberId());
        HttpCalls calls = HttpCalls.of(tls, CONNECT_LIMIT);
        HttpTransport transport = new HttpTransport(kernel, new Identity(kernel.self(), Compat.V3_5, url.toString()), dialer, calls,
                new PeerPort.ListenUrls(List.of(url), new SocketChoice(false)));
        return new Member(transport, calls, book);
    }

    @Override
    public Endpoint open(long member, PeerInbox inbox) {
        Member started = start(member, inbox, FailingNodeControl.INSTANCE);
        // Single requests hold a few messages only.
        return new Endpoint(started.transport(), started.transport()::isConnected, started::close);
    }
}
