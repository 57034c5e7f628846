package io.tenon.testkit.backup;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.spi.backup.BackupTarget;
import io.tenon.spi.backup.BackupTarget.StoredObject;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What every {@link BackupTarget} has to do. */
public abstract class BackupTargetContract {
    private BackupTarget target;

    /** Opens a target that no other test has used. */
    protected abstract BackupTarget open() throws IOException;

    @BeforeEach
    final void openTarget() throws IOException {
        target = open();
    }

    @AfterEach
    final void closeTarget() throws IOException {
        target.close();
    }

    private List<String> names(String folder, String after) throws IOException {
        return target.list(folder, after).stream().map(StoredObject::name).toList();
    }

    @Test
    final void objectIsReadAndListedAsItWasLastPut() throws IOException {
        byte[] content = new byte[5 << 20];
        new Random(1).nextBytes(content);
        target.put("a/one", new byte[] {1});
        target.put("a/one", content);
        assertArrayEquals(content, target.get("a/one", BackupTarget.MAX_OBJECT_BYTES));
        assertThrows(IOException.class, () -> target.get("a/one", content.length - 1));
        assertEquals(List.of("a/one"), names("a/", "a/"));
        assertEquals(content.length, target.list("a/", "a/").getFirst().sizeBytes());
    }

    /** The tolerance of an hour is for a target on another machine, and still shows a wrong unit. */
    @Test
    final void knownModificationTimesFollowThePuts() throws IOException {
        target.put("a/1", new byte[1]);
        target.put("a/2", new byte[1]);
        List<Instant> times = target.list("a/", "a/").stream().flatMap(object -> object.modified().stream()).toList();
        assertEquals(times.stream().sorted().toList(), times);
        times.forEach(time -> assertTrue(Duration.between(time, Instant.now()).abs().toHours() < 1, time.toString()));
    }

    @Test
    final void objectInTheReserveIsLikeAnyOther() throws IOException {
        target.putUsingReserve("a/one", new byte[] {7});
        assertArrayEquals(new byte[] {7}, target.get("a/one", 1));
        assertEquals(List.of("a/one"), names("a/", "a/"));
    }

    @Test
    final void knownSpaceOfANewTargetIsNotUsedUp() throws IOException {
        target.space().ifPresent(space -> assertFalse(space.freeBytes() <= 0 || space.reserveBytes() < 0, space.toString()));
    }

    @Test
    final void missingObjectIsToldApartFromAFailure() throws IOException {
        assertThrows(NoSuchFileException.class, () -> target.get("a/none", BackupTarget.MAX_OBJECT_BYTES));
        assertEquals(List.of(), names("a/", "a/"));
        target.delete("a/none");
    }

    @Test
    final void deletedObjectIsGoneAndItsFolderUsable() throws IOException {
        target.put("a/00/01/one", new byte[1]);
        target.delete("a/00/01/one");
        assertEquals(List.of(), names("a/", "a/"));
        target.put("a/00/01/two", new byte[1]);
        assertEquals(List.of("a/00/01/two"), names("a/", "a/"));
    }

    @Test
    final void listContinuesAfterAnyTextAcrossFolders() throws IOException {
        List<String> all = List.of("a/00/00/1", "a/00/00/5", "a/00/02/1", "a/01/00/3", "a/01/00/4", "a/03/07/1");
        for (String name : Stream.concat(all.reversed().stream(), Stream.of("ab/00/00/1", "b/1")).toList()) {
            target.put(name, new byte[1]);
        }
        for (String after : Stream.concat(all.stream(), Stream.of("a/", "a/00/00/3z", "a/00/01/9z", "a/00/02/1z", "a/02/00/0z", "a/09/00/0z")).toList()) {
            assertEquals(all.stream().filter(name -> name.compareTo(after) > 0).toList(), names("a/", after), after);
        }
    }

    @Test
    final void longListComesInFullPages() throws IOException {
        List<String> all = IntStream.rangeClosed(0, BackupTarget.MAX_LISTED).mapToObj(number -> "a/" + number / 400 + "/" + (10_000 + number)).toList();
        for (String name : all) {
            target.put(name, new byte[0]);
        }
        assertEquals(all.subList(0, BackupTarget.MAX_LISTED), names("a/", "a/"));
        assertEquals(List.of(all.getLast()), names("a/", all.get(BackupTarget.MAX_LISTED - 1)));
    }
}
