package io.tenon.offline;

import io.tenon.api.consensus.EntryType;
import io.tenon.bolt.DamagedBoltFile;
import io.tenon.bolt.Meta;
import io.tenon.runtime.member.storage.Manifest;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineSession;
import io.tenon.storage.bolt.file.Companion;
import io.tenon.storage.bolt.file.DatabaseLock;
import io.tenon.storage.bolt.file.PageChecksums;
import io.tenon.wal.DamagedLog;
import io.tenon.wal.DamagedLog.Span;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The stores of a damaged data directory: that in use, and what is left of others. Changes none of them: engines get a copy. One thread. */
final class DamagedStores implements Closeable {
    private static final Pattern GENERATION = Pattern.compile("([0-9]{1,18})-([a-z0-9]+)");
    /** Old states of a file whose metas are lost. */
    private static final int MOST_ROOTS = 3;
    /** At once. */
    private static final int COPIED_BYTES = 1 << 20;

    private final MemberFolder folder;
    private final Path scratch;
    private final List<Closeable> open = new ArrayList<>();
    private final List<Choice> judged = new ArrayList<>();
    private final List<String> unreadable = new ArrayList<>();

    /** A way to get at stores. */
    private interface Opening {
        List<DamagedStore> open() throws IOException;
    }

    /** A store, and the entries of the log that follow it. */
    record Choice(DamagedStore store, StoreFindings findings, Rest rest) {

        boolean isComplete() {
            return findings.isComplete() && rest.missing.isEmpty();
        }

        /** For a choice among incomplete ones. */
        long size() {
            return findings.rows() + Math.max(0, rest.last - rest.first + 1);
        }
    }

    /**
     * Entries {@code [first, last]} of the log, which a start adds to the store.
     *
     * @param missing entries that follow and cannot be added, a line each
     */
    record Rest(long first, long last, List<String> missing, String summary) {

        /** @param place the last entry that the store has applied; if that is unknown no entry can follow */
        static Rest behind(OptionalLong place, DamagedLog log) {
            if (place.isEmpty()) {
                return new Rest(1, 0, List.of(), "not used");
            }
            long applied = place.getAsLong();
            List<Span> spans = log.spans();
            List<String> missing = new ArrayList<>();
            long last = applied;
            long known = applied;
            for (Span span : spans) {
                if (span.last() <= last) {
                    continue;
                }
                if (last == applied && span.first() <= applied + 1) {
                    last = span.last();
                } else {
                    missing.add(span.first() > known + 1 ? "log: entries " + (known + 1) + " to " + (span.first() - 1)
                            : "log: entries that may have replaced the last ones before " + span.first());
                    missing.add("log: entries " + span.first() + " to " + span.last() + ", which are there, but cannot be applied without those before");
                }
                known = span.last();
            }
            if (log.commit() > known) {
                missing.add("log: entries " + (known + 1) + " to " + log.commit());
            }
            long end = Math.max(spans.isEmpty() ? 0 : spans.getLast().last(), log.commit());
            if (!log.endIsKnown() || end < applied) {
                missing.add("log: entries after " + Math.max(known, log.commit()) + ", if there were any");
            }
            if (!missing.isEmpty()) {
                log.damage().forEach(damage -> missing.add("log: " + damage));
            }
            String read = spans.isEmpty() ? "no entries" : "entries " + spans.getFirst().first() + " to " + spans.getLast().last();
            return new Rest(applied + 1, last, missing, read + (last > applied ? ", of which " + (applied + 1) + " to " + last + " follow the store" : "")
                    + (last > Math.max(applied, log.commit()) ? "; the last " + (last - Math.max(applied, log.commit()))
                    + " may not have been acknowledged to clients" : ""));
        }
    }

    private DamagedStores(MemberFolder folder, Path scratch) {
        this.folder = folder;
        this.scratch = scratch;
    }

    /** @param scratch for copies */
    static DamagedStores in(MemberFolder folder, Path scratch) {
        return new DamagedStores(folder, scratch);
    }

    /** The first complete store, or else the most recent one; of several, that with most rows and entries. */
    Choice best(DamagedLog log) throws IOException {
        for (Opening way : ways(log)) {
            try {
                for (DamagedStore store : way.open()) {
                    StoreFindings findings = new StoreFindings((bucket, key, value) -> { });
                    store.read(findings);
                    Choice choice = new Choice(store, findings, Rest.behind(findings.applied(), log));
                    judged.add(choice);
                    if (choice.isComplete()) {
                        return choice;
                    }
                }
            } catch (CommandException refused) {
                throw refused;
            } catch (IOException damaged) {
                unreadable.add(String.valueOf(damaged.getMessage()));
            }
        }
        return judged.stream().filter(choice -> choice.size() > 0).max(Comparator.comparingLong(this::lastEntry).thenComparingLong(Choice::size))
                .orElseThrow(() -> new CommandException("nothing can be read in " + folder.root() + unreadable.stream().map(each -> "; " + each)
                        .reduce("", String::concat)));
    }

