package io.tenon.offline.choices;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tenon.offline.UtilResult;
import io.tenon.offline.snapshot.TestSnapshots;
import io.tenon.runtime.plan.ChoiceStore;
import io.tenon.runtime.plan.Choices;
import io.tenon.runtime.plan.Choices.Choice;
import io.tenon.runtime.plan.Choices.Fact;
import io.tenon.runtime.plan.Choices.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeptChoicesCommandTest {
    private static final String LISTED = "lease, update 9.0.0\nraft-prevote, stop";
    private static final Choice ENGINE = new Choice(Kind.PROVIDER, "example.engine", "e1", Map.of());

    @TempDir
    private Path folder;
    private Path data;
    private ChoiceStore store;

    @BeforeEach
    void keepChoices() throws IOException {
        data = folder.resolve("data");
        UtilResult.of("snapshot", "restore", TestSnapshots.snapshot(folder), "--data-dir", data).ok();
        store = ChoiceStore.in(data);
        store.write(Choices.NONE.with(ENGINE).with(new Choice(Kind.STATE, "io.tenon.raft.prevote", "STOPPED", Map.of(Fact.NAME, "raft-prevote")))
                .with(new Choice(Kind.UPDATE, "io.tenon.lease", "a1", Map.of(Fact.NAME, "lease", Fact.VERSION, "9.0.0"))));
        Files.writeString(store.jar("a1"), "lease");
        Files.writeString(store.jar("e1"), "engine");
    }

    private UtilResult choices(String... words) {
        return UtilResult.of(Stream.concat(Stream.of("choices", "--data-dir", data.toString()), Stream.of(words)).toArray());
    }

    @Test
    void resetRemovesOneChoiceWithItsJar() {
        assertEquals("removed: lease, update 9.0.0", choices("reset", "lease").ok());
        assertEquals("{\"choices\":[{\"name\":\"raft-prevote\",\"choice\":\"stop\"}]}", choices("-w", "json").ok());
        assertFalse(Files.exists(store.jar("a1")));
    }

    @Test
    void resetOfAllKeepsTheJarOfTheEngine() throws IOException {
        choices("reset", "--all").ok();
        assertEquals(List.of(ENGINE), store.read().all());
        assertTrue(Files.exists(store.jar("e1")));
    }

    @Test
    void wrongArgumentsChangeNothing() {
        for (String line : List.of("reset", "--all", "reset lease --all", "lease", "remove lease", "reset unknown")) {
            assertNotEquals(0, choices(line.split(" ")).exit(), line);
        }
        assertEquals(LISTED, choices().ok());
    }

    @Test
    void damagedFileIsSetAsideWithItsJars() throws IOException {
        Files.writeString(store.file(), "damaged");
        assertTrue(choices("reset", "lease").err().contains("is damaged"));
        assertEquals(0, choices("reset", "--all").exit());
        assertEquals("no choices are kept", choices().ok());
        assertEquals(3, countFilesOfChoices(data));
    }

    @Test
    void fileKeepsItsOwnerWhenRootResets() throws IOException {
        assumeTrue(Files.getOwner(data).getName().equals("root"));
        Files.setAttribute(store.file(), "unix:uid", 4711);
        choices("reset", "lease").ok();
        assertEquals(4711, Files.getAttribute(store.file(), "unix:uid"));
    }

    @Test
    void newMembersGetAWarningAndNoChoices() throws IOException {
        Path made = Files.createDirectory(folder.resolve("made"));
        UtilResult.of("snapshot", "save", folder.resolve("saved.db"), "--data-dir", data).ok();
        UtilResult.of("snapshot", "restore", folder.resolve("saved.db"), "--data-dir", made.resolve("restored")).ok();
        for (UtilResult result : List.of(UtilResult.of("backup", "--data-dir", data, "--backup-dir", made.resolve("backup")),
                UtilResult.of("rescue", data, "--to", made.resolve("rescued")),
                UtilResult.of("recover", data, "--data-dir", made.resolve("recovered")))) {
            assertTrue(result.exit() == 0 && result.err().contains("are not copied"), result.toString());
        }
        assertEquals(0, countFilesOfChoices(made));
    }

    @Test
    void recoveryInPlaceNamesTheFormerChoices() throws IOException {
        Path former = Files.move(data.resolve("member"), data.resolve("member.1"));
        UtilResult result = UtilResult.of("recover", former, "--data-dir", data);
        assertTrue(result.err().contains("tenon util choices --data-dir " + former), result.toString());
        assertEquals(LISTED, UtilResult.of("choices", "--data-dir", former).ok());
    }

    @Test
    void rewritingTheStoreKeepsChoices() throws IOException {
        UtilResult.of("defrag", "--data-dir", data).ok();
        assertEquals(LISTED, choices().ok());
        assertEquals(3, countFilesOfChoices(data));
    }

    private static long countFilesOfChoices(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(file -> file.getFileName().toString().matches("CHOICES|.*\\.jar")).count();
        }
    }
}
