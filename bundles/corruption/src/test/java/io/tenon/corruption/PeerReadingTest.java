package io.tenon.corruption;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.comparison.ComparedMember.Verdict;
import io.tenon.spi.transport.PeerAnswer;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerReadingTest {

    @ParameterizedTest
    @CsvSource({"503, not served at the moment, NO_HASH, ''", "400, mvcc: required revision has been compacted, NOT_COMPARED, etcd 3.5.16",
        "400, mvcc: required revision is a future revision, BEHIND, etcd 3.5.16"})
    void onlyAnAnswerOfEtcdNamesEtcd(int status, String text, Verdict verdict, String program) {
        PeerReading reading = PeerReading.of(new ClusterMember(2, List.of(), false, "b", List.of()), PeerAnswer.text(status, text))
                .withVersion(PeerAnswer.text(200, "{\"etcdserver\":\"3.5.16\"}"));
        assertEquals(List.of(verdict, program), List.of(reading.otherwise(), reading.program()));
    }
}
