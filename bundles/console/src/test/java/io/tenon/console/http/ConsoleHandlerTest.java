package io.tenon.console.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import com.google.gson.JsonParser;
import io.tenon.api.CallContext;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.ReplyFuture;
import io.tenon.api.auth.Admission;
import io.tenon.api.auth.Demand;
import io.tenon.api.auth.Gate;
import io.tenon.api.request.RequestMemory;
import io.tenon.console.http.Route.Right;
import io.tenon.spi.call.FilterChain;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** How a port answers and logs refusals and bugs. */
class ConsoleHandlerTest {
    private static final String SECRET = "/var/lib/secret";
    private static final String HIDDEN = "500 internal error; the log of the node has the cause";

    private final Logger logger = (Logger) LoggerFactory.getLogger(ConsoleHandler.class);
    private final List<Throwable> logged = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            logged.add(((ThrowableProxy) event.getThrowableProxy()).getThrowable());
        }
    };
    private volatile Optional<RuntimeException> gateFailure = Optional.empty();

    /** Admits every caller, as while authentication is off. */
    private final class OpenGate implements Gate {
        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public void admit(Demand demand, CallContext call, Reply<Admission> reply) {
            if (gateFailure.isPresent()) {
                throw gateFailure.get();
            }
            reply.accept(new Admission() {
                @Override
                public CallContext call() {
                    return call;
                }

                @Override
                public boolean holds() {
                    return true;
                }
            });
        }
    }

    @BeforeEach
    void captureLog() {
        appender.start();
        logger.addAppender(appender);
        logger.setAdditive(false);
    }

    @AfterEach
    void releaseLog() {
        logger.setAdditive(true);
        logger.detachAppender(appender);
    }

    /** The status and the text of the error that a port with this one route answers. */
    private String error(Right right, String query, Route.Action action) throws IOException {
        return error(right, query, 0, action);
    }

    /** @param missingBytes the announced length of a body that never comes */
    private String error(Right right, String query, int missingBytes, Route.Action action) throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        var site = new ConsolePort.Site(new WebFiles(List::of), List.of(new Route("GET", "test", right, action)));
        var rules = new ConsolePort.Rules(token -> new Caller.User(new OpenGate(), Caller.User.Anonymous.ADMITTED, token), ConsolePort.Mode.READ_WRITE,
                new RequestMemory(1 << 20, Duration.ofMinutes(1), System::nanoTime), new FilterChain());
        try (var port = new ConsolePort(new InetSocketAddress(loopback, 0), Optional.empty(), site, rules); var socket = new Socket(loopback, port.number())) {
            socket.getOutputStream().write(("GET /api/test?" + query + " HTTP/1.0\r\nHost: localhost\r\nContent-Length: " + missingBytes + "\r\n\r\n")
                    .getBytes(StandardCharsets.UTF_8));
            if (missingBytes > 0) {
                socket.shutdownOutput();
            }
            String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return answer.split(" ", 3)[1] + " " + JsonParser.parseString(answer.split("\r\n\r\n", 2)[1]).getAsJsonObject().get("error").getAsString();
        }
    }

    private String error(Right right, Throwable failure) throws IOException {
        return error(right, "", _ -> {
            if (failure instanceof Exception exception) {
                throw exception;
            }
            throw (Error) failure;
        });
    }

    static List<Throwable> failures() {
        return List.of(new IllegalStateException(SECRET), new IllegalArgumentException(SECRET), new NoClassDefFoundError(SECRET), new IOException(SECRET));
    }

    @ParameterizedTest
    @MethodSource("failures")
    void failureIsLoggedOnceAndHiddenWithoutLogin(Throwable failure) throws IOException {
        assertEquals(HIDDEN, error(Right.ANYONE, failure));
        assertEquals(List.of(failure), logged);
    }

    @Test
    void onlyRoutesOfRootShowTheCauseOfABug() throws IOException {
        var bug = new IllegalStateException(SECRET);
        assertEquals(HIDDEN, error(Right.USER, bug));
        assertEquals("500 " + bug, error(Right.ROOT, bug));
    }

    @Test
    void bugInTheCheckOfRightsIsHidden() throws IOException {
        gateFailure = Optional.of(new IllegalStateException(SECRET));
        assertEquals(HIDDEN, error(Right.ROOT, "", exchange -> exchange.sendJson("not reached")));
        assertEquals(List.of(gateFailure.get()), logged);
    }

    @Test
    void refusalsKeepStatusAndTextAndAreNotLogged() throws IOException {
        assertEquals("400 the parameter n must be a number, not \"x\"", error(Right.USER, "n=x", exchange -> exchange.number("n")));
        assertEquals("403 etcdserver: permission denied", error(Right.USER, Refusals.PERMISSION_DENIED.asException()));
        assertEquals("503 the node did not answer within 0 s", error(Right.USER, "", _ -> ReplyFuture.begin(_ -> { }).await(0)));
        assertEquals("503 the console stops", error(Right.USER, new InterruptedException()));
        assertEquals("503 the console stops", error(Right.USER, new IllegalStateException(new InterruptedException())));
        assertEquals(List.of(), logged);
    }

    @Test
    void durationsAndTimesTakeUnitsAndPlainNumbers() throws IOException {
        Route.Action echo = exchange -> {
            throw ApiException.badRequest(exchange.duration("d", Duration.ofHours(1)) + " " + exchange.time("t", Instant.EPOCH).toEpochMilli());
        };
        assertEquals("400 PT1H 0", error(Right.USER, "", echo));
        assertEquals("400 PT45S 7", error(Right.USER, "d=45&t=7", echo));
        assertEquals("400 PT1M30S 1769828130000", error(Right.USER, "d=1m30s&t=2026-01-31T02:55:30Z", echo));
        assertEquals("400 the parameter d must be a duration such as 30s, not \"-1s\"", error(Right.USER, "d=-1s", echo));
        assertEquals("400 the parameter t must be a time such as 10m or 02:55, not \"soon\"", error(Right.USER, "t=soon", echo));
    }

    @Test
    void incompleteBodyIsNoBug() throws IOException {
        int bytes = Exchange.MAX_SMALL_BODY_BYTES + 1;
        String error = error(Right.USER, "", bytes, exchange -> exchange.body(bytes, "the limit").readAllBytes());
        assertTrue(error.startsWith("400 the body of the request did not arrive completely"), error);
        assertEquals(List.of(), logged);
    }

    @ParameterizedTest
    @ValueSource(strings = {"n=%ff", "n=%zz", "n=%", "n=%e2%82", "%=1"})
    void malformedQueryIsNoBug(String query) throws IOException {
        String error = error(Right.ANYONE, query, exchange -> exchange.number("n"));
        assertTrue(error.startsWith("400 "), error);
        assertFalse(error.contains("Exception"), error);
        assertEquals(List.of(), logged);
    }
}
