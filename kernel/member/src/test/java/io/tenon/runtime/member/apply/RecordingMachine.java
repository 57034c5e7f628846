package io.tenon.runtime.member.apply;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.runtime.member.TestMachine;
import io.tenon.spi.state.ApplyContext;
import io.tenon.spi.state.KeyspacePort;
import io.tenon.spi.state.Ports;
import io.tenon.spi.state.RequestKind;
import io.tenon.spi.state.Rows;
import io.tenon.spi.storage.EngineView;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.PutResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Applies puts by recording the order of events; refuses a put of the key "refused". */
final class RecordingMachine extends TestMachine implements KeyspacePort {
    final List<String> happened = new ArrayList<>();
    /** Runs while an entry is being applied. */
    Runnable meanwhile = () -> { };
    /** Whether it does not depend on time; then it also records ticks. */
    boolean atRest;
    private long revision = 1;

    RecordingMachine() {
        super("mvcc", 30);
    }

    @Override
    public Set<RequestKind> kinds() {
        return Set.of(RequestKind.PUT);
    }

    @Override
    public void restore(EngineView view, Ports ports) {
        happened.add("restore");
    }

    @Override
    public Object apply(ApplyContext context, RequestKind kind, InternalRaftRequest request) {
        String key = request.getPut().getKey().toStringUtf8();
        happened.add("apply " + key + (context.answered() ? " awaited" : ""));
        meanwhile.run();
        if (key.equals("refused")) {
            throw Refusals.KEY_NOT_FOUND.asException();
        }
        revision++;
        return PutResponse.newBuilder().setHeader(context.header(revision)).build();
    }

    @Override
    public void tick(ApplyContext context, long nowNanos) {
        if (atRest) {
            happened.add("tick");
        }
    }

    @Override
    public boolean isAtRest() {
        return atRest;
    }

    @Override
    public void publish(Rows rows) {
        happened.add("publish");
    }

    @Override
    public long revision() {
        return revision;
    }

    @Override
    public long delete(ApplyContext context, List<ByteString> keys) {
        throw new AssertionError("not asked for in these tests");
    }
}
