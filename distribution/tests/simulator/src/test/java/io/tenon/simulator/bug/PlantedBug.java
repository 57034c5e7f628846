package io.tenon.simulator.bug;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A bug as a file describes it: comments, then for each change the source after {@code in}, the lines to {@code find} and those to
 * {@code put} in their place.
 *
 * @param name  number and name, as the file's
 * @param title first line of the comments
 * @param seed  one that is known to find it, which is tried first; it changes with the simulator
 */
record PlantedBug(String name, String title, long seed, List<Edit> edits) {
    private static final String COMMENT = "#";
    private static final String IN = "in ";
    private static final String SEED = "seed ";
    private static final String FIND = "find";
    private static final String PUT = "put";

    /**
     * One change.
     *
     * @param source path from the root of the repository
     * @param find   whole lines, which the source has exactly once
     */
    record Edit(String source, String find, String put) {

        String applyTo(String text) {
            int at = text.indexOf(find);
            if (find.isEmpty() || at < 0 || text.indexOf(find, at + 1) >= 0) {
                throw new IllegalStateException(source + (at < 0 ? " does not have" : " has more than once") + " these lines:\n" + find);
            }
            return text.substring(0, at) + put + text.substring(at + find.length());
        }
    }

    /** The options of the simulation that runs the changed code. */
    List<String> options() {
        if (changes("bundles/backup/")) {
            return List.of("--backup");
        }
        if (changes("bundles/membership/")) {
            return List.of("--managed");
        }
        return changes("bundles/cluster/src/main/java/io/tenon/cluster/ClusterProposer.java") ? List.of("--versions") : List.of();
    }

    private boolean changes(String path) {
        return edits.stream().anyMatch(edit -> edit.source().startsWith(path));
    }

    /** All bugs in a folder, by number. */
    static List<PlantedBug> in(Path folder) throws IOException {
        List<PlantedBug> bugs = new ArrayList<>();
        try (var files = Files.newDirectoryStream(folder, "*.bug")) {
            for (Path file : files) {
                String name = file.getFileName().toString().replace(".bug", "");
                bugs.add(parse(name, Files.readAllLines(file)));
            }
        }
        bugs.sort((one, other) -> one.name.compareTo(other.name));
        return bugs;
    }

    static PlantedBug parse(String name, List<String> lines) {
        Parser parser = new Parser(name);
        lines.forEach(parser::line);
        parser.endEdit();
        if (parser.edits.isEmpty() || parser.title.isEmpty()) {
            throw new IllegalStateException(name + " has no title, or changes nothing");
        }
        return new PlantedBug(name, parser.title, parser.seed, List.copyOf(parser.edits));
    }

    /** Takes one line after the other. Lines of a source begin with a space; all others are for this parser. */
    private static final class Parser {
        private final String name;
        private final List<Edit> edits = new ArrayList<>();
        private final List<String> find = new ArrayList<>();
        private final List<String> put = new ArrayList<>();
        private List<String> into = new ArrayList<>();
        private String title = "";
        private long seed = 1;
        private String source = "";

        Parser(String name) {
            this.name = name;
        }

        void line(String line) {
            if (line.startsWith(COMMENT)) {
                title = title.isEmpty() ? line.substring(1).strip() : title;
            } else if (line.startsWith(SEED)) {
                seed = Long.parseLong(line.substring(SEED.length()).strip());
            } else if (line.startsWith(IN)) {
                endEdit();
                source = line.substring(IN.length()).strip();
            } else if (line.equals(FIND)) {
                endEdit();
                into = find;
            } else if (line.equals(PUT)) {
                into = put;
            } else if (line.isEmpty() || line.startsWith(" ")) {
                into.add(line);
            } else {
                throw new IllegalStateException(name + ": neither a comment, nor seed, in, find, put, nor a line of a source: " + line);
            }
        }

        void endEdit() {
            if (!find.isEmpty()) {
                edits.add(new Edit(source, text(find), text(put)));
            }
            find.clear();
            put.clear();
            into = new ArrayList<>();
        }

        private static String text(List<String> lines) {
            int end = lines.size();
            while (end > 0 && lines.get(end - 1).isEmpty()) {
                end--;
            }
            return end == 0 ? "" : String.join("\n", lines.subList(0, end)) + "\n";
        }
    }
}
