package io.tenon.backup;

import com.google.protobuf.ByteString;
import io.tenon.api.Reply;
import io.tenon.api.status.Problem;
import io.tenon.backup.archive.FailureText;
import io.tenon.backup.rules.MemberKeys;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerBook;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerEndpoint;
import io.tenon.spi.transport.PeerRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Learns which keys the other members have. Every member tells whether its flags name a key file and a target, also while this bundle does not run there. A
 * member with a key file is then asked for the key's id. One thread calls {@link #poll}, and the answers arrive on threads of the transport.
 */
final class KeyQuestions {
    static final String PATH = "/tenon/backup-key";
    private static final Logger LOG = LoggerFactory.getLogger(KeyQuestions.class);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final String MEMORY_NAME = "keys";
    private static final String ID = "[0-9a-f]{8}";
    private static final Pattern REMEMBERED = Pattern.compile("^([0-9a-f]{1,16}) (" + ID + "|\\?)$", Pattern.MULTILINE);
    private static final Pattern ANSWER = Pattern.compile("(" + ID + ") (" + ID + ")");
    private static final int MAX_ANSWER_BYTES = 64 << 10;
    private static final int OK = 200;
    private static final int NOT_FOUND = 404;

    private final PeerCalls calls;
    private final PeerBook book;
    private final KeyFile own;
    private final Surroundings.Memory memory;
    private final Map<Long, Peer> peers = new TreeMap<>();
    /** The text in the memory; empty until it is read. */
    private Optional<String> remembered = Optional.empty();
    private boolean hasAskedAll;
    private volatile boolean hasOtherKeyAtSamePath;

    private static final class Peer {
        /** The last answer. Empty before the first, and for a member with neither a key nor a target. */
        private volatile Optional<String> keyId = Optional.empty();
        /** The id of its key, if its flag names the same path as this member's. */
        private volatile Optional<String> keyAtSamePath = Optional.empty();
        private volatile boolean hasAnswered;
        private volatile boolean wasAsked;
        private volatile boolean isAsking;
        /** Chooses another one of its URLs. */
        private volatile int url;
        private long nextNanos;
    }

    KeyQuestions(PeerCalls calls, PeerBook book, KeyFile own, Surroundings.Memory memory) {
        this.calls = calls;
        this.book = book;
        this.own = own;
        this.memory = memory;
    }

    /** What a member with this key file tells at {@link #PATH}. */
    static String answer(KeyFile file) {
        return file.id() + " " + file.pathHash();
    }

    /**
     * The flags differ during each rollout of a key file, so that difference is one of the configuration, which fails no trial. Files with the same path and
     * different keys do fail it. Any thread.
     */
    Problem classify(Problem problem) {
        return problem.kind() != Problem.Kind.BACKUP_KEYS || hasOtherKeyAtSamePath ? problem
                : new Problem(Problem.Kind.CONFIGURATION, "keys of the backup", problem.text());
    }

    /** Asks the peers that are due, and returns the answers so far. Empty until each peer has answered or failed once. Blocks on the disk. */
    Optional<MemberKeys> poll(long self, long nowNanos) {
        PeerBook.Page page = book.page();
        if (page.members().isEmpty()) {
            return Optional.empty();
        }
        if (remembered.isEmpty()) {
            recall(nowNanos);
        }
        peers.keySet().removeIf(id -> id == self || page.member(id).isEmpty());
        for (PeerAddress address : page.members().stream().filter(member -> member.id() != self && !member.urls().isEmpty()).toList()) {
            Peer peer = peer(address.id(), nowNanos);
            if (!peer.isAsking && nowNanos - peer.nextNanos >= 0) {
                peer.isAsking = true;
                peer.nextNanos = nowNanos + INTERVAL.toNanos();
                call(peer, address, PeerEndpoint.PROTECTIONS_PATH, answer -> onProtections(peer, address, answer));
            }
        }
        hasAskedAll |= peers.values().stream().allMatch(peer -> peer.wasAsked || !peer.isAsking);
        MemberKeys keys = known();
        hasOtherKeyAtSamePath = keys.own().matches(ID) && peers.values().stream().flatMap(peer -> peer.keyAtSamePath.stream()).anyMatch(id -> !id.equals(keys.own()));
        remember(keys);
        return Optional.of(keys).filter(_ -> hasAskedAll);
    }

