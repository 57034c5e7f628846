package io.tenon.runtime.member;

import io.tenon.spi.state.ApplyContext;
import io.tenon.spi.state.Ports;
import io.tenon.spi.state.RequestKind;
import io.tenon.spi.state.StateMachine;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import java.util.Set;

/** A state machine without state; a test overrides what it looks at. */
public abstract class TestMachine implements StateMachine {
    private final String id;
    private final int order;

    protected TestMachine(String id, int order) {
        this.id = id;
        this.order = order;
    }

    @Override
    public final String id() {
        return id;
    }

    @Override
    public final int order() {
        return order;
    }

    @Override
    public Set<RequestKind> kinds() {
        return Set.of();
    }

    @Override
    public Set<Bucket> buckets() {
        return Set.of();
    }

    @Override
    public void restore(EngineView view, Ports ports) {
        // Nothing is stored.
    }

    @Override
    public Object apply(ApplyContext context, RequestKind kind, InternalRaftRequest request) {
        throw new AssertionError("nothing is applied here");
    }
}
