package io.tenon.console.http;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.CallContext;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.auth.Admission;
import io.tenon.api.auth.Demand;
import io.tenon.api.auth.Gate;
import io.tenon.api.history.KeyRecovery;
import io.tenon.api.history.RestoreCounts;
import io.tenon.api.history.RestoreListener;
import io.tenon.api.history.RestoreOrigin;
import io.tenon.api.history.RestoreRequest.Mode;
import io.tenon.api.history.RestoreResult;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.kv.RangeResult;
import io.tenon.api.request.RequestMemory;
import io.tenon.console.keys.Undeletions;
import io.tenon.spi.call.FilterChain;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** A user without the role root restores a version, which the node writes with its own rights. */
class RevertRightsTest {
    private static final long LEASE = 7;

    private volatile Predicate<Demand> isDenied = _ -> false;
    private volatile Runnable whileUndoWaits = () -> { };
    private volatile RestoreOrigin.Kind source = RestoreOrigin.Kind.HISTORY;
    private volatile boolean isWritten;

    private final class UserGate implements Gate {
        @Override
        public boolean isOpen() {
            return false;
        }

        @Override
        public void admit(Demand demand, CallContext call, Reply<Admission> reply) {
            if (demand instanceof Demand.Admin || isDenied.test(demand)) {
                reply.refuse(Refusals.PERMISSION_DENIED);
                return;
            }
            reply.accept(new Admission() {
                @Override
                public CallContext call() {
                    return call;
                }

                @Override
                public boolean holds() {
                    return !isDenied.test(demand);
                }
            });
        }
    }

    private static <T> T service(Class<T> type, Function<Object[], Object> onlyMethod) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, _, arguments) -> onlyMethod.apply(arguments)));
    }

    @SuppressWarnings("unchecked") // the last parameter of a request is its reply
    private static Object range(Object[] arguments) {
        ByteString version = KeyValue.newBuilder().setModRevision(2).setLease(LEASE).build().toByteString();
        ((Reply<RangeResult>) arguments[2]).accept(new RangeResult(ResponseHeader.getDefaultInstance(), List.of(version), false, 1));
        return version;
    }

    private Object undo(Object[] arguments) {
        whileUndoWaits.run();
        ((RestoreListener) arguments[2]).onOrigin(RestoreOrigin.exact(source));
        isWritten = true;
        return new RestoreResult(List.of(), List.of(), new RestoreCounts(1, 1, 0, 0, 0, 0, 0, 0, 0, 0, List.of()), Optional.empty());
    }

    private String revert() throws IOException {
        var undeletions = new Undeletions(service(KeyRecovery.class, this::undo), service(KeyValues.class, RevertRightsTest::range));
        var route = new Route("GET", "revert", Route.Right.USER, exchange -> undeletions.revert(exchange, Mode.WRITE));
        var rules = new ConsolePort.Rules(token -> new Caller.User(new UserGate(), Caller.User.Anonymous.ADMITTED, token), ConsolePort.Mode.READ_WRITE,
                new RequestMemory(1 << 20, Duration.ofMinutes(1), System::nanoTime), new FilterChain());
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (var port = new ConsolePort(new InetSocketAddress(loopback, 0), Optional.empty(), new ConsolePort.Site(new WebFiles(List::of), List.of(route)),
                rules); var socket = new Socket(loopback, port.number())) {
            socket.getOutputStream().write("GET /api/revert?key=/app/a&revision=2 HTTP/1.0\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private void assertRefused(String status) throws IOException {
        String answer = revert();
        assertTrue(answer.contains(" " + status + " "), answer);
        assertFalse(isWritten);
    }

    @Test
    void userWithAllPermissionsWrites() throws IOException {
        assertTrue(revert().contains("\"complete\":true"));
        assertTrue(isWritten);
    }

    @Test
    void leaseWithKeysOfOthersIsRefused() throws IOException {
        isDenied = new Demand.KeysOfLease(LEASE, Demand.Use.WRITE)::equals;
        assertRefused("403");
    }

    @Test
    void permissionThatEndsWhileTheUndoWaitsIsRefused() throws IOException {
        whileUndoWaits = () -> isDenied = Demand.Transaction.class::isInstance;
        assertRefused("403");
    }

    @Test
    void versionThatWasCompactedMeanwhileIsRefused() throws IOException {
        source = RestoreOrigin.Kind.BIN;
        assertRefused("403");
    }
}
