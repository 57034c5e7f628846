package io.tenon.listener.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** The pool has 8 MiB, and the beginnings of requests that wait may take 16 MiB. */
class RequestSharesTest {
    private static final int MIB = 1 << 20;

    private final RequestShares shares = new RequestShares(32 * MIB, RequestShares.STALL_TIMEOUT, () -> 0);

    private static int fill(RequestShares.Account account) {
        int added = 0;
        for (; account.fits(MIB); added++) {
            account.add(MIB);
        }
        return added;
    }

    @Test
    void twoConnectionsConvergeToHalfOfThePool() {
        RequestShares.Account first = shares.account();
        RequestShares.Account second = shares.account();
        assertEquals(8, fill(first));
        assertEquals(1, fill(second));
        for (int ended = 0; ended < 4; ended++) {
            first.remove(MIB);
            assertEquals(0, fill(first));
        }
        assertEquals(3, fill(second));
        for (int ended = 0; ended < 4; ended++) {
            second.remove(MIB);
        }
        assertEquals(4, fill(first));
    }

    @Test
    void shareOfLoneConnectionIsLimitedInLargeHeap() {
        assertEquals(RequestShares.MAX_SHARE_BYTES / MIB, fill(new RequestShares(1024 * MIB, RequestShares.STALL_TIMEOUT, () -> 0).account()));
    }

    @Test
    void lightRequestsDoNotStarveALargeOne() {
        fill(shares.account());
        RequestShares.Account busy = shares.account();
        busy.add(10_000);
        assertEquals(1, fill(busy));
    }

    @Test
    void waitingRequestFitsWheneverANewOneWouldPass() {
        RequestShares.Account account = shares.account();
        fill(account);
        assertTrue(account.fits(10_000));
    }

    @Test
    void memoryOfWaitingRequestsIsLimited() {
        assertTrue(shares.takeWaiting(16 * MIB));
        assertFalse(shares.takeWaiting(1));
        shares.releaseWaiting(1);
        assertTrue(shares.takeWaiting(1));
    }
}
