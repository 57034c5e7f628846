package io.tenon.testkit.disk;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Lists the states that a power failure can leave of a directory tree. The code under test gets {@link #root}, and uses it with {@code Files} and
 * {@code FileChannel}. The model promises as little as POSIX does:
 *
 * <ul>
 * <li>A creation, rename or deletion is atomic. It is durable after a sync of the directory; for a rename, that of the new name. Until then, each one may
 *     be lost, independently of the others.
 * <li>A file has the content of its last sync, its current content, or the first half of that.
 * </ul>
 *
 * <p>The number of states grows exponentially with the unsynced changes, so this suits short sequences on small files. Used by one thread at a time.
 */
public final class PowerLossDisk {
    private static final int MAX_UNSYNCED_CHANGES = 12;

    private final Path directory;
    private final Path root;
    private final Inode top = new Inode(true);
    private final List<Change> changes = new ArrayList<>();
    private final Set<DiskState> passed = new LinkedHashSet<>();
    /** Steps until the one that fails; not positive if none will. */
    private int stepsToFailure;

    /** A file or a directory, whatever its name is. */
    static final class Inode {
        private final boolean isDirectory;
        private String synced = "";
        private String written = "";

        private Inode(boolean isDirectory) {
            this.isDirectory = isDirectory;
        }
    }

    private record Name(Inode directory, String text) {
    }

    /** An inode loses and gains names in one step. */
    private static final class Change {
        private final Inode inode;
        private final List<Name> lost;
        private final List<Name> gained;
        private boolean durable;

        Change(Inode inode, List<Name> lost, List<Name> gained) {
            this.inode = inode;
            this.lost = lost;
            this.gained = gained;
        }
    }

    /** @param parent gets a new directory, which has the files as the running process sees them */
    public PowerLossDisk(Path parent) throws IOException {
        directory = Files.createTempDirectory(parent, "disk").toAbsolutePath();
        root = new ObservedFileSystem(this).wrap(directory);
    }

    /** An empty directory, which is durable. */
    public Path root() {
        return root;
    }

    /** Makes everything durable, and forgets the states so far. A test calls this after it has prepared its files. */
    public void syncAll() {
        for (Change change : changes) {
            change.durable = true;
            change.inode.synced = change.inode.written;
        }
        passed.clear();
    }

    /** Lets one of the next changes or syncs, counted from 1, throw an {@code IOException} and have no effect. */
    public void failStep(int number) {
        stepsToFailure = number;
    }

    /** The states that a power failure can leave at any moment since {@link #syncAll}. */
    public Set<DiskState> statesSoFar() {
        Set<DiskState> states = new LinkedHashSet<>(passed);
        states.addAll(statesNow());
        return states;
    }

    /** The states that a power failure can leave now. */
    public Set<DiskState> statesNow() {
        List<Change> unsynced = changes.stream().filter(change -> !change.durable).toList();
        if (unsynced.size() > MAX_UNSYNCED_CHANGES) {
            throw new IllegalStateException(unsynced.size() + " unsynced changes have too many outcomes; call syncAll after preparing the files");
        }
        Set<DiskState> states = new LinkedHashSet<>();
        for (int bits = 0; bits < 1 << unsynced.size(); bits++) {
            int kept = bits;
            Map<String, Inode> paths = new TreeMap<>();
            collect(names(changes.stream().filter(change -> change.durable || (kept >> unsynced.indexOf(change) & 1) == 1).toList()), top, "", paths);
            states.addAll(withEachContent(paths));
        }
        return states;
    }

    private static Map<Name, Inode> names(List<Change> applied) {
        Map<Name, Inode> names = new HashMap<>();
        for (Change change : applied) {
            change.lost.forEach(names::remove);
            change.gained.forEach(name -> names.put(name, change.inode));
        }
        return names;
    }

    private static void collect(Map<Name, Inode> names, Inode parent, String prefix, Map<String, Inode> paths) {
        names.forEach((name, inode) -> {
            if (name.directory.equals(parent)) {
                paths.put(prefix + name.text, inode);
                collect(names, inode, prefix + name.text + "/", paths);
            }
        });
    }

    private static List<DiskState> withEachContent(Map<String, Inode> paths) {
        Set<String> directories = new TreeSet<>();
        List<Map<String, String>> choices = List.of(Map.of());
        for (Map.Entry<String, Inode> path : paths.entrySet()) {
            if (path.getValue().isDirectory) {
                directories.add(path.getKey());
            } else {
                choices = choices.stream().flatMap(files -> contents(path.getValue()).map(content -> with(files, path.getKey(), content))).toList();
            }
        }
        return choices.stream().map(files -> new DiskState(directories, files)).toList();
    }

    private static Stream<String> contents(Inode file) {
        return file.written.equals(file.synced) ? Stream.of(file.synced)
                : Stream.of(file.synced, file.written, file.written.substring(0, file.written.length() / 2));
    }

    private static Map<String, String> with(Map<String, String> files, String path, String content) {
        Map<String, String> more = new TreeMap<>(files);
        more.put(path, content);
        return more;
    }

    /** Called before each change and each sync. */
    void beginStep() throws IOException {
        passed.addAll(statesNow());
        if (--stepsToFailure == 0) {
            throw new IOException("the disk has failed");
        }
    }

    /** @param path exists, and belongs to the default file system, as in all methods below */
    Inode inode(Path path) {
        // A directory above the root is synced by some callers, and has no changes.
        return path.equals(directory) ? top : path.startsWith(directory) ? names(changes).get(name(path)) : new Inode(true);
    }

    private Name name(Path path) {
        return new Name(inode(path.getParent()), path.getFileName().toString());
    }

    void onCreated(Path path) {
        changes.add(new Change(new Inode(Files.isDirectory(path)), List.of(), List.of(name(path))));
    }

    void onRenamed(Path from, Path to) {
        changes.add(new Change(inode(from), List.of(name(from)), List.of(name(to))));
    }

    void onDeleted(Path path) {
        changes.add(new Change(inode(path), List.of(name(path)), List.of()));
    }

    /** An open file may have been renamed or deleted since it was opened. */
    void onWritten(Inode file) throws IOException {
        Map<String, Inode> paths = new TreeMap<>();
        collect(names(changes), top, "", paths);
        for (Map.Entry<String, Inode> path : paths.entrySet()) {
            if (path.getValue().equals(file)) {
                file.written = Files.readString(directory.resolve(path.getKey()), StandardCharsets.ISO_8859_1);
            }
        }
    }

    void onSynced(Inode inode) {
        inode.synced = inode.written;
        for (Change change : changes) {
            change.durable |= (change.gained.isEmpty() ? change.lost : change.gained).getFirst().directory.equals(inode);
        }
    }
}
