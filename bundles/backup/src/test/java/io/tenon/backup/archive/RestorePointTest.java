package io.tenon.backup.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.backup.directory.DirectoryProvider;
import io.tenon.backup.recovery.RecoveryCommands;
import io.tenon.spi.command.CommandArgument;
import io.tenon.spi.command.CommandCall;
import io.tenon.spi.command.CommandException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code backup restore} on a backup whose entries after index 40 have no time. */
class RestorePointTest {
    private final ModelCluster cluster = new ModelCluster(1, 100, 50);
    @TempDir
    private Path folder;

    private record Call(Map<String, String> values, List<String> words, InputStream in, PrintWriter out, PrintWriter err) implements CommandCall {
        @Override
        public Optional<String> value(CommandArgument argument) {
            return Optional.ofNullable(values.get(argument.names().isEmpty() ? argument.label() : argument.names().getLast()));
        }

        @Override
        public void progress(String work) {
            err.println(work);
        }

        @Override
        public <T> List<T> providers(Class<T> contract) {
            return List.of(contract.cast(new DirectoryProvider()));
        }
    }

    @BeforeEach
    void writeBackup() throws IOException {
        try (ModelBackup backup = new ModelBackup(cluster, folder.resolve("backup"), Optional.empty())) {
            backup.marker(BackupFile.Kind.START, 10);
            backup.base(10);
            backup.changes(10, 40);
            backup.bridge(40, 100);
        }
    }

    private int restore(Map<String, String> options) throws IOException {
        var discarded = new PrintWriter(Writer.nullWriter());
        Map<String, String> values = new HashMap<>(options);
        values.putAll(Map.of("URL", folder.resolve("backup").toString(), "--output", folder.resolve("snapshot.db").toString()));
        return new RecoveryCommands.RestorePoint().run(new Call(values, List.of(), InputStream.nullInputStream(), discarded, discarded));
    }

    private int restoreAt(long index) throws IOException {
        return restore(Map.of("--at", Instant.ofEpochMilli(ModelCluster.millis(index)).toString()));
    }

    @Test
    void timeBeforeTheBridgeIsRestored() throws IOException {
        assertEquals(0, restoreAt(30));
    }

    @Test
    void timeWithinTheBridgeIsRefusedWithARevisionThatWorks() throws IOException {
        String refusal = assertThrows(CommandException.class, () -> restoreAt(70)).getMessage();
        Matcher advice = Pattern.compile("use --revision " + cluster.revision(40) + " --timeline (\\S+) ").matcher(refusal);
        assertTrue(advice.find(), refusal);
        assertFalse(Files.exists(folder.resolve("snapshot.db")));
        assertEquals(0, restore(Map.of("--revision", String.valueOf(cluster.revision(40)), "--timeline", advice.group(1))));
    }
}
