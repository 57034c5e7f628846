package io.tenon.runtime.member.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.spi.storage.EngineSize;
import io.tenon.wire.etcdserverpb.DefragmentResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StartupDefragmentTest {
    private static final long THRESHOLD_BYTES = 1000;

    private final List<Reply<DefragmentResponse>> calls = new ArrayList<>();
    private Optional<EngineSize> size = Optional.empty();
    private final StartupDefragment atStart = new StartupDefragment(() -> size, calls::add, THRESHOLD_BYTES);

    private void boot(long freeBytes) {
        size = Optional.of(new EngineSize(5000 + freeBytes, 5000, 0));
        rest();
    }

    private void rest() {
        for (int tick = 0; tick < 3; tick++) {
            atStart.tick();
        }
    }

    @Test
    void storeIsDefragmentedOnceAfterTheBoot() {
        rest();
        assertEquals(0, calls.size());
        boot(THRESHOLD_BYTES);
        assertEquals(1, calls.size());
        calls.getFirst().accept(DefragmentResponse.getDefaultInstance());
        rest();
        assertEquals(1, calls.size());
    }

    @Test
    void spaceThatIsFreedLaterDoesNotCount() {
        boot(THRESHOLD_BYTES - 1);
        boot(THRESHOLD_BYTES);
        assertEquals(0, calls.size());
    }

    @Test
    void busyEngineIsAskedAgainAndAFailedOneIsNot() {
        boot(THRESHOLD_BYTES);
        calls.getLast().refuse(Refusals.TOO_MANY_REQUESTS);
        rest();
        calls.getLast().refuse(Refusal.unknown("the disk is full"));
        rest();
        assertEquals(2, calls.size());
    }
}
