package io.tenon.backup;

import com.google.protobuf.ByteString;
import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.backup.ChangeFeed;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerBook;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerRequest;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Asks the other members for the reports of their backups, on their peer ports. Thread-safe; never blocks. */
@Component(service = PeerQuestions.class)
public final class PeerQuestions implements Surroundings.Peers {
    static final String PATH = "/tenon/backup";
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);
    /** A member of etcd, or one without a backup, is asked less often. */
    private static final Duration UNKNOWN_PATH_PAUSE = Duration.ofSeconds(5);
    private static final int MAX_ANSWER_BYTES = 512 << 10;
    private static final int OK = 200;
    private static final int NOT_FOUND = 404;

    private final PeerCalls calls;
    private final PeerBook book;
    private final ChangeFeed feed;
    private final Map<Long, Peer> peers = new ConcurrentHashMap<>();

    private static final class Peer {
        /** Chooses another one of its URLs. */
        private final AtomicInteger failures = new AtomicInteger();
        private volatile long nextNanos = System.nanoTime();
    }

    @Activate
    public PeerQuestions(@Reference(target = Slot.TARGET) PeerCalls calls, @Reference(target = Slot.TARGET) PeerBook book,
                         @Reference(target = Slot.TARGET) ChangeFeed feed) {
        this.calls = calls;
        this.book = book;
        this.feed = feed;
    }

    /** Asks the same peers for their keys. */
    KeyQuestions keyQuestions(BackupFlags flags) {
        return new KeyQuestions(calls, book, flags.keyFile(), flags.memory());
    }

    @Override
    public void ask(String question, Consumer<String> answers) {
        PeerBook.Page page = book.page();
        peers.keySet().removeIf(id -> page.member(id).isEmpty());
        long self = feed.backlog().orElseThrow().node().memberId();
        for (PeerAddress address : page.members()) {
            Peer peer = peers.computeIfAbsent(address.id(), _ -> new Peer());
            if (address.id() != self && !address.urls().isEmpty() && System.nanoTime() - peer.nextNanos >= 0) {
                calls.call(address.urls().get(Math.floorMod(peer.failures.get(), address.urls().size())),
                        new PeerRequest("GET", PATH, question, Map.of(), ByteString.EMPTY), CALL_TIMEOUT,
                        Reply.of(answer -> onAnswer(peer, answer, answers), _ -> peer.failures.incrementAndGet()));
            }
        }
    }

    private static void onAnswer(Peer peer, PeerAnswer answer, Consumer<String> answers) {
        if (answer.status() == NOT_FOUND) {
            peer.nextNanos = System.nanoTime() + UNKNOWN_PATH_PAUSE.toNanos();
        } else if (answer.status() == OK && answer.body().size() <= MAX_ANSWER_BYTES) {
            answers.accept(answer.body().toStringUtf8());
        }
    }
}
