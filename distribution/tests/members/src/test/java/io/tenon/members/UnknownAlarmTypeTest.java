package io.tenon.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.harness.RawCalls;
import io.tenon.wire.etcdserverpb.AlarmMember;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AlarmRequest.AlarmAction;
import io.tenon.wire.etcdserverpb.AlarmResponse;
import io.tenon.wire.etcdserverpb.AlarmType;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** From 3.6 on, a downgrade crashes each member of etcd whose log has an alarm of an unknown type. */
class UnknownAlarmTypeTest {
    private static final long MEMBER = 0x1234_5678_9abcL;

    @TempDir
    private Path data;

    @ParameterizedTest
    @EnumSource(names = {"GET", "DEACTIVATE"})
    void requestMatchesNoAlarmAndIsNotLogged(AlarmAction action) throws Exception {
        AlarmRequest raise = AlarmRequest.newBuilder().setAction(AlarmAction.ACTIVATE).setMemberID(MEMBER).setAlarm(AlarmType.NOSPACE).build();
        AlarmRequest unknown = AlarmRequest.newBuilder().setAction(action).setMemberID(MEMBER).setAlarmValue(-1).build();
        try (ServedMember member = new ServedMember(data, Map.of())) {
            List<AlarmMember> raised = alarms(member, raise);
            assertEquals(1, raised.size());
            assertEquals(List.of(), alarms(member, unknown));
            assertEquals(raised, alarms(member, AlarmRequest.getDefaultInstance()));
        }
        assertTrue(isLogged(raise));
        assertFalse(isLogged(unknown));
    }

    private static List<AlarmMember> alarms(ServedMember member, AlarmRequest request) throws IOException {
        RawCalls.Reply reply = member.serve(calls -> calls.unary("Maintenance/Alarm", request.toByteArray()));
        assertTrue(reply.isOk(), reply::verdict);
        return AlarmResponse.parseFrom(reply.messages().getFirst()).getAlarmsList();
    }

    private boolean isLogged(AlarmRequest request) throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            for (Path segment : files.filter(file -> file.toString().endsWith(".wal")).toList()) {
                if (Files.readString(segment, StandardCharsets.ISO_8859_1).contains(request.toByteString().toString(StandardCharsets.ISO_8859_1))) {
                    return true;
                }
            }
        }
        return false;
    }
}
