package io.tenon.runtime.plan;

import static io.tenon.api.deploy.PlannedBundle.RunState.RUNNING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.deploy.ChoiceStatus.Scope;
import io.tenon.runtime.plan.Choices.Choice;
import io.tenon.runtime.plan.Choices.Fact;
import io.tenon.runtime.plan.Choices.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChoiceStoreTest {
    private static final Choices CHOICES = Choices.NONE
            .with(new Choice(Kind.STATE, "io.tenon.edge.v2", "RUNNING", Map.of(Fact.NAME, "api-v2", Fact.BASE, "")))
            .with(new Choice(Kind.SETTING, "mail-text", "a b=\n\u00e4% crc32c=", Map.of(Fact.NAME, "mail-text", Fact.BASE, "0")))
            .with(new Choice(Kind.UPDATE, "io.tenon.lease", "aa",
                    Map.of(Fact.NAME, "lease", Fact.BASE, "0.3.0", Fact.VERSION, "0.3.1", Fact.PROTECTS, "false")))
            .with(new Choice(Kind.DEPLOYED, "org.a", "bb", Map.of(Fact.NAME, "a", Fact.FILE, "/deploy/a.jar", Fact.OWNER, "root", Fact.PROTECTS, "true")))
            .with(new Choice(Kind.PROVIDER, "org.a", "bb", Map.of(Fact.OWNER, "root", Fact.ENGINES, "one,two")))
            .with(new Choice(Kind.REJECTED, "cc", "", Map.of()));

    @TempDir
    private Path data;

    @Test
    void formatMatchesTheGoldenDirectory() throws IOException {
        ChoiceStore golden = ChoiceStore.in(Path.of("src/test/resources/golden/choices-1"));
        assertEquals(CHOICES, golden.read());
        ChoiceStore.in(data).write(CHOICES);
        assertEquals(Files.readString(golden.file()), Files.readString(ChoiceStore.in(data).file()));
    }

    @Test
    void rolledOutChoicesMatchTheirGoldenFileAndLeaveTheOtherAlone() throws IOException {
        Choices all = CHOICES.with(new Choice(Kind.SETTING, "mail-text", "b", Map.of(Fact.NAME, "mail-text", Fact.BASE, "(not set)")).by(Scope.CLUSTER, "bob at m1"))
                .with(new Choice(Kind.STATE, "io.tenon.edge.v2", "STOPPED", Map.of(Fact.NAME, "api-v2", Fact.BASE, "--enable-v2")).by(Scope.EXCEPTION, ""));
        ChoiceStore store = ChoiceStore.in(data);
        store.write(all);
        assertEquals(Files.readString(ChoiceStore.in(Path.of("src/test/resources/golden/choices-1")).file()), Files.readString(store.file()));
        assertEquals(Files.readString(Path.of("src/test/resources/golden/rolled-out-1/ROLLED-OUT")), Files.readString(store.rolledOutFile()));
        assertEquals(all, store.read());
    }

    @Test
    void everyTruncationAndFlippedBitIsRefused() throws IOException {
        ChoiceStore store = ChoiceStore.in(data);
        store.write(CHOICES);
        byte[] whole = Files.readAllBytes(store.file());
        for (int at = 0; at < whole.length; at++) {
            byte[] flipped = whole.clone();
            flipped[at] ^= 1;
            for (byte[] damaged : List.of(flipped, Arrays.copyOf(whole, at))) {
                Files.write(store.file(), damaged);
                assertTrue(assertThrows(IOException.class, store::read).getMessage().contains("choices reset --all"));
            }
        }
    }

    @Test
    void leftoversOfACrashAreIgnoredAndRemoved() throws IOException {
        ChoiceStore store = ChoiceStore.in(data);
        store.write(CHOICES);
        for (Path file : List.of(store.jar("aa"), store.jar("dd"), store.folder().resolve("CHOICES.tmp"))) {
            Files.writeString(file, "tenon");
        }
        assertEquals(CHOICES, store.read());
        store.write(CHOICES);
        assertEquals(List.of(store.file(), store.jar("aa")), Installation.children(store.folder()));
    }

    @Test
    void choicesMoveToTheNewDataOfAMember() throws IOException {
        ChoiceStore removed = ChoiceStore.ofMember(data.resolve("member.removed-1"));
        removed.write(CHOICES);
        removed.moveTo(ChoiceStore.in(data));
        assertEquals(CHOICES, ChoiceStore.in(data).read());
    }
}
