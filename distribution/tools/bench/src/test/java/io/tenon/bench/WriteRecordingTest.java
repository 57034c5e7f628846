package io.tenon.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.google.protobuf.ByteString;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.mvccpb.Event;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WriteRecordingTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("/registry/pods/a/b");
    private static final ByteString VALUE = ByteString.copyFromUtf8("a pod of some bytes");
    private static final WriteRecording RECORDING = new WriteRecording(List.of(
            Event.newBuilder().setKv(KeyValue.newBuilder().setKey(KEY).setValue(VALUE).setVersion(1)).build(),
            Event.newBuilder().setType(Event.EventType.DELETE).setKv(KeyValue.newBuilder().setKey(KEY)).build()));

    @Test
    void savedWritesAreReplayedAsTransactions(@TempDir Path folder) throws IOException {
        RECORDING.write(folder.resolve("writes"));
        List<byte[]> requests = WriteRecording.read(folder.resolve("writes")).requests();
        assertEquals(VALUE, TxnRequest.parseFrom(requests.getFirst()).getSuccess(0).getRequestPut().getValue());
        assertEquals(KEY, TxnRequest.parseFrom(requests.getLast()).getSuccess(0).getRequestDeleteRange().getKey());
    }

    @Test
    void randomValuesKeepTheirLengthAndDoNotRepeat() {
        SplittableRandom random = new SplittableRandom(1);
        ByteString first = RECORDING.withRandomValues(random).events().getFirst().getKv().getValue();
        assertEquals(VALUE.size(), first.size());
        assertNotEquals(first, RECORDING.withRandomValues(random).events().getFirst().getKv().getValue());
    }
}