    /**
     * The last entry that a choice includes. A store that has lost its place in the log is compared with others by its revision: an entry makes one at most, so
     * it is at least as many entries ahead.
     */
    private long lastEntry(Choice choice) {
        if (choice.findings.applied().isPresent()) {
            return choice.rest.last;
        }
        return judged.stream().map(Choice::findings).filter(other -> other.applied().isPresent())
                .mapToLong(other -> other.applied().getAsLong() + choice.findings.lastRevision() - other.lastRevision()).max().orElse(0);
    }

    /** The stores that were read or tried in vain, a line each. */
    List<String> notUsed(Choice best) {
        return Stream.concat(judged.stream().filter(choice -> choice != best && choice.findings.rows() > 0)
                .map(choice -> choice.store.name() + ": " + choice.findings.summary()), unreadable.stream()).toList();
    }

    /** From the likely ones to those that help only if nothing else is left. */
    private List<Opening> ways(DamagedLog log) throws IOException {
        List<Opening> ways = new ArrayList<>();
        List<Path> generations = generations();
        for (Path generation : generations) {
            if (!engineOf(generation).equals("bolt")) {
                ways.add(() -> engine(generation));
            }
        }
        List<Path> databases = databases(generations);
        databases.forEach(file -> ways.add(() -> states(file, generations)));
        if (reachesBack(log)) {
            ways.add(() -> List.of(new DamagedStore.Empty()));
        }
        databases.forEach(file -> ways.add(() -> roots(file, generations)));
        return ways;
    }

    /** The folders of engines: first that of MANIFEST, then the newer ones. */
    private List<Path> generations() throws IOException {
        if (!Files.isDirectory(folder.engines())) {
            return List.of();
        }
        Optional<Path> inUse = Optional.empty();
        try {
            inUse = Manifest.read(folder.engines()).map(manifest -> manifest.folder(folder.engines()));
        } catch (IOException damaged) {
            unreadable.add(damaged.getMessage());
        }
        Optional<Path> first = inUse;
        try (Stream<Path> children = Files.list(folder.engines())) {
            return children.filter(child -> Files.isDirectory(child) && GENERATION.matcher(child.getFileName().toString()).matches())
                    .sorted(Comparator.comparingLong((Path child) -> first.equals(Optional.of(child)) ? Long.MAX_VALUE : numberOf(child)).reversed()).toList();
        }
    }

    private static Matcher parts(Path generation) {
        Matcher name = GENERATION.matcher(generation.getFileName().toString());
        if (!name.matches()) {
            throw new IllegalArgumentException(generation.toString());
        }
        return name;
    }

    private static long numberOf(Path generation) {
        return Long.parseLong(parts(generation).group(1));
    }

    private static String engineOf(Path generation) {
        return parts(generation).group(2);
    }

    private String nameOf(Path path) {
        return folder.root().relativize(path).toString();
    }

