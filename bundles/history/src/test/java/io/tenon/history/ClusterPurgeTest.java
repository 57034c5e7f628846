package io.tenon.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.api.cluster.Cluster;
import io.tenon.api.history.PurgeRequest;
import io.tenon.api.history.PurgeResult;
import io.tenon.api.history.RestoreRequest.Mode;
import io.tenon.api.loop.LoopHost;
import io.tenon.api.swap.PreviousStore;
import io.tenon.bolt.BoltSource;
import io.tenon.bolt.BoltWriter;
import io.tenon.history.PurgeMessages.Question;
import io.tenon.history.ScheduledSnapshots.Listing;
import io.tenon.history.ScheduledSnapshots.Saved;
import io.tenon.spi.history.HistoryArchive;
import io.tenon.spi.storage.RowKeys;
import io.tenon.spi.transport.LocalMember;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerBook;
import io.tenon.spi.transport.PeerLinks;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.spi.transport.PeerVersion;
import io.tenon.wire.etcdserverpb.Member;
import io.tenon.wire.etcdserverpb.MemberListResponse;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.LongBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two members with their files. The first one gets the commands. */
class ClusterPurgeTest {
    private static final long CLUSTER = 7;
    private static final PurgeRequest.Key TOKEN = new PurgeRequest.Key(ByteString.copyFromUtf8("/app/token"));

    @TempDir
    private Path folder;
    private Node first;
    private Node second;
    /** The peer port of the second member. */
    private BiConsumer<PeerRequest, Reply<PeerAnswer>> port = (request, reply) -> second.endpoint.handle(request, reply);
    private PeerVersion.Program program = PeerVersion.Program.TENON;

    private final class Node {
        final RecordedMember files;
        final Path data;
        final RecorderThread thread;
        final ClusterPurge purge;
        final PurgeEndpoint endpoint;
        final List<Saved> snapshots = new ArrayList<>();
        ClusterPurge.CatchUp catchUp = Optional::empty;
        Optional<HistoryArchive> archive = Optional.empty();
        String snapshotFolder = "";
        Optional<PreviousStore> previous = Optional.empty();
        Map<String, String> flagsOfStoppedBackup = Map.of("tenon-backup-url", "", "tenon-snapshot-every", "0s");

        Node(String name, long id) throws IOException {
            data = folder.resolve(name);
            files = new RecordedMember(Files.createDirectories(data.resolve("member/tenon/history")));
            thread = new RecorderThread(fake(LoopHost.class, (_, _, arguments) -> {
                Thread.startVirtualThread((Runnable) arguments[1]);
                return null;
            }), () -> files.open);
            LocalMember self = new LocalMember(id, CLUSTER);
            var page = new PeerBook.Page(List.of(new PeerAddress(1, List.of()), new PeerAddress(2, List.of(URI.create("http://second")))), Set.of());
            var peers = new PeerPurges(self, fake(PeerBook.class, (_, _, _) -> page), (_, request, _, reply) -> port.accept(request, reply),
                    fake(PeerLinks.class, (_, _, _) -> Optional.of(new PeerVersion(program, 3, 5))), fake(Cluster.class, ClusterPurgeTest::listMembers));
            purge = new ClusterPurge(new ClusterPurge.Member(name, data, () -> catchUp.await(), () -> archive, () -> new Listing(snapshots, List.of()),
                    () -> snapshotFolder, () -> previous, () -> ClusterPurge.asksForBackup(flagsOfStoppedBackup), BackupKeys.Access.of(List.of())), thread, peers);
            endpoint = new PurgeEndpoint(self, purge::runForPeer);
        }

        long values() {
            return files.open.bin().size().keys();
        }
    }

