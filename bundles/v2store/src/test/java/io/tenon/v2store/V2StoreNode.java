package io.tenon.v2store;

import com.google.protobuf.ByteString;
import io.tenon.api.v2.V2Result;
import io.tenon.api.v2.V2Tree;
import io.tenon.spi.state.RequestKind;
import io.tenon.testkit.state.ImmediateProposals;
import io.tenon.testkit.state.MemoryTables;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.testkit.state.StateNode;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.Request;
import java.lang.reflect.Proxy;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;

/** A v2 machine on a node in memory. */
final class V2StoreNode {
    static final long NOW_NANOS = 1_800_000_000_000_000_000L;

    final ImmediateProposals proposals = new ImmediateProposals();
    /** The tree that gets the calls after the handover. */
    final AtomicReference<V2Tree> successor = new AtomicReference<>();
    final V2StoreMachine machine = new V2StoreMachine(proposals, V2Support.EVERYWHERE, (V2Tree) Proxy.newProxyInstance(V2Tree.class.getClassLoader(),
            new Class<?>[] {V2Tree.class}, (self, method, arguments) -> method.invoke(successor.get(), arguments)), () -> NOW_NANOS);
    final StateNode node;

    V2StoreNode(MemoryTables tables) {
        node = StateNode.start(tables, machine);
        proposals.connect(node);
    }

    /** A new tree, after this number of changes of the membership. */
    V2StoreNode(int mirrored) {
        this(new MemoryTables());
        node.within(context -> machine.mirrored(context, mirrored));
    }

    Object apply(Request request) {
        return node.apply(InternalRaftRequest.newBuilder().setV2(request).build());
    }

    Object put(String path, String value) {
        return apply(Request.newBuilder().setMethod("PUT").setPath(path).setVal(value).build());
    }

    Object put(String path, String value, long expireNanos) {
        return apply(Request.newBuilder().setMethod("PUT").setPath(path).setVal(value).setExpiration(expireNanos).build());
    }

    void takeSnapshot(String json) {
        node.within(context -> machine.restoreFromSnapshot(context, ByteString.copyFromUtf8(json)));
    }

    /** Passes an entry that was logged after the snapshot. */
    void missed(RequestKind kind, InternalRaftRequest request) {
        node.within(context -> machine.missed(context, kind, request));
    }

    V2StoreNode restarted() {
        return new V2StoreNode(node.saved());
    }

    /** The index, and the tree as a snapshot has it. */
    String told() {
        return machine.index() + " " + snapshotNodes();
    }

    SortedMap<String, String> snapshotNodes() {
        SortedMap<String, String> texts = new TreeMap<>();
        machine.snapshotNodes().forEach((name, json) -> texts.put(name, json.toStringUtf8()));
        return texts;
    }

    V2Result read(String path, long maxBytes) {
        return RecordedReply.<V2Result>of(reply -> machine.read(path, V2Tree.Depth.EVERYTHING, maxBytes, reply)).answer();
    }
}