    private List<DamagedStore> engine(Path generation) throws IOException {
        Path copy = scratch.resolve(generation.getFileName());
        copy(generation, copy);
        try {
            EngineSession session = Engines.of(engineOf(generation)).open(copy, Engines.OPTIONS);
            open.add(session::close);
            // A snapshot from the leader has no place in the log before it is complete.
            return session.applied().index() == 0 ? List.of() : List.of(new DamagedStore.Engine(nameOf(generation), session));
        } catch (EngineException | EngineCorruptException | CommandException damaged) {
            unreadable.add(nameOf(generation) + " cannot be opened: " + String.valueOf(damaged.getMessage()).replace(copy.toString(), generation.toString()));
            return List.of();
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        PrivateFiles.create(to);
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(file -> !file.equals(from)).toList()) {
                Path target = to.resolve(from.relativize(file));
                if (Files.isDirectory(file)) {
                    PrivateFiles.create(target);
                } else if (Files.isRegularFile(file)) {
                    try (InputStream source = Files.newInputStream(file); OutputStream made = Files.newOutputStream(target)) {
                        copy(source, made);
                    }
                }
            }
        }
    }

    /** A source that cannot be read is a damaged store. A target that cannot be written, such as a full disk, ends the command. */
    static void copy(InputStream source, OutputStream target) throws IOException {
        byte[] part = new byte[COPIED_BYTES];
        for (int count = source.read(part); count >= 0; count = source.read(part)) {
            try {
                target.write(part, 0, count);
            } catch (IOException full) {
                throw new CommandException("the store cannot be copied to a place beside the new directory: " + full.getMessage());
            }
        }
    }

    /** Databases of etcd: that in use, snapshots from a leader, the one from before a change to Tenon. */
    private List<Path> databases(List<Path> generations) throws IOException {
        List<Path> files = new ArrayList<>(List.of(folder.database()));
        generations.forEach(generation -> files.add(generation.resolve("db")));
        if (Files.isDirectory(folder.snap())) {
            try (Stream<Path> others = Files.list(folder.snap())) {
                others.filter(file -> file.toString().endsWith(".snap.db")).sorted(Comparator.reverseOrder()).forEach(files::add);
            }
        }
        files.add(folder.snap().resolve("db.imported"));
        return files.stream().filter(Files::isRegularFile).toList();
    }

    private List<DamagedStore> states(Path file, List<Path> generations) throws IOException {
        DamagedBoltFile database = DamagedBoltFile.open(file);
        open.add(database);
        if (Files.isWritable(file)) {
            try {
                open.add(DatabaseLock.take(file));
            } catch (DatabaseLock.LockedException running) {
                throw new CommandException(running.getMessage() + "; stop it first");
            }
        }
        List<DamagedStore> states = new ArrayList<>();
        boolean hasChecksums = false;
        for (Meta state : database.states()) {
            Optional<DamagedBoltFile.PageTest> test = checksums(state, generations);
            // Without its checksums, an earlier state would hide the damage that those of the newest have shown.
            if ((test.isPresent() || !hasChecksums) && !isOfOtherLog(database, state)) {
                states.add(new DamagedStore.Database(nameOf(file) + (states.isEmpty() ? "" : ", one transaction earlier"), database, state,
                        test.orElse(DamagedBoltFile.PageTest.NONE), List.of()));
            }
            hasChecksums |= test.isPresent();
        }
        return states;
    }

    /** The last entry that a state has applied; empty if that cannot be read. */
    private static OptionalLong place(DamagedBoltFile database, Meta state) throws IOException {
        Optional<byte[]> index = database.value(state, ascii(Bucket.META.bucketName()), ascii("consistent_index")).filter(value -> value.length == Long.BYTES);
        return index.isPresent() ? OptionalLong.of(ByteBuffer.wrap(index.get()).getLong()) : OptionalLong.empty();
    }

    /** Whether a state is from before the file was restored: its place, which is behind that of the newest state, is one in the log of another cluster. */
    private static boolean isOfOtherLog(DamagedBoltFile database, Meta state) throws IOException {
        List<Meta> states = database.states();
        OptionalLong newest = states.isEmpty() ? OptionalLong.empty() : place(database, states.getFirst());
        return newest.isPresent() && place(database, state).orElse(0) > newest.getAsLong();
    }

    /** The checksums that Tenon keeps of this state. */
    private static Optional<DamagedBoltFile.PageTest> checksums(Meta state, List<Path> generations) throws IOException {
        for (Path generation : generations) {
            for (String name : List.of("sums.0", "sums.1")) {
                Path file = generation.resolve(name);
                Optional<Companion> companion = Files.isRegularFile(file) ? Companion.of(Files.readAllBytes(file)) : Optional.empty();
                if (companion.isPresent() && companion.get().belongsTo(state)) {
                    PageChecksums sums = companion.get().sums();
                    return Optional.of((page, content) -> PageChecksums.of(content, 0, content.length) == sums.at(page));
                }
            }
        }
        return Optional.empty();
    }

    private List<DamagedStore> roots(Path file, List<Path> generations) throws IOException {
        DamagedBoltFile database = DamagedBoltFile.open(file);
        open.add(database);
        for (Meta state : database.states()) {
            if (checksums(state, generations).isPresent()) {
                return List.of(); // as above
            }
        }
        record Root(Meta state, long applied) {
        }
        List<Root> roots = new ArrayList<>();
        for (Meta state : database.roots()) {
            OptionalLong applied = place(database, state);
            if (applied.isPresent() && !isOfOtherLog(database, state)) {
                roots.add(new Root(state, applied.getAsLong()));
            }
        }
        return roots.stream().sorted(Comparator.comparingLong(Root::applied).reversed()).limit(MOST_ROOTS)
                .<DamagedStore>map(root -> new DamagedStore.Database(nameOf(file) + ", by the tree in page " + root.state.root(), database, root.state,
                        DamagedBoltFile.PageTest.NONE, List.of("the pages that name the newest tree, so there may have been a newer one"))).toList();
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /** Whether the log has all data: it is undamaged from the first entry on, and the cluster did not begin with a restored snapshot. */
    private static boolean reachesBack(DamagedLog log) throws IOException {
        List<Span> spans = log.spans();
        if (spans.isEmpty() || spans.getFirst().first() != 1 || !log.damage().isEmpty()) {
            return false;
        }
        boolean[] requests = {log.firstSnapshot() == 0};
        if (log.firstSnapshot() <= spans.getFirst().last()) {
            log.forEach(1, log.firstSnapshot(), entry -> requests[0] |= entry.type() == EntryType.NORMAL);
        }
        return requests[0];
    }

    @Override
    public void close() throws IOException {
        for (Closeable each : open.reversed()) {
            each.close();
        }
    }
}
