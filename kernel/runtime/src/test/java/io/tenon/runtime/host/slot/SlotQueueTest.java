package io.tenon.runtime.host.slot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.testkit.state.RecordedReply;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SlotQueueTest {
    private final SlotQueue<List<String>> slotQueue = new SlotQueue<>("the test service");

    @Test
    void callsWaitInOrder() {
        List<String> provider = new ArrayList<>();
        slotQueue.call(list -> list.add("one"), new RecordedReply<Void>());
        slotQueue.call(list -> list.add("two"), new RecordedReply<Void>());
        slotQueue.provide(provider);
        slotQueue.call(list -> list.add("three"), new RecordedReply<Void>());
        assertEquals(List.of("one", "two", "three"), provider);
    }

    @Test
    void callsGoToNextProvider() {
        List<String> first = new ArrayList<>();
        List<String> second = new ArrayList<>();
        slotQueue.provide(first);
        slotQueue.withdraw(first);
        slotQueue.call(list -> list.add("one"), new RecordedReply<Void>());
        slotQueue.provide(second);
        assertEquals(List.of(), first);
        assertEquals(List.of("one"), second);
    }

    @Test
    void withdrawalOfFormerProviderIsIgnored() {
        List<String> first = new ArrayList<>();
        List<String> second = new ArrayList<>();
        slotQueue.provide(first);
        slotQueue.provide(second);
        slotQueue.withdraw(first);
        slotQueue.call(list -> list.add("one"), new RecordedReply<Void>());
        assertEquals(List.of("one"), second);
    }

    @Test
    void expiredCallIsUnavailable() {
        RecordedReply<Void> reply = new RecordedReply<>();
        long beforeNanos = System.nanoTime();
        slotQueue.call(list -> list.add("late"), reply);
        slotQueue.expire(beforeNanos + SlotQueue.LONGEST_WAIT_NANOS - 1);
        assertFalse(reply.done());
        slotQueue.expire(System.nanoTime() + SlotQueue.LONGEST_WAIT_NANOS);
        assertEquals(StatusCode.UNAVAILABLE, reply.refusal().code());
        assertTrue(reply.refusal().text().contains("the test service"));
    }

    @Test
    void failingReplyDoesNotBlockOtherRefusals() {
        RecordedReply<Void> reply = new RecordedReply<>();
        slotQueue.call(list -> list.add("gone"), new Reply<Void>() {

            @Override
            public void accept(Void answer) {
                throw new NoClassDefFoundError("its bundle was updated");
            }

            @Override
            public void refuse(Refusal refusal) {
                throw new NoClassDefFoundError("its bundle was updated");
            }
        });
        slotQueue.call(list -> list.add("late"), reply);
        slotQueue.expire(System.nanoTime() + SlotQueue.LONGEST_WAIT_NANOS);
        assertEquals(StatusCode.UNAVAILABLE, reply.refusal().code());
    }

    @Test
    void callsBeyondLimitAreRefused() {
        for (int count = 0; count < SlotQueue.MOST_CALLS; count++) {
            slotQueue.call(list -> list.add("waits"), new RecordedReply<Void>());
        }
        RecordedReply<Void> reply = new RecordedReply<>();
        slotQueue.call(list -> list.add("too many"), reply);
        assertEquals(StatusCode.UNAVAILABLE, reply.refusal().code());
    }

    @Test
    void cancelledCallDoesNotReachTheNextProvider() {
        List<String> provider = new ArrayList<>();
        RecordedReply<Void> reply = new RecordedReply<>();
        slotQueue.call(list -> list.add("cancelled"), reply);
        slotQueue.call(list -> list.add("waits"), new RecordedReply<Void>());
        reply.cancel();
        slotQueue.provide(provider);
        assertEquals(List.of("waits"), provider);
        assertEquals(StatusCode.CANCELLED, reply.refusal().code());
    }
}
