package io.tenon.testkit.state;

import com.google.protobuf.ByteString;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.config.Compat;
import io.tenon.api.consensus.ConfChange;
import io.tenon.api.consensus.ConfState;
import io.tenon.spi.state.AlarmPort;
import io.tenon.spi.state.ApplyContext;
import io.tenon.spi.state.EventPort;
import io.tenon.spi.state.KeyspacePort;
import io.tenon.spi.state.LeasePort;
import io.tenon.spi.state.MembershipPort;
import io.tenon.spi.state.PermissionPort;
import io.tenon.spi.state.Ports;
import io.tenon.spi.state.RequestKind;
import io.tenon.spi.state.StateMachine;
import io.tenon.spi.state.V2Port;
import io.tenon.wire.etcdserverpb.AlarmMember;
import io.tenon.wire.etcdserverpb.AlarmType;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.Request;
import io.tenon.wire.etcdserverpb.RequestHeader;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Ports of the test's machines, and fakes for the others. */
final class FakePorts implements Ports {
    private final FakeLeases fakeLeases = new FakeLeases();
    private final FakeMembership fakeMembership = new FakeMembership();
    private final RecordedEvents recordedEvents = new RecordedEvents();
    private final List<StateMachine> machines;

    FakePorts(List<StateMachine> machines) {
        this.machines = machines;
    }

    FakeLeases fakeLeases() {
        return fakeLeases;
    }

    /** Sets the release of the cluster that the fake membership has. */
    void release(Compat release) {
        fakeMembership.release = release;
    }

    void besideEtcd(Compat version) {
        fakeMembership.ofEtcd = Optional.of(version);
    }

    RecordedEvents recordedEvents() {
        return recordedEvents;
    }

    /** The first machine that offers a port, or the fake. */
    private <T> T port(Class<T> type, T fake) {
        return machines.stream().filter(type::isInstance).map(type::cast).findFirst().orElse(fake);
    }

    @Override
    public KeyspacePort keyspace() {
        return port(KeyspacePort.class, EmptyKeyspace.EMPTY);
    }

    @Override
    public LeasePort leases() {
        return port(LeasePort.class, fakeLeases);
    }

    @Override
    public AlarmPort alarms() {
        return port(AlarmPort.class, NoAlarms.NO_ALARMS);
    }

    @Override
    public MembershipPort membership() {
        return port(MembershipPort.class, fakeMembership);
    }

    @Override
    public EventPort events() {
        return port(EventPort.class, recordedEvents);
    }

    @Override
    public V2Port v2() {
        return port(V2Port.class, NoTree.NO_TREE);
    }

    @Override
    public PermissionPort permissions() {
        return port(PermissionPort.class, AuthOff.AUTH_OFF);
    }

    /** A keyspace in which nothing was ever written. */
    private enum EmptyKeyspace implements KeyspacePort {
        EMPTY;

        @Override
        public long revision() {
            return 1;
        }

        @Override
        public long delete(ApplyContext context, List<ByteString> keys) {
            throw new IllegalStateException("nothing to delete");
        }
    }

    private enum AuthOff implements PermissionPort {
        AUTH_OFF;

        @Override
        public void check(ApplyContext context, RequestKind kind, InternalRaftRequest request) {
            // All requests are permitted.
        }

        @Override
        public RequestHeader asRoot() {
            return RequestHeader.getDefaultInstance();
        }
    }

    /** The tree of an unused v2 API, which does not count the changes of the membership either. */
    private enum NoTree implements V2Port {
        NO_TREE;

        @Override
        public long index() {
            return 0;
        }

        @Override
        public void mirrored(ApplyContext context, int changes) {
            // Counted by the tree, which is not here.
        }

        @Override
        public SortedMap<String, ByteString> snapshotNodes() {
            return new TreeMap<>();
        }

        @Override
        public long snapshotBytes() {
            return 0;
        }

        @Override
        public boolean fitsSnapshot() {
            return true;
        }

        @Override
        public boolean isSnapshotComplete() {
            return true;
        }
    }

    private enum NoAlarms implements AlarmPort {
        NO_ALARMS;

        @Override
        public boolean active(AlarmType type) {
            return false;
        }

        @Override
        public List<AlarmMember> alarms() {
            return List.of();
        }
    }

    /** A cluster that has a release and no members. */
    private static final class FakeMembership implements MembershipPort {
        private Compat release = Compat.V3_5;
        private Optional<Compat> ofEtcd = Optional.empty();

        @Override
        public Compat release() {
            return release;
        }

        @Override
        public boolean peersFollow(PeerRule rule, ApplyContext context, InternalRaftRequest request) {
            return ofEtcd.map(version -> version.atLeast(Compat.V3_7))
                    .orElseGet(() -> rule == PeerRule.CHECKS_PERMISSIONS_OF_RANGES || release().atLeast(Compat.V3_7));
        }

        @Override
        public Outcome applyConfChange(ApplyContext context, ConfChange change) {
            throw new IllegalStateException("no machine of this test knows members");
        }

        @Override
        public void storeConfState(ApplyContext context, ConfState confState) {
            throw new IllegalStateException("no machine of this test knows members");
        }

        @Override
        public ConfState confState() {
            return ConfState.EMPTY;
        }

        @Override
        public List<ClusterMember> members() {
            return List.of();
        }

        @Override
        public Set<Long> removed() {
            return Set.of();
        }

        @Override
        public Object applyV2(ApplyContext context, Request request) {
            throw new IllegalStateException("no machine of this test knows members");
        }

        @Override
        public ByteString snapshotData() {
            return ByteString.EMPTY;
        }
    }
}
