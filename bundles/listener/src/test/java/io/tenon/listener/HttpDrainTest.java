package io.tenon.listener;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Requests over HTTP/1.1 that arrive while the listener or a handler is replaced. */
@Timeout(60)
class HttpDrainTest extends HttpDrainFixture {

    /** Closes the HTTP side. Each time it asks whether to wait, the next of these connections sends a POST. Returns the answers. */
    private List<String> postWhileClosing(List<Connection> kept) {
        List<String> answers = new ArrayList<>();
        ports.http().close(NEVER, _ -> {
            if (answers.size() < kept.size()) {
                answers.add(kept.get(answers.size()).ask("POST", "/echo"));
            }
            return answers.size() < kept.size();
        });
        return answers;
    }

    /** No request is open between the answers, and the port still must not refuse the next one. */
    @Test
    void keptConnectionsAreServedUntilTheyAreClosed() throws Exception {
        assertEquals(List.of(OK + LAST, OK + LAST, OK + LAST), postWhileClosing(List.of(connect(), connect(), connect())));
    }

    @Test
    void idleConnectionDoesNotDelayTheClose() throws Exception {
        Connection idle = connect();
        ports.http().close(Duration.ZERO, _ -> true);
        assertEquals(CLOSED, idle.status());
    }

    /** Its head has promised to keep the connection, so the client sends the next request at once. */
    @Test
    void answerThatEndsDuringTheCloseKeepsItsConnection() throws Exception {
        var end = new CompletableFuture<Runnable>();
        ports.http().addHandler("/slow", () -> new Handler.Abstract() {
            @Override
            public boolean handle(Request request, Response response, Callback callback) {
                response.write(false, BufferUtil.EMPTY_BUFFER, Callback.from(() -> end.complete(callback::succeeded), callback::failed));
                return true;
            }
        });
        Connection kept = connect();
        assertEquals(OK, kept.ask("GET", "/slow"));
        List<String> answers = new ArrayList<>();
        ports.http().close(NEVER, _ -> {
            end.join().run();
            assertEquals("0", assertDoesNotThrow(kept::status), "the last chunk");
            answers.add(kept.ask("POST", "/echo"));
            return false;
        });
        assertEquals(List.of(OK + LAST), answers);
    }

    /** The embedded channel runs no task by itself, so its connection stays on the way to Jetty, as while Jetty starts. */
    @Test
    void closeWaitsForAConnectionThatJettyDoesNotHaveYet() {
        new EmbeddedChannel().pipeline().addLast(ports.http().newHandler());
        var waited = new AtomicBoolean();
        ports.http().close(Duration.ZERO, _ -> {
            waited.set(true);
            return false;
        });
        assertTrue(waited.get());
    }
}