    private Peer peer(long id, long nowNanos) {
        return peers.computeIfAbsent(id, _ -> {
            Peer peer = new Peer();
            peer.nextNanos = nowNanos;
            return peer;
        });
    }

    private MemberKeys known() {
        SortedMap<Long, String> ids = new TreeMap<>();
        SortedSet<Long> silent = new TreeSet<>();
        peers.forEach((id, peer) -> {
            if (!peer.hasAnswered) {
                silent.add(id);
            }
            peer.keyId.ifPresent(keyId -> ids.put(id, keyId));
        });
        return new MemberKeys(own.id(), ids, silent);
    }

    private void call(Peer peer, PeerAddress address, String path, Consumer<PeerAnswer> answers) {
        int url = Math.floorMod(peer.url, address.urls().size());
        calls.call(address.urls().get(url), new PeerRequest("GET", path, "", Map.of(), ByteString.EMPTY), CALL_TIMEOUT, Reply.of(answers, _ -> {
            peer.url = url + 1;
            end(peer);
        }));
    }

    private void onProtections(Peer peer, PeerAddress address, PeerAnswer answer) {
        // A member of etcd, or of a release before 0.5.0, does not know the path.
        if (answer.status() != NOT_FOUND && body(answer).isEmpty()) {
            end(peer);
            return;
        }
        List<String> flags = body(answer).orElse("").lines().toList();
        if (!flags.contains(KeyFile.FLAG)) {
            peer.keyId = Optional.of(MemberKeys.NO_KEY).filter(_ -> flags.contains("tenon-backup-url"));
            peer.keyAtSamePath = Optional.empty();
            peer.hasAnswered = true;
            end(peer);
            return;
        }
        peer.keyId = peer.keyId.filter(id -> !id.equals(MemberKeys.NO_KEY)).or(() -> Optional.of(MemberKeys.UNTOLD));
        peer.hasAnswered = true;
        call(peer, address, PATH, told -> {
            body(told).map(ANSWER::matcher).filter(Matcher::matches).ifPresent(fields -> {
                peer.keyId = Optional.of(fields.group(1));
                peer.keyAtSamePath = peer.keyId.filter(_ -> fields.group(2).equals(own.pathHash()));
            });
            end(peer);
        });
    }

    private static Optional<String> body(PeerAnswer answer) {
        return answer.status() == OK && answer.body().size() <= MAX_ANSWER_BYTES ? Optional.of(answer.body().toStringUtf8()) : Optional.empty();
    }

    private static void end(Peer peer) {
        peer.wasAsked = true;
        peer.isAsking = false;
    }

    /** A member with a key may be down while this bundle restarts. */
    private void recall(long nowNanos) {
        remembered = Optional.of("");
        try {
            remembered = Optional.of(memory.read(MEMORY_NAME).orElse(""));
            REMEMBERED.matcher(remembered.orElseThrow()).results()
                    .forEach(line -> peer(Long.parseUnsignedLong(line.group(1), 16), nowNanos).keyId = Optional.of(line.group(2)));
        } catch (IOException unreadable) {
            LOG.warn("the last known keys of the other members cannot be read error=\"{}\"", FailureText.of(unreadable));
        }
    }

    private void remember(MemberKeys keys) {
        String text = keys.peers().entrySet().stream().filter(peer -> !peer.getValue().equals(MemberKeys.NO_KEY))
                .map(peer -> Long.toHexString(peer.getKey()) + " " + peer.getValue() + "\n").collect(Collectors.joining());
        if (!remembered.equals(Optional.of(text))) {
            remembered = Optional.of(text);
            try {
                memory.write(MEMORY_NAME, text);
            } catch (IOException unwritable) {
                LOG.warn("the keys of the other members are known only until the next start error=\"{}\"", FailureText.of(unwritable));
            }
        }
    }
}
