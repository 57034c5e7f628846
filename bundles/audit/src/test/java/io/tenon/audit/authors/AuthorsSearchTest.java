package io.tenon.audit.authors;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.ReplyFuture;
import io.tenon.api.StatusCode;
import io.tenon.api.history.ChangeAuthors;
import io.tenon.audit.AuditFolder;
import io.tenon.audit.authors.MemberRecords.Gap;
import io.tenon.spi.transport.LocalMember;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerRequest;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuthorsSearchTest {
    private static final long CLUSTER = 0xc1;
    private static final String TIME = "{\"time\":\"2026-01-02T03:04:05.678Z\",";
    private static final String HEAD = TIME + "\"type\":\"file\",\"format\":1,\"cluster\":\"c1\",\"member\":\"a\"}\n";
    private static final String DROPPED = TIME + "\"type\":\"dropped\",\"records\":1}\n";

    @TempDir
    private Path folder;

    private static String change(long revision, String client) {
        return TIME + "\"type\":\"call\",\"revision\":" + revision + ",\"changed\":true,\"client\":\"" + client + "\",\"address\":\"10.0.0.1:4000\"}\n";
    }

    private static String changes(long from, long to) {
        return LongStream.range(from, to).mapToObj(revision -> change(revision, "c" + revision)).collect(Collectors.joining());
    }

    private Path append(String member, int number, String text) throws IOException {
        Path file = Files.createDirectories(folder.resolve(member)).resolve(String.format(Locale.ROOT, "audit-%010d.jsonl", number));
        return Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    private RevisionIndex index(String member, Instant notBefore) {
        return new RevisionIndex(new AuditFolder(folder.resolve(member))::files, CLUSTER, notBefore);
    }

    private static SortedSet<Long> revisions(long... numbers) {
        return LongStream.of(numbers).boxed().collect(Collectors.toCollection(TreeSet::new));
    }

    private static MemberRecords search(RevisionIndex index, SortedSet<Long> revisions) throws InterruptedException {
        return index.search(revisions, System.nanoTime() + TimeUnit.MINUTES.toNanos(5));
    }

    private static String found(RevisionIndex index, long... revisions) throws InterruptedException {
        MemberRecords records = search(index, revisions(revisions));
        return records.authors().values().stream().map(ChangeAuthors.Author::client).toList() + " " + records.gaps();
    }

    @Test
    void everyRevisionIsFoundAcrossBlocksAndFiles() throws Exception {
        append("a", 1, HEAD + changes(100, 6000) + changes(2, 100));
        append("a", 2, HEAD + changes(6000, 9000));
        MemberRecords records = search(index("a", Instant.EPOCH), revisions(LongStream.range(2, 9000).toArray()));
        assertEquals(8998, records.authors().size());
        records.authors().forEach((revision, author) -> assertEquals("c" + revision, author.client()));
        assertEquals(Set.of(), records.gaps());
    }

    @Test
    void readsAndUnfinishedLinesHaveNoAuthor() throws Exception {
        RevisionIndex index = index("a", Instant.EPOCH);
        String line = change(3, "late");
        append("a", 1, HEAD + change(2, "reader").replace(",\"changed\":true", "") + line.substring(0, 90));
        assertEquals("[] []", found(index, 2, 3));
        append("a", 1, line.substring(90));
        assertEquals("[late] []", found(index, 2, 3));
    }

    @Test
    void lossesAreNamedOnlyNearTheirRevisions() throws Exception {
        RevisionIndex index = index("a", Instant.EPOCH);
        Path oldest = append("a", 1, HEAD + changes(2, 5));
        append("a", 2, HEAD + changes(5, 20_000) + DROPPED + changes(20_001, 40_000));
        assertEquals("[c3] []", found(index, 3));
        Files.delete(oldest);
        assertEquals("[] [ROTATED]", found(index, 3));
        assertEquals("[] [DROPPED]", found(index, 20_000));
        assertEquals("[c39000] []", found(index, 39_000));
    }

    @Test
    void recordsOfOtherClustersAndDirectoriesAreNotUsed() throws Exception {
        append("a", 1, HEAD.replace("c1", "c2") + change(2, "old") + TIME + "\"type\":\"start\",\"cluster\":\"c1\",\"after\":\"stop\"}\n" + change(3, "new"));
        append("a", 2, HEAD.replace("\"format\":1", "\"format\":2") + change(4, "future"));
        assertEquals("[new] [FOREIGN]", found(index("a", Instant.EPOCH), 2, 3, 4));
        assertEquals("[] [FOREIGN]", found(index("a", Instant.parse("2026-01-02T03:04:06Z")), 3));
        Path member = Files.createDirectories(folder.resolve("member"));
        assertEquals(Instant.EPOCH, AuthorsComponent.notBefore(member.resolve("tenon/audit"), member));
        assertTrue(AuthorsComponent.notBefore(folder.resolve("a"), member).isAfter(Instant.EPOCH));
    }

    @Test
    void linkedFolderCountsAsOutsideOfTheMember() throws Exception {
        Path member = Files.createDirectories(folder.resolve("member"));
        Path link = Files.createSymbolicLink(member.resolve("audit"), Files.createDirectories(folder.resolve("disk")));
        assertTrue(AuthorsComponent.notBefore(link, member).isAfter(Instant.EPOCH));
    }

    @Test
    void damagedLinesHideNoLaterOnes() throws Exception {
        append("a", 1, HEAD + change(2, "torn").substring(0, 90) + "\n" + "x".repeat(3 * RevisionIndex.BLOCK_BYTES) + "\n\n" + change(3, "whole"));
        assertEquals("[whole] [UNREADABLE]", found(index("a", Instant.EPOCH), 2, 3));
    }

    @Test
    void searchWithoutTimeSaysSo() throws Exception {
        append("a", 1, HEAD + changes(2, 5));
        assertEquals(Set.of(Gap.UNFINISHED), index("a", Instant.EPOCH).search(revisions(2), System.nanoTime()).gaps());
    }

    @Test
    void membersAreJoinedAndEachSilentOneIsNamed() throws Exception {
        append("a", 1, HEAD + change(2, "alice") + change(4, "alice"));
        append("b", 1, HEAD + change(3, "b\\u001b\\\"ob") + change(4, "bob"));
        AuthorsEndpoint other = new AuthorsEndpoint(index("b", Instant.EPOCH), new LocalMember(0xb, CLUSTER));
        PeerCalls calls = (url, request, _, reply) -> {
            switch (url.getHost()) {
                case "b" -> other.handle(request, reply);
                case "etcd" -> reply.accept(PeerAnswer.text(404, "404 page not found"));
                default -> reply.refuse(Refusal.of(StatusCode.UNAVAILABLE, "connection refused"));
            }
        };
        var members = List.of(peer(0xa, "a"), peer(0xb, "down", "b"), peer(0xc, "etcd"), peer(0xd, "down"), peer(0xe, "b"));
        ChangeAuthors.Found found = new ClusterSearch(index("a", Instant.EPOCH), new LocalMember(0xa, CLUSTER), calls, members).find(revisions(2, 3, 4, 5), 5);
        other.close();
        assertEquals(List.of("alice", "b\u001b\"ob"), new TreeMap<>(found.authors()).values().stream().map(ChangeAuthors.Author::client).toList());
        assertEquals(List.of("member c " + Gap.NO_LOG.predicate, "member d does not answer", "member e does not answer",
                "the audit logs name different authors for one revision, as they may after a restore"), found.gaps());
    }

    private static PeerAddress peer(long id, String... hosts) {
        return new PeerAddress(id, Stream.of(hosts).map(host -> URI.create("http://" + host)).toList());
    }

    @Test
    void endpointSpeaksTheDocumentedFormatAndRefusesOthers() throws Exception {
        append("a", 1, HEAD + change(5, "alice") + DROPPED + change(7, "alice"));
        AuthorsEndpoint endpoint = new AuthorsEndpoint(index("a", Instant.EPOCH), new LocalMember(0xa, CLUSTER));
        PeerRequest question = AuthorsEndpoint.question(CLUSTER, revisions(5, 6, 7, 9));
        PeerAnswer answer = ReplyFuture.of(reply -> endpoint.handle(question, reply));
        assertEquals("""
                {"cluster":"c1","revisions":[5,6,7,9]}
                {"member":"a","authors":[{"client":"alice","address":"10.0.0.1:4000","revisions":[5,7]}],"disputed":[],"gaps":["dropped"]}""",
                question.body().toStringUtf8() + "\n" + answer.body().toStringUtf8());
        assertEquals(412, status(endpoint, AuthorsEndpoint.question(0xc2, revisions(5))));
        assertEquals(400, status(endpoint, AuthorsEndpoint.question(CLUSTER, revisions())));
        assertEquals(400, status(endpoint, AuthorsEndpoint.question(CLUSTER, revisions(LongStream.rangeClosed(0, ChangeAuthors.MAX_REVISIONS).toArray()))));
        assertEquals(400, status(endpoint, PeerRequest.post(AuthorsEndpoint.PATH, "text/plain", ByteString.copyFromUtf8("{\"cluster\":[[["))));
        assertEquals(405, status(endpoint, PeerRequest.get(AuthorsEndpoint.PATH)));
        endpoint.close();
        assertEquals(503, status(endpoint, question));
    }

    private static int status(AuthorsEndpoint endpoint, PeerRequest request) throws InterruptedException {
        return ReplyFuture.<PeerAnswer>of(reply -> endpoint.handle(request, reply)).status();
    }
}
