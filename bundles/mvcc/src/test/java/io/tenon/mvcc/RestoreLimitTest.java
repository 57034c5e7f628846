package io.tenon.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.tenon.api.kv.RangeResult;
import io.tenon.api.memory.StateTooLargeException;
import io.tenon.spi.storage.EngineView;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.wire.etcdserverpb.RangeRequest;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A restore of the keyspace takes no more heap than the member has (ADR 100). */
class RestoreLimitTest {
    private static final int KEYS = 100;
    private static final long MIB = 1 << 20;

    private final MvccNode node = MvccNode.start();

    /** The keys take a little more than 3 MiB, and reserve a quarter of that. */
    @BeforeEach
    void fill() {
        for (int key = 0; key < KEYS; key++) {
            node.put(key + "k".repeat(32 << 10), "v");
        }
    }

    private void withStore(Consumer<EngineView> user) {
        node.state.restore(view -> {
            user.accept(view);
            return view;
        });
    }

    @Test
    void keyspaceThatFitsIsRestored() {
        withStore(view -> assertEquals(KEYS, Restore.from(view, node.state.ports().leases(), MIB, 5 * MIB).keyspace().index().current().size()));
    }

    @Test
    void refusalNamesTheSizeOfTheWholeState() {
        for (long maxBytes : List.of(2 * MIB, 4 * MIB)) {
            withStore(view -> assertEquals(new StateTooLargeException(4 * MIB).getMessage(),
                    assertThrows(StateTooLargeException.class, () -> Restore.from(view, node.state.ports().leases(), MIB, maxBytes)).getMessage()));
        }
    }

    @Test
    void oldIndexIsReleasedAndReadsWaitForTheNewOne() {
        List<RecordedReply<RangeResult>> reads = new ArrayList<>();
        long revision = node.mvcc.revision();
        node.state.restore(view -> (EngineView) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {EngineView.class}, (_, method, values) -> {
            if (method.getName().equals("scanKeyspace")) {
                assertEquals(0, node.mvcc.heapBytes() / 1024 + node.mvcc.reads().newest().index().size());
                assertEquals(revision, node.mvcc.revision());
                reads.add(node.range(RangeRequest.newBuilder().setKey(MvccNode.bytes("0")).setRangeEnd(MvccNode.bytes("a")).setCountOnly(true)
                        .setSerializable(true).build()));
            }
            return method.invoke(view, values);
        }));
        node.workers.runAll();
        assertEquals(KEYS, reads.getFirst().answer().count());
    }
}
