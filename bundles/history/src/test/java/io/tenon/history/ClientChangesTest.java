package io.tenon.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.history.ChangeAuthors;
import io.tenon.api.history.RestoreItem.Outcome;
import io.tenon.api.history.RestoreRequest.Revisions;
import io.tenon.api.kv.KeyHistory;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A script has a word for each revision from 3 on. Its first letter is the maker: the client, another one, or an unknown one. The second is a put of the key,
 * a put with a lease, its deletion, or a write elsewhere. The key was created in revision 2.
 */
class ClientChangesTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("/k");
    private static final long FIRST = 3;

    @TempDir
    private Path folder;
    private ValueSpool spool;
    private Set<Long> liveLeases = Set.of();
    private long firstLease;

    @BeforeEach
    void open() throws IOException {
        spool = new ValueSpool(folder, new Keyring());
    }

    @AfterEach
    void close() throws IOException {
        spool.close();
    }

    private final class Story implements KeyHistory {
        /** Empty for a deletion. */
        private final NavigableMap<Long, Optional<KeyValue>> changes = new TreeMap<>();
        private final Map<Long, ChangeAuthors.Author> authors = new HashMap<>();
        private final long compacted;
        private final KeyTraces traces = new KeyTraces(spool, 1 << 20);
        private final ClientChanges client;
        private long last = FIRST - 1;

        Story(String script, long compacted) throws InterruptedException {
            this.compacted = compacted;
            put(firstLease);
            for (String word : script.split(" ", -1)) {
                last++;
                if (word.charAt(0) != 'u') {
                    authors.put(last, new ChangeAuthors.Author(word.substring(0, 1), ""));
                }
                if (word.charAt(1) == 'p' || word.charAt(1) == 'l') {
                    put(word.charAt(1) == 'l' ? 7 : 0);
                } else if (word.charAt(1) == 'd' && before(last).isPresent()) {
                    traces.add(before(last).orElseThrow(), last).deleteAt(last);
                    changes.put(last, Optional.empty());
                }
            }
            // As SpanReader does: the first version that the history has, and the last one.
            Optional.ofNullable(changes.higherKey(Math.max(compacted, FIRST - 1))).ifPresent(first -> before(first).ifPresent(old -> traces.add(old, first)));
            before(last + 1).ifPresent(version -> traces.add(version, last + 1));
            Revisions span = new Revisions(FIRST, last);
            client = new ClientChanges(this, span, new SpanAuthors(_ -> Optional.of(new ChangeAuthors.Found(authors, List.of())), "c", span, _ -> { }),
                    liveLeases);
        }

        private void put(long lease) {
            Optional<KeyValue> old = before(last);
            changes.put(last, Optional.of(KeyValue.newBuilder().setKey(KEY).setModRevision(last).setLease(lease)
                    .setCreateRevision(old.map(KeyValue::getCreateRevision).orElse(last)).setVersion(old.map(KeyValue::getVersion).orElse(0L) + 1).build()));
        }

        private Optional<KeyValue> before(long revision) {
            return Optional.ofNullable(changes.lowerEntry(revision)).flatMap(Map.Entry::getValue);
        }

        ClientChanges.Choice choose(Optional<String> kind) {
            return client.choose(traces.trace(KEY), kind, traces);
        }

        boolean isOfClient(long revision) {
            return authors.containsKey(revision) && authors.get(revision).client().equals("c");
        }

        @Override
        public List<KeyRevision> revisions(ByteString key) {
            return changes.tailMap(compacted, false).descendingMap().entrySet().stream()
                    .map(change -> new KeyRevision(change.getKey(), change.getValue().isEmpty())).toList();
        }

        @Override
        public long revision() {
            return last;
        }

        @Override
        public long compactRevision() {
            return compacted;
        }

        @Override
        public Page read(Place from, int mostRevisions, long mostBytes) {
            throw new AssertionError("only one key is read");
        }

        @Override
        public Optional<ByteString> valueBefore(ByteString key, long revision) {
            return before(revision).filter(_ -> revision > compacted).map(KeyValue::toByteString);
        }

        @Override
        public DeletedPage deleted(Place from, long toRevision) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long deletedFrom() {
            return Long.MAX_VALUE;
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            cp o. cp u. cd | -1 | from 3
            op c. od       | -1 | ignored
            cp op cp cp    | -1 | from 5
            cp op          | -1 | another client has changed it afterwards, in revision 4
            up cp          | -1 | its change in revision 3 has no known author
            cp up          | -1 | its change in revision 4 has no known author
            cl ud          | -1 | it got a lease in the span, and has expired with it; an undo without --by brings it back
            o. cd o.       |  5 | from 3
            op op cd       |  5 | from 5
            cp op cp       |  5 | a compaction has removed some of its changes, so their authors are not known
            op cp          |  4 | no source has the value that another client wrote in revision 3
            """)
    void keyGetsTheLastChangesOfTheClient(String script, long compacted, String expected) throws InterruptedException {
        assertEquals(expected, switch (new Story(script, compacted).choose(Optional.empty())) {
            case ClientChanges.Take(Revisions part) -> "from " + part.first();
            case ClientChanges.Leave leave -> leave.reason();
            case ClientChanges.Ignore _ -> "ignored";
        });
    }

    @Test
    void objectThatTwoClientsChangedInTurnsIsAConflict() throws InterruptedException {
        assertTrue(new Story("cp op cp", -1).choose(Optional.of("Thing")) instanceof ClientChanges.Leave);
        assertTrue(new Story("op cp", -1).choose(Optional.of("Thing")) instanceof ClientChanges.Take);
    }

    @Test
    void unknownRevisionsAreListedAndExpiryIsANote() throws InterruptedException {
        Story story = new Story("up up c. u. up ol ud", -1);
        story.choose(Optional.empty());
        assertTrue(story.client.unknown().getFirst().startsWith("no author is known for the revisions 3-4, 7:"), story.client.unknown()::toString);
        assertTrue(story.client.notes().getFirst().contains("in revision 9."), story.client.notes()::toString);
    }

    @Test
    void keyWhoseLeaseStillExistsHasNotExpired() throws InterruptedException {
        liveLeases = Set.of(7L);
        Story story = new Story("ol c. ud", -1);
        story.choose(Optional.empty());
        assertTrue(story.client.unknown().toString().contains("no author is known for revision 5:"), story.client.unknown()::toString);
    }

    @Test
    void keyThatHadItsLeaseBeforeTheSpanIsSkipped() throws InterruptedException {
        firstLease = 7;
        assertEquals(new ClientChanges.Leave(Outcome.SKIP, "it had a lease, and is gone"), new Story("cl ud", -1).choose(Optional.empty()));
    }

    @Test
    void noForeignChangeIsTakenAndNoOwnOneIsMissedSilently() throws InterruptedException {
        Random random = new Random(1);
        int taken = 0;
        for (int round = 0; round < 5_000; round++) {
            int length = 1 + random.nextInt(8);
            String script = IntStream.range(0, length).mapToObj(_ -> "" + "cccoou".charAt(random.nextInt(6)) + "pppd..".charAt(random.nextInt(6)))
                    .collect(Collectors.joining(" "));
            Story story = new Story(script, random.nextInt((int) FIRST + length));
            String name = script + ", compacted at " + story.compacted;
            ClientChanges.Choice choice = story.choose(Optional.empty());
            if (choice instanceof ClientChanges.Take(Revisions part)) {
                assertTrue(story.changes.tailMap(part.first(), true).keySet().stream().allMatch(story::isOfClient), name);
                if (part.first() > FIRST) {
                    assertEquals(story.before(part.first()), story.traces.trace(KEY).at(part.first() - 1).map(KeyTrace.Kept::read), name);
                }
                taken++;
            } else if (choice instanceof ClientChanges.Ignore && story.client.unknown().isEmpty()) {
                assertTrue(story.changes.keySet().stream().noneMatch(story::isOfClient), name);
            }
        }
        assertTrue(taken > 1_000, taken + " were taken");
    }
}
