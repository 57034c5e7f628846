package io.tenon.runtime.member.swap;

import io.tenon.api.consensus.LogMark;
import io.tenon.api.disk.DurableFiles;
import io.tenon.runtime.member.storage.EngineGenerations;
import io.tenon.runtime.member.storage.ImportBatch;
import io.tenon.runtime.member.storage.RowCursor;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.StorageEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Compares an engine with a sorted map in a scratch store, for the mistakes that the copy of a swap cannot show. The copy has no deletes and no older views,
 * and a small store has no keys whose signed and unsigned order differ.
 */
final class EngineProbe {
    private static final Bucket BUCKET = Bucket.AUTH_USERS;
    private static final HexFormat HEX = HexFormat.of();
    /** In hexadecimal, whose order as text is the unsigned order of the bytes. Some are prefixes of others, differ only in case, or are not UTF-8. */
    private static final List<String> KEYS = List.of("ff", "00", "80", "7f", "61", "6100", "41", "0000", "61ff", "ffff", "c3a4");
    private static final byte[] UNBOUNDED = {};
    private static final long MAX_COPY_BYTES = 64L << 20;

    private final TreeMap<String, String> rows = new TreeMap<>();
    private LogMark mark = LogMark.ZERO;

    /**
     * @param scratch an existing folder
     * @throws EngineException the message names the mistake
     */
    void run(EngineGenerations generations, StorageEngine engine, Path scratch) throws IOException {
        Path store = Files.createDirectory(scratch.resolve("probe"));
        Path flushed = scratch.resolve("flushed");
        try (EngineSession session = generations.openScratch(engine, store)) {
            commit(session, KEYS, Optional.of("00ff"));
            check(session, "it does not return its rows in the order of unsigned bytes");
            try (EngineView older = session.view()) {
                TreeMap<String, String> before = new TreeMap<>(rows);
                commit(session, List.of("7f", "62"), Optional.of(""));
                check(session, "it does not replace a value with an empty one");
                commit(session, List.of("61", "80", "63"), Optional.empty());
                check(session, "it does not delete rows");
                compare(older, before, "a later commit changes a view");
            }
            require(mark, session.flush(), "flush does not return the position of the last commit");
            copy(store, flushed);
            // The member calls these two at once after the switch, when an exception would stop it.
            session.size();
            session.reclaim(1);
        }
        try (EngineSession session = generations.openScratch(engine, store)) {
            check(session, "it has other rows after it was closed and opened again");
        }
        if (Files.exists(flushed)) {
            try (EngineSession session = generations.openScratch(engine, flushed)) {
                check(session, "its files lack rows after a flush, so a crash would lose them");
            }
        }
    }

    /** Copies the files that a killed process would leave. An engine that maps a huge sparse file is not copied. */
    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> tree = Files.walk(from)) {
            List<Path> files = tree.toList();
            if (files.stream().mapToLong(file -> file.toFile().length()).sum() <= MAX_COPY_BYTES) {
                for (Path file : files) {
                    Files.copy(file, to.resolve(from.relativize(file)));
                }
            }
        } catch (NoSuchFileException changedMeanwhile) {
            // The engine works in the background, so the copy is no state that a crash could leave.
            DurableFiles.deleteTree(to);
        }
    }

    /** An absent value deletes the rows. */
    private void commit(EngineSession session, List<String> keys, Optional<String> value) throws EngineException {
        ImportBatch batch = new ImportBatch();
        for (String key : keys) {
            batch.change(BUCKET, HEX.parseHex(key), value.map(HEX::parseHex));
            value.ifPresentOrElse(text -> rows.put(key, text), () -> rows.remove(key));
        }
        mark = new LogMark(1, mark.index() + 1);
        session.commit(batch, mark);
    }

    private void check(EngineSession session, String mistake) throws EngineException {
        try (EngineView view = session.view()) {
            compare(view, rows, mistake);
            require(List.of(mark, mark), List.of(session.applied(), view.applied()), "it does not keep the position in the log");
            require(rows.subMap("6100", "ff").toString(), scan(view, HEX.parseHex("6100"), HEX.parseHex("ff")), "a scan does not keep its bounds");
            RowCursor.checkAll(view);
        }
    }

    private static void compare(EngineView view, TreeMap<String, String> expected, String mistake) throws EngineException {
        require(expected.toString(), scan(view, UNBOUNDED, UNBOUNDED), mistake);
        for (String key : KEYS) {
            require(Optional.ofNullable(expected.get(key)), view.get(BUCKET, HEX.parseHex(key)).map(HEX::formatHex), "get differs from scan for " + key);
        }
    }

    /** Returns the rows as a map prints them. A scan that repeats rows without end is stopped. */
    private static String scan(EngineView view, byte[] from, byte[] toExclusive) {
        List<String> found = new ArrayList<>();
        view.scan(BUCKET, from, toExclusive, (key, value) -> found.add(HEX.formatHex(key) + "=" + HEX.formatHex(value)) && found.size() < 2 * KEYS.size());
        return "{" + String.join(", ", found) + "}";
    }

    private static void require(Object expected, Object found, String mistake) throws EngineException {
        if (!expected.equals(found)) {
            throw new EngineException("the engine failed its probe: " + mistake + "; expected " + expected + ", found " + found);
        }
    }
}
