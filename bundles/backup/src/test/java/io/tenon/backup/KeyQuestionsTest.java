package io.tenon.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.tenon.api.status.Problem;
import io.tenon.backup.rules.MemberKeys;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerBook;
import io.tenon.spi.transport.PeerEndpoint;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyQuestionsTest {
    @TempDir
    private Path folder;
    /** By the host and the path. Any other request gets 503, as from a member that starts. */
    private final Map<String, PeerAnswer> answers = new HashMap<>();
    private final List<Runnable> unanswered = new ArrayList<>();
    private KeyFile own = new KeyFile(Optional.empty());
    private long lastMember = 2;
    private long nowNanos;

    private KeyQuestions start() {
        PeerBook book = new PeerBook() {
            @Override
            public Page page() {
                return new Page(LongStream.rangeClosed(1, lastMember).mapToObj(id -> new PeerAddress(id, List.of(URI.create("http://m" + id)))).toList(), Set.of());
            }

            @Override
            public Registration onChange(Runnable changed) {
                throw new UnsupportedOperationException("the page is read at each poll");
            }
        };
        return new KeyQuestions((base, request, _, reply) -> unanswered.add(() -> reply.accept(answers.getOrDefault(base.getHost() + request.path(),
                PeerAnswer.text(503, "not served at the moment")))), book, own, new FolderMemory(folder, "flags"));
    }

    private void answer(String request, String text) {
        answers.put(request, PeerAnswer.of(200, "text/plain", ByteString.copyFromUtf8(text)));
    }

    private MemberKeys afterARound(KeyQuestions questions) {
        nowNanos += Duration.ofMinutes(1).toNanos();
        questions.poll(1, nowNanos);
        while (!unanswered.isEmpty()) {
            unanswered.removeFirst().run();
        }
        return questions.poll(1, nowNanos).orElseThrow();
    }

    @Test
    void keysAreUnknownUntilEachPeerWasAsked() {
        assertEquals(Optional.empty(), start().poll(1, 0));
    }

    @Test
    void onlyMembersWithAKeyOrATargetCount() {
        lastMember = 7;
        answers.put("m2" + PeerEndpoint.PROTECTIONS_PATH, PeerAnswer.text(404, "404 page not found"));
        answer("m3" + PeerEndpoint.PROTECTIONS_PATH, "tenon-audit\n");
        answer("m4" + PeerEndpoint.PROTECTIONS_PATH, "tenon-backup-url\n");
        answer("m5" + PeerEndpoint.PROTECTIONS_PATH, "tenon-backup-key-file\n");
        answer("m6" + PeerEndpoint.PROTECTIONS_PATH, "tenon-backup-url\ntenon-backup-key-file\n");
        answer("m6" + KeyQuestions.PATH, "0123abcd 00000001");
        MemberKeys keys = afterARound(start());
        assertEquals(Map.of(4L, MemberKeys.NO_KEY, 5L, MemberKeys.UNTOLD, 6L, "0123abcd"), keys.peers());
        assertEquals(Set.of(7L), keys.silent());
    }

    @Test
    void onlyAnotherKeyAtTheSamePathFailsATrial() throws IOException {
        own = new KeyFile(Optional.of(Files.writeString(folder.resolve("key"), "1".repeat(64))));
        own.key();
        KeyQuestions questions = start();
        var difference = new Problem(Problem.Kind.BACKUP_KEYS, "keys", "they differ");
        List<Problem.Kind> kinds = new ArrayList<>();
        answer("m2" + PeerEndpoint.PROTECTIONS_PATH, "tenon-backup-key-file\n");
        for (String told : List.of("0123abcd 00000001", "0123abcd " + own.pathHash(), KeyQuestions.answer(own))) {
            answer("m2" + KeyQuestions.PATH, told);
            afterARound(questions);
            kinds.add(questions.classify(difference).kind());
        }
        assertEquals(List.of(Problem.Kind.CONFIGURATION, Problem.Kind.BACKUP_KEYS, Problem.Kind.CONFIGURATION), kinds);
    }

    @Test
    void keyOfASilentMemberCountsUntilItIsRemoved() {
        answer("m2" + PeerEndpoint.PROTECTIONS_PATH, "tenon-backup-key-file\n");
        answer("m2" + KeyQuestions.PATH, "0123abcd 00000001");
        afterARound(start());
        answers.clear();
        KeyQuestions restarted = start();
        assertEquals(Map.of(2L, "0123abcd"), afterARound(restarted).peers());
        lastMember = 1;
        assertEquals(MemberKeys.ALONE, afterARound(restarted));
    }
}