    private static <T> T fake(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @SuppressWarnings("unchecked")
    private static Object listMembers(Object cluster, Method method, Object[] arguments) {
        ((Reply<MemberListResponse>) arguments[2]).accept(MemberListResponse.newBuilder().addMembers(Member.newBuilder().setID(2).setName("second")).build());
        return null;
    }

    /** The line of the token has another key, a range between the two, and the number 2 on the first member, and 3 on the second. */
    @BeforeEach
    void deleteAndCompact() throws IOException {
        first = new Node("first", 1);
        second = new Node("second", 2);
        for (Node node : List.of(first, second)) {
            node.files.delete("plain", "/other/a");
            node.files.seconds += node.equals(second) ? 2 * DeletedGroups.SECONDS_OF_GROUP : 0;
            node.files.delete("plain", "/other/b");
            node.files.delete("hunter2", "/app/token");
            node.files.delete("plain", "/app/x", "/app/y");
            node.files.delete("hunter3", "/app/key");
            node.files.compact();
        }
    }

    @AfterEach
    void stop() throws InterruptedException {
        for (Node node : List.of(first, second)) {
            node.endpoint.close();
            node.thread.close();
        }
    }

    private PurgeResult purge(PurgeRequest.Target target, Mode mode) throws InterruptedException {
        return first.purge.run(new PurgeRequest(target, mode), _ -> { });
    }

    private List<String> remaining(PurgeRequest.Target target) throws InterruptedException {
        return purge(target, Mode.WRITE).remaining().stream().map(one -> one.member() + " " + one.source()).toList();
    }

    @Test
    void purgeReachesTheOtherMemberButAPreviewDoesNot() throws InterruptedException {
        PurgeResult preview = purge(TOKEN, Mode.DRY_RUN);
        assertEquals(List.of(2L, 6L, 6L), List.of(preview.values(), first.values(), second.values()));
        assertEquals(preview, purge(TOKEN, Mode.WRITE));
        assertEquals(List.of(), preview.remaining());
        assertEquals(List.of(5L, 5L), List.of(first.values(), second.values()));
    }

    @Test
    void lineStaysUntilAMemberThatWasDownHasPurgedIt() throws InterruptedException, IOException {
        var running = port;
        port = (_, reply) -> reply.refuse(Refusal.of(StatusCode.UNAVAILABLE, "connection refused"));
        assertEquals(List.of("second MEMBER"), remaining(new PurgeRequest.Group(2)));
        assertEquals(List.of(4L, 6L), List.of(first.values(), second.values()));
        first.files.open.recorder().expire(Instant.now().plus(Duration.ofDays(1)));
        first.files.open.recorder().forget(_ -> false);
        first.files.open.recorder().forget(_ -> false);

        port = running;
        assertEquals(List.of(), remaining(new PurgeRequest.Group(2)));
        assertEquals(4, second.values());
        assertEquals(List.of(), first.files.open.recorder().groups());
        assertEquals(List.of(1L, 2L, 4L), second.files.open.recorder().groups().stream().map(DeletedGroups.Group::number).toList());
    }

    @Test
    void onlyAMemberOfEtcdMayLackThePath() throws InterruptedException {
        port = (_, reply) -> reply.accept(PeerAnswer.text(404, "404 page not found"));
        assertEquals(List.of("second MEMBER"), remaining(TOKEN));
        program = PeerVersion.Program.ETCD;
        assertEquals(List.of(), remaining(TOKEN));
    }

    @Test
    void sourcesOfAStoppedBundleAreNoSuccess() throws InterruptedException {
        first.flagsOfStoppedBackup = Map.of("tenon-backup-url", "/backup");
        second.flagsOfStoppedBackup = Map.of("tenon-snapshot-every", "1h");
        assertEquals(List.of("first BACKUP", "second BACKUP"), remaining(TOKEN));
    }

    @Test
    void failureOrNonsenseOfAMemberIsNoSuccess() throws InterruptedException {
        for (PeerAnswer answer : List.of(PeerAnswer.text(503, "not served at the moment"), PeerAnswer.text(200, "ok"))) {
            port = (_, reply) -> reply.accept(answer);
            assertEquals(List.of("second MEMBER"), remaining(TOKEN));
        }
    }

    @Test
    void slowMemberIsAskedUntilItHasFinished() throws InterruptedException {
        CountDownLatch asked = new CountDownLatch(2);
        second.catchUp = () -> {
            asked.await();
            return Optional.empty();
        };
        port = port.andThen((_, _) -> asked.countDown());
        assertEquals(2, purge(TOKEN, Mode.WRITE).values());
    }

    @Test
    void eachPlaceOfAnotherMemberIsNamed() throws InterruptedException, IOException {
        second.catchUp = () -> Optional.of("no quorum");
        second.files.delete("hunter4", "/app/token");
        second.previous = Optional.of(new PreviousStore("mvstore", folder, Duration.ZERO, 0));
        Files.createDirectory(second.data.resolve("member/tenon/displaced-1"));
        assertEquals(List.of("second MEMBER", "second HISTORY", "second TRIAL", "second DISPLACED"), remaining(TOKEN));
    }

    @Test
    void importedDatabaseCountsOnlyIfItHasAnEarlierValue() throws InterruptedException, IOException {
        Path imported = Files.move(snapshot("/other/a", "hunter2").file(), Files.createDirectory(second.data.resolve("member/snap")).resolve("db.imported"));
        assertEquals(List.of(), remaining(TOKEN));
        Files.write(imported, Files.readAllBytes(snapshot("/app/token", "hunter2").file()));
        assertEquals(List.of("second DISPLACED"), remaining(TOKEN));
        assertEquals("the earlier database " + imported + " has such values", purge(TOKEN, Mode.WRITE).remaining().getFirst().reason());
        Files.writeString(imported, "damaged");
        assertEquals(List.of("second DISPLACED"), remaining(TOKEN));
    }

    @Test
    void dataFromBeforeARemovalAreNamed() throws InterruptedException, IOException {
        Files.createDirectory(second.data.resolve("member.removed-7"));
        assertEquals(List.of("second DISPLACED"), remaining(TOKEN));
    }

    @Test
    void snapshotCountsOnlyIfItHasAnEarlierValue() throws InterruptedException, IOException {
        first.files.history.versions.add(KeyValue.newBuilder().setKey(TOKEN.key()).setValue(ByteString.copyFromUtf8("rotated")).build());
        first.snapshots.addAll(List.of(snapshot("/app/token", "rotated"), snapshot("/other/a", "hunter2")));
        assertEquals(List.of(), remaining(TOKEN));
        first.snapshots.add(snapshot("/app/token", "hunter2"));
        String reason = purge(TOKEN, Mode.WRITE).remaining().getFirst().reason();
        assertEquals("the scheduled snapshot " + first.snapshots.getLast().file() + " has such values", reason);
        Files.writeString(first.snapshots.getLast().file(), "damaged");
        assertEquals(List.of("first SNAPSHOT"), remaining(TOKEN));
    }

    @Test
    void snapshotsThatNoScheduleListsAreSearched() throws InterruptedException, IOException {
        Path inside = Files.createDirectory(second.data.resolve("snapshots"));
        Path outside = Files.createDirectory(folder.resolve("outside"));
        second.snapshotFolder = outside.toString();
        Files.move(snapshot("/other/a", "hunter2").file(), inside.resolve("second-20260102T030405Z.db"));
        Files.move(snapshot("/app/token", "hunter2").file(), outside.resolve("second-2-20260102T030405Z.db"));
        assertEquals(List.of(), remaining(TOKEN));
        Files.move(snapshot("/app/token", "hunter2").file(), inside.resolve("second-20260102T030406Z.db"));
        Path file = Files.move(snapshot("/app/token", "hunter2").file(), outside.resolve("second-20260102T030405Z.db"));
        assertEquals(List.of("second SNAPSHOT", "second SNAPSHOT"), remaining(TOKEN));
        second.snapshots.add(new Saved(file, Instant.EPOCH, 1, 2, true));
        assertEquals(2, remaining(TOKEN).size(), "a listed file is named once");
    }

    @Test
    void snapshotThatIsBeingWrittenIsNoSuccess() throws InterruptedException, IOException {
        Files.createFile(Files.createDirectory(first.data.resolve("snapshots")).resolve("first-20260102T030405Z.db.part"));
        assertEquals(List.of("first SNAPSHOT"), remaining(TOKEN));
    }

    @Test
    void snapshotFromBeforeALineHasItsValues() throws InterruptedException, IOException {
        second.snapshots.add(snapshot("/app/token", "hunter2"));
        assertEquals(List.of(), remaining(new PurgeRequest.Group(1)));
        assertEquals(List.of("second SNAPSHOT"), remaining(new PurgeRequest.Group(2)));
    }

    /** A database with one row, of revision 2. */
    private Saved snapshot(String key, String value) throws IOException {
        Path file = Files.createTempFile(folder, "snapshot", ".db");
        try (OutputStream out = Files.newOutputStream(file)) {
            BoltWriter.of(new BoltSource() {
                @Override
                public List<byte[]> buckets() {
                    return List.of(BackupKeys.BUCKET);
                }

                @Override
                public void rows(byte[] bucket, Rows rows) throws IOException {
                    rows.row(RowKeys.first(2), KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(ByteString.copyFromUtf8(value))
                            .setModRevision(2).build().toByteArray());
                }
            }).writeTo(out);
        }
        return new Saved(file, Instant.EPOCH, 1, 2, true);
    }

    private List<String> remainingWithBackup(Callable<HistoryArchive.Search> search) throws InterruptedException {
        first.archive = Optional.of(fake(HistoryArchive.class, (_, _, _) -> search.call()));
        return remaining(TOKEN);
    }

    @Test
    void backupCountsUnlessItIsCurrentAndLacksTheValue() throws InterruptedException {
        long compacted = first.files.history.compactRevision();
        assertEquals(List.of(), remainingWithBackup(() -> new HistoryArchive.Search(false, compacted)));
        assertEquals(List.of("first BACKUP"), remainingWithBackup(() -> new HistoryArchive.Search(true, compacted)));
        assertEquals(List.of("first BACKUP"), remainingWithBackup(() -> new HistoryArchive.Search(false, compacted - 1)));
        assertEquals(List.of("first BACKUP"), remainingWithBackup(() -> {
            throw new IOException("access denied");
        }));
    }

    private int status(ByteString body) {
        CompletableFuture<PeerAnswer> answer = new CompletableFuture<>();
        second.endpoint.handle(PeerRequest.post(PurgeEndpoint.PATH, PurgeEndpoint.CONTENT_TYPE, body), Reply.of(answer::complete, _ -> answer.cancel(false)));
        return answer.join().status();
    }

    @Test
    void cutOrMisdirectedQuestionPurgesNothing() {
        PurgeTarget all = new PurgeTarget.AllKeys(ByteString.copyFromUtf8("/app/"));
        ByteString whole = PurgeMessages.write(new Question(CLUSTER, 2, 1, Mode.WRITE, all));
        for (int length = 0; length < whole.size(); length++) {
            assertEquals(400, status(whole.substring(0, length)));
        }
        assertEquals(412, status(PurgeMessages.write(new Question(CLUSTER + 1, 2, 1, Mode.WRITE, all))));
        assertEquals(412, status(PurgeMessages.write(new Question(CLUSTER, 3, 1, Mode.WRITE, all))));
        assertEquals(6, second.values());
    }

    /** Members of later releases have to read these bytes. */
    @Test
    void messagesKeepTheirFormat() {
        ByteString a = ByteString.copyFromUtf8("a");
        Question question = new Question(7, 2, 9, Mode.WRITE, new PurgeTarget.Line(a, a, Optional.empty(), LongBuffer.wrap(new long[] {4, 6})));
        String golden = ("%016x".repeat(6) + "61%016x61" + "%016x".repeat(3)).formatted(7, 2, 9, 1, 3, 1, 1, 16, 4, 6);
        assertEquals(question, PurgeMessages.readQuestion(ByteString.fromHex(golden)));
        assertEquals(golden, HexFormat.of().formatHex(PurgeMessages.write(question).toByteArray()));

        var result = new PurgeResult(1, 2, 3, 4, 5, List.of(new PurgeResult.Remainder("a", PurgeResult.Source.TRIAL, "b", "c")));
        ByteString answer = ByteString.fromHex(("%016x".repeat(7) + "61%016x747269616c%016x62%016x63").formatted(1, 2, 3, 4, 5, 1, 1, 5, 1, 1));
        assertEquals(result, PurgeMessages.readAnswer(answer));
        assertEquals(answer, PurgeMessages.write(result));
        assertTrue(assertThrows(IllegalArgumentException.class, () -> PurgeMessages.readAnswer(answer.concat(a))).getMessage().contains("behind its end"));
    }
}
