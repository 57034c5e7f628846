package io.tenon.runtime.member.service;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.spi.storage.EngineSize;
import io.tenon.wire.etcdserverpb.DefragmentResponse;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Defragments the store once after the start of a member, if that frees enough. Clients are served meanwhile, as during every defragmentation. Owned by the
 * apply loop; the engine loop may give the answer.
 */
final class StartupDefragment {
    private static final Logger LOG = LoggerFactory.getLogger(StartupDefragment.class);

    private final Supplier<Optional<EngineSize>> storeSize;
    private final Consumer<Reply<DefragmentResponse>> defragment;
    private final long minFreeBytes;
    private volatile Phase phase = Phase.WAITING;

    private enum Phase { WAITING, ASKED, OVER }

    /** @param storeSize empty while the engine or a state machine is away */
    StartupDefragment(Supplier<Optional<EngineSize>> storeSize, Consumer<Reply<DefragmentResponse>> defragment, long minFreeBytes) {
        this.storeSize = storeSize;
        this.defragment = defragment;
        this.minFreeBytes = minFreeBytes;
    }

    /** Waits until the state is restored, and asks again as long as the engine is away or busy. */
    void tick() {
        if (phase == Phase.WAITING) {
            storeSize.get().ifPresent(this::ask);
        }
    }

    private void ask(EngineSize before) {
        long freeBytes = before.allocatedBytes() - before.inUseBytes();
        if (freeBytes < minFreeBytes) {
            phase = Phase.OVER;
            LOG.info("the store is not defragmented at this start free-bytes={} threshold-bytes={}", freeBytes, minFreeBytes);
            return;
        }
        phase = Phase.ASKED;
        LOG.info("defragmenting the store free-bytes={} threshold-bytes={}", freeBytes, minFreeBytes);
        defragment.accept(Reply.of(_ -> {
            phase = Phase.OVER;
            LOG.info("defragmented the store before-bytes={}", before.allocatedBytes());
        }, this::onRefusal));
    }

    private void onRefusal(Refusal refusal) {
        boolean mayPass = refusal.code() == StatusCode.UNAVAILABLE || refusal.equals(Refusals.TOO_MANY_REQUESTS);
        phase = mayPass ? Phase.WAITING : Phase.OVER;
        if (!mayPass) {
            LOG.warn("the store was not defragmented error=\"{}\"", refusal.text());
        }
    }
}
