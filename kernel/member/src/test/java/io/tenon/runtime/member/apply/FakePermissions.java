package io.tenon.runtime.member.apply;

import io.tenon.api.Refusals;
import io.tenon.runtime.member.TestMachine;
import io.tenon.spi.state.AlarmPort;
import io.tenon.spi.state.ApplyContext;
import io.tenon.spi.state.PermissionPort;
import io.tenon.spi.state.RequestKind;
import io.tenon.wire.etcdserverpb.AlarmMember;
import io.tenon.wire.etcdserverpb.AlarmType;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.RequestHeader;
import java.util.List;

/** Alarms and permissions as a test sets them: only {@code root} may do anything. */
final class FakePermissions extends TestMachine implements AlarmPort, PermissionPort {
    static final long REVISION = 7;

    boolean authOn = true;
    /** The only user with permissions. */
    String permitted = "root";
    /** An alarm is in force that suspends permissions. */
    boolean alarmed;
    boolean mayBeAlarmed = true;

    FakePermissions() {
        super("users", 25);
    }

    @Override
    public void check(ApplyContext context, RequestKind kind, InternalRaftRequest request) {
        if (authOn && !request.getHeader().getUsername().equals(permitted)) {
            throw Refusals.PERMISSION_DENIED.asException();
        }
    }

    @Override
    public RequestHeader asRoot() {
        return authOn ? RequestHeader.newBuilder().setUsername("root").setAuthRevision(REVISION).build() : RequestHeader.getDefaultInstance();
    }

    @Override
    public boolean active(AlarmType type) {
        return false;
    }

    @Override
    public List<AlarmMember> alarms() {
        return List.of();
    }

    @Override
    public boolean overridesPermissions() {
        return alarmed;
    }

    @Override
    public boolean mayOverridePermissions() {
        return mayBeAlarmed;
    }
}
