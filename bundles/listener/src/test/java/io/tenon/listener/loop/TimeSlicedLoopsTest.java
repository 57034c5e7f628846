package io.tenon.listener.loop;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TimeSlicedLoopsTest {

    @Test
    void chainOfTasksLetsTheLoopLookAtItsSockets() throws Exception {
        var rounds = new AtomicInteger();
        EventLoopGroup group = new TimeSlicedLoops(1, new DefaultThreadFactory("sliced", true), countingRounds(rounds));
        try {
            var done = new CompletableFuture<Void>();
            group.execute(() -> chain(group.next(), 20, done));
            done.get();
            assertTrue(rounds.get() >= 20, rounds + " rounds");
        } finally {
            group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        }
    }

    /** Each task takes more than a slice, and queues the next one. */
    private static void chain(EventLoop loop, int left, CompletableFuture<Void> done) {
        long beganNanos = System.nanoTime();
        while (System.nanoTime() - beganNanos <= TimeSlicedLoops.SLICE_NANOS) {
            Thread.onSpinWait();
        }
        loop.execute(left == 0 ? () -> done.complete(null) : () -> chain(loop, left - 1, done));
    }

    private static IoHandlerFactory countingRounds(AtomicInteger rounds) {
        return executor -> {
            IoHandler real = NioIoHandler.newFactory().newHandler(executor);
            return (IoHandler) Proxy.newProxyInstance(IoHandler.class.getClassLoader(), new Class<?>[] {IoHandler.class}, (_, method, arguments) -> {
                rounds.addAndGet(method.getName().equals("run") ? 1 : 0);
                return method.invoke(real, arguments);
            });
        };
    }
}
