package io.tenon.runtime.member.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.tenon.api.Refusals;
import io.tenon.runtime.member.proposal.RequestCodec;
import io.tenon.testkit.RecordedMetrics;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ApplyTimesTest {
    /** Shown by etcd 3.5.16 after requests of every kind. */
    private static final String OPERATIONS = """
            Alarm AuthDisable AuthEnable AuthRoleAdd AuthRoleDelete AuthRoleGet AuthRoleGrantPermission AuthRoleList AuthRoleRevokePermission AuthUserAdd
            AuthUserChangePassword AuthUserDelete AuthUserGet AuthUserGrantRole AuthUserList AuthUserRevokeRole Authenticate Compaction DeleteRange LeaseGrant
            LeaseRevoke Put Txn unknown
            """;
    /** Of requests that were not sent to it. */
    private static final Set<String> OTHERS = Set.of("AuthStatus", "LeaseCheckpoint", "Range");

    private final ApplyTimes times = new ApplyTimes();

    private void apply(InternalRaftRequest request, Object answer) {
        times.record(RequestCodec.kindOf(request).orElseThrow(), request, answer, 1);
    }

    private static String series(String operation, boolean success, String version) {
        return "etcd_server_apply_duration_seconds" + List.of("op", operation, "success", Boolean.toString(success), "version", version);
    }

    @Test
    void operationsHaveTheNamesOfEtcd() {
        for (FieldDescriptor field : InternalRaftRequest.getDescriptor().getFields()) {
            InternalRaftRequest request = field.getJavaType() != FieldDescriptor.JavaType.MESSAGE ? InternalRaftRequest.getDefaultInstance()
                    : InternalRaftRequest.newBuilder().setField(field, InternalRaftRequest.newBuilder().newBuilderForField(field).build()).build();
            if (!request.hasV2() && RequestCodec.kindOf(request).isPresent()) {
                apply(request, "done");
            }
        }
        Set<String> expected = new TreeSet<>(List.of(OPERATIONS.strip().split("\\s+")));
        expected.addAll(OTHERS);
        assertEquals(expected.stream().map(name -> series(name, true, "v3")).collect(Collectors.toCollection(TreeSet::new)),
                RecordedMetrics.of(times::report).keySet());
    }

    @Test
    void requestsOfV2AreNamedByTheirMethod() {
        for (String method : List.of("PUT", "DELETE", "POST", "QGET", "SYNC", "made up", "another")) {
            InternalRaftRequest.Builder request = InternalRaftRequest.newBuilder();
            request.getV2Builder().setMethod(method);
            apply(request.build(), "done");
        }
        assertEquals(Set.of(series("PUT", true, "v2"), series("DELETE", true, "v2"), series("POST", true, "v2"), series("QGET", true, "v2"),
                series("SYNC", true, "v2"), series("unknown", true, "v2")), RecordedMetrics.of(times::report).keySet());
    }

    /** As etcd counts them. */
    @Test
    void repeatedCompactionCountsAsSuccess() {
        InternalRaftRequest.Builder request = InternalRaftRequest.newBuilder();
        request.getCompactionBuilder().setRevision(2);
        apply(request.build(), Refusals.COMPACTED);
        apply(request.build(), Refusals.FUTURE_REVISION);
        assertEquals(Set.of(series("Compaction", true, "v3"), series("Compaction", false, "v3")), RecordedMetrics.of(times::report).keySet());
    }
}
