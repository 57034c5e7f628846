package io.tenon.members;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.CallContext;
import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.LogMark;
import io.tenon.cluster.EtcdDatabase;
import io.tenon.runtime.member.bootstrap.StartRefusedException;
import io.tenon.runtime.member.folder.DataDirectory;
import io.tenon.runtime.member.folder.EngineOpener;
import io.tenon.runtime.member.folder.LocalEngineDirectory;
import io.tenon.runtime.member.snapshot.EtcdDatabaseFiles;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.BucketTally;
import io.tenon.spi.storage.RowVisitor;
import io.tenon.spi.storage.export.ExportSource;
import io.tenon.storage.memory.MemoryEngine;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.wire.etcdserverpb.MemberAddRequest;
import io.tenon.wire.etcdserverpb.MemberAddResponse;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Members start with a restored database and without a log, as after a restore that was not given their {@code --wal-dir}. */
@Tag("full")
class RestoredDatabaseTest {
    private static final String KEY = "restored";

    @TempDir
    private Path folder;

    /** Writes a database with one key into a data directory. */
    private static Path restore(Path data, LogMark place) throws IOException {
        ExportSource rows = new ExportSource() {
            @Override
            public void scan(Bucket bucket, RowVisitor visitor) {
                if (bucket == Bucket.KEY) {
                    KeyValue value = KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(KEY)).setCreateRevision(2).setModRevision(2).setVersion(1).build();
                    visitor.row(ByteBuffer.allocate(17).putLong(2).put((byte) '_').array(), value.toByteArray());
                } else if (bucket == Bucket.META) {
                    visitor.row("consistent_index".getBytes(US_ASCII), ByteBuffer.allocate(Long.BYTES).putLong(place.index()).array());
                    visitor.row("term".getBytes(US_ASCII), ByteBuffer.allocate(Long.BYTES).putLong(place.term()).array());
                }
            }

            @Override
            public BucketTally tally(Bucket bucket) {
                throw new AssertionError("a database has no tallies");
            }
        };
        try (OutputStream out = Files.newOutputStream(Files.createDirectories(data.resolve("member/snap")).resolve("db"))) {
            new EtcdDatabase().file(rows).writeTo(out);
        }
        return data;
    }

    /** Two members, which have a leader and a write before the third one starts. */
    private static ManualCluster startTwo(Path base, LogMark place) throws Exception {
        for (String name : List.of("a", "b", "c")) {
            restore(base.resolve(name), place);
        }
        ManualCluster cluster = new ManualCluster(base, new MemoryEngine(), List.of("a", "b"));
        cluster.fill("later", 1);
        return cluster;
    }

    /** The restore was given the member alone, or all three. */
    @ParameterizedTest
    @ValueSource(longs = {1, 3})
    void threeMembersAndALaterOneHaveTheRestoredKey(long restoredMembers) throws Exception {
        ManualCluster cluster = startTwo(folder, new LogMark(1, restoredMembers));
        cluster.start("c", folder.resolve("c"));
        cluster.converge();
        RecordedReply<MemberAddResponse> added = new RecordedReply<>();
        cluster.leader().cluster.memberAdd(MemberAddRequest.newBuilder().addPeerURLs("http://localhost:4").setIsLearner(true).build(),
                new CallContext(Runnable::run, ""), added);
        cluster.until("a learner is added", added::done);
        InProcessMember learner = cluster.join("d", ManualCluster.INITIAL + ",d=http://localhost:4", folder.resolve("d"));
        cluster.until("the learner has caught up", () -> learner.applied() == cluster.leader().applied());
        for (InProcessMember member : cluster.members.values()) {
            assertEquals(1, member.read(KEY, true).answer().count(), member.name);
        }
        cluster.stop();
    }

    @Test
    void crashAtAnyPointOfTheFirstStartKeepsTheKey() throws Exception {
        List<String> places = startThird(Integer.MAX_VALUE);
        assertTrue(places.containsAll(List.of("after making a folder", "before MANIFEST", "after MANIFEST")), places.toString());
        for (int at = 1; at <= places.size(); at++) {
            startThird(at);
        }
    }

    private List<String> startThird(int crashAt) throws Exception {
        Path base = folder.resolve("run" + crashAt);
        ManualCluster cluster = startTwo(base, new LogMark(1, 1));
        List<String> passed = new ArrayList<>();
        if (crashAt == Integer.MAX_VALUE) {
            cluster.startCrashing("c", base.resolve("c"), crashAt, passed).stop();
        } else {
            assertThrows(CrashPoints.Crash.class, () -> cluster.startCrashing("c", base.resolve("c"), crashAt, passed));
        }
        InProcessMember restarted = cluster.start("c", base.resolve(crashAt == Integer.MAX_VALUE ? "c" : "c-crashed"));
        cluster.converge();
        assertEquals(1, restarted.read(KEY, true).answer().count());
        cluster.stop();
        return passed;
    }

    /** A managed member must not found a cluster with it, and the database of an etcd before 3.5 has no term. */
    @ParameterizedTest
    @CsvSource({"1,tenon-peers,http://localhost:2380", "0,name,default"})
    void unusableDatabaseIsRefusedBeforeALogIsMade(long term, String flag, String value) throws IOException {
        NodeConfig config = Flags.parse(Map.of("data-dir", restore(folder, new LogMark(term, 1)).toString(), flag, value));
        DataDirectory data = DataDirectory.of(config);
        data.create();
        EtcdDatabaseFiles files = EtcdDatabaseFiles.in(data.snap());
        files.form(Optional.of(new EtcdDatabase()));
        String refusal = assertThrows(StartRefusedException.class, new EngineOpener(config, new LocalEngineDirectory(data), files)::beforeNewLog).getMessage();
        assertTrue(refusal.contains("tenon util snapshot restore"), refusal);
    }
}
