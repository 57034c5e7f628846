package io.tenon.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.testkit.state.RecordedReply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PasswordExecutorTest {
    private final ArrayDeque<Runnable> threads = new ArrayDeque<>();
    private final List<String> hashed = new ArrayList<>();
    private final PasswordExecutor executor = new PasswordExecutor((_, task) -> threads.add(task), 2);

    private RecordedReply<String> logIn(String user) {
        return RecordedReply.of(reply -> executor.run(ByteString.copyFromUtf8(user), reply, () -> hashed.add(user)));
    }

    @Test
    void waitingTasksAndThreadsAreLimited() {
        IntStream.range(0, PasswordExecutor.MAX_WAITING).forEach(number -> logIn("user" + number));
        assertEquals(2, threads.size());
        assertEquals(Refusals.TOO_MANY_REQUESTS, logIn("last").refusal());
        threads.remove().run();
        assertEquals(PasswordExecutor.MAX_WAITING, hashed.size());
        threads.remove().run();
        assertFalse(logIn("later").done());
        assertEquals(1, threads.size());
    }

    @Test
    void userWhoFillsTheQueueDelaysOthersByOneLogin() {
        List<RecordedReply<String>> flood = IntStream.range(0, PasswordExecutor.MAX_WAITING).mapToObj(_ -> logIn("batch")).toList();
        logIn("root");
        assertEquals(Refusals.TOO_MANY_REQUESTS, flood.getLast().refusal());
        threads.remove().run();
        assertEquals(1, hashed.indexOf("root"));
    }

    @Test
    void abandonedLoginIsNotHashed() {
        RecordedReply<String> abandoned = logIn("batch");
        logIn("root");
        abandoned.cancel();
        threads.remove().run();
        assertEquals(List.of("root"), hashed);
        assertEquals(Refusals.REQUEST_CANCELED, abandoned.refusal());
    }
}
