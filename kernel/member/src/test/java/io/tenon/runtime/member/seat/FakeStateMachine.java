package io.tenon.runtime.member.seat;

import static org.junit.jupiter.api.Assertions.fail;

import com.google.protobuf.ByteString;
import io.tenon.runtime.member.TestMachine;
import io.tenon.spi.state.ApplyContext;
import io.tenon.spi.state.Handover;
import io.tenon.spi.state.KeyspacePort;
import io.tenon.spi.state.Ports;
import io.tenon.spi.storage.EngineView;
import java.util.List;
import java.util.Optional;

/** A state machine that records its calls. */
class FakeStateMachine extends TestMachine implements KeyspacePort {
    /** A version that cannot take over the state of another one. */
    static final int FOREIGN = 9;

    private final List<String> happened;
    private final int version;

    FakeStateMachine(List<String> happened, String id, int order, int version) {
        super(id, order);
        this.happened = happened;
        this.version = version;
    }

    @Override
    public void restore(EngineView view, Ports ports) {
        happened.add(id() + version + " restored");
    }

    @Override
    public Optional<Handover> handOver() {
        return Optional.of(new Handover(id(), version, "state"));
    }

    @Override
    public boolean takeOver(Handover handover, Ports ports) {
        if (version == FOREIGN) {
            return false;
        }
        happened.add(id() + version + " took over from " + handover.format());
        return true;
    }

    @Override
    public long revision() {
        return 1;
    }

    @Override
    public long delete(ApplyContext context, List<ByteString> keys) {
        return fail("nothing is deleted here");
    }
}
