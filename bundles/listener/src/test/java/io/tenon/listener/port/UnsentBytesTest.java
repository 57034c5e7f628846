package io.tenon.listener.port;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A write that is not flushed stands for one that the client does not read. */
class UnsentBytesTest {
    private long nowNanos;
    private long limitBytes = 1000;
    private final UnsentBytes unsent = new UnsentBytes(() -> limitBytes, () -> nowNanos);
    private final List<EmbeddedChannel> connections = new ArrayList<>();

    private EmbeddedChannel holding(int bytes) {
        var connection = new EmbeddedChannel(new ChannelOutboundHandlerAdapter(), unsent.newCounter());
        connections.add(connection);
        connection.write(Unpooled.wrappedBuffer(new byte[bytes]));
        return connection;
    }

    private List<Boolean> open() {
        connections.forEach(EmbeddedChannel::runPendingTasks);
        return connections.stream().map(EmbeddedChannel::isOpen).toList();
    }

    private void pass(Duration time) {
        nowNanos += time.toNanos();
    }

    @Test
    void connectionIsClosedWhenOthersLowerTheLimit() {
        holding(400);
        limitBytes = 400;
        holding(10);
        assertEquals(List.of(false, true), open());
    }

    @Test
    void pausedClientStaysWhileMemoryIsPlentiful() {
        holding(400);
        pass(Duration.ofDays(1));
        holding(100);
        assertEquals(List.of(true, true), open());
    }

    @Test
    void stalledConnectionIsClosedAboveHalfOfTheLimit() {
        holding(100);
        EmbeddedChannel slow = holding(1);
        pass(UnsentBytes.STALL_TIMEOUT);
        slow.flush();
        slow.write(Unpooled.wrappedBuffer(new byte[800]));
        assertEquals(List.of(false, true), open());
    }

    @Test
    void limitClosesTheStalledBeforeALargerReader() {
        holding(300);
        pass(Duration.ofSeconds(1));
        holding(700);
        assertEquals(List.of(true, true), open());
        holding(1);
        assertEquals(List.of(false, true, true), open());
    }

    @Test
    void pausedClientThatHoldsLittleNeverPays() {
        holding(10);
        pass(Duration.ofDays(1));
        EmbeddedChannel large = holding(900);
        assertEquals(List.of(true, true), open());
        large.write(Unpooled.wrappedBuffer(new byte[100]));
        assertEquals(List.of(true, false), open());
    }

    @Test
    void manySmallHoldersPayBeforeALargeReader() {
        for (int count = 0; count < 10; count++) {
            holding(50);
        }
        pass(Duration.ofSeconds(1));
        holding(600);
        assertEquals(2, open().stream().filter(isOpen -> !isOpen).count());
        assertEquals(true, open().getLast());
    }

    @Test
    void sentAndClosedBytesNoLongerCount() {
        holding(1000).flush();
        holding(1000).close();
        holding(1000);
        assertEquals(List.of(true, false, true), open());
    }

    @Test
    void piecesCountToo() {
        EmbeddedChannel connection = holding(1);
        UnsentBytes.count(connection.pipeline(), 1000, connection.newPromise());
        assertEquals(List.of(false), open());
    }
}
