package io.tenon.chaos.odd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.TextFormat;
import io.tenon.harness.EtcdVersion;
import io.tenon.harness.ServerKind;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RequestGeneratorTest {
    private static final int ETCD = 0;

    private static List<GeneratedRequest> requests(Set<ServerKind> oddReceivers, long revision) {
        RequestGenerator generator = new RequestGenerator(new RequestGenerator.Setting(List.of(ServerKind.ETCD, ServerKind.TENON), oddReceivers,
                EtcdVersion.V3_6, Set.of(), "http://127.0.0.1:1"), new RequestGenerator.Round(1, RequestGenerator.Authentication.ON, 7));
        return Stream.generate(() -> generator.next(revision)).limit(300).toList();
    }

    @Test
    void seedRepeatsRequests() {
        assertEquals(requests(Set.of(ServerKind.values()), 50), requests(Set.of(ServerKind.values()), 50));
    }

    @Test
    void oddRequestsGoOnlyToChosenPrograms() {
        List<GeneratedRequest> requests = requests(Set.of(ServerKind.TENON), 50);
        assertEquals(Set.of(GeneratedRequest.Form.GRPC),
                requests.stream().filter(request -> request.member() == ETCD).map(GeneratedRequest::form).collect(Collectors.toSet()));
        assertEquals(Set.of(GeneratedRequest.Form.values()),
                requests.stream().filter(request -> request.member() != ETCD).map(GeneratedRequest::form).collect(Collectors.toSet()));
    }

    @Test
    void oldRangeBesideWriteHarmsOnlyOlderVersions() throws TextFormat.ParseException {
        TxnRequest transaction = TextFormat.parse("success{request_put{key:'a'}} failure{request_range{key:'a' revision:1}}", TxnRequest.class);
        assertTrue(EtcdFaults.harms(transaction, EtcdVersion.V3_6));
        assertFalse(EtcdFaults.harms(transaction, EtcdVersion.V3_7));
    }
}
