package io.tenon.members;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.harness.RawCalls;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AlarmRequest.AlarmAction;
import io.tenon.wire.etcdserverpb.AlarmType;
import io.tenon.wire.etcdserverpb.StatusResponse;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AlarmLimitTest {
    private static final int MAX_ALARMS = 256;

    @TempDir
    private Path data;

    @Test
    void onlyAMemberGetsANewAlarmBeyondTheLimit() throws Exception {
        try (ServedMember member = new ServedMember(data, Map.of())) {
            for (int id = 1; id <= MAX_ALARMS; id++) {
                assertTrue(alarm(member, AlarmAction.ACTIVATE, id).isOk());
            }
            RawCalls.Reply refused = alarm(member, AlarmAction.ACTIVATE, MAX_ALARMS + 1);
            assertTrue(refused.verdict().contains("too many alarms"), refused::verdict);
            assertTrue(alarm(member, AlarmAction.ACTIVATE, 1).isOk(), "an active alarm");
            RawCalls.Reply status = member.serve(calls -> calls.unary("Maintenance/Status", new byte[0]));
            long ownId = StatusResponse.parseFrom(status.messages().getFirst()).getHeader().getMemberId();
            assertTrue(alarm(member, AlarmAction.ACTIVATE, ownId).isOk());
            assertTrue(alarm(member, AlarmAction.DEACTIVATE, 1).isOk());
        }
    }

    private static RawCalls.Reply alarm(ServedMember member, AlarmAction action, long id) {
        AlarmRequest request = AlarmRequest.newBuilder().setAction(action).setMemberID(id).setAlarm(AlarmType.NOSPACE).build();
        return member.serve(calls -> calls.unary("Maintenance/Alarm", request.toByteArray()));
    }
}
