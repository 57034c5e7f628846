package io.tenon.blackbox.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The fenced code blocks of a Markdown page. A test takes them one by one, and at its end checks that none is left. */
final class ManualPage {
    private static final String FENCE = "```";
    private static final String NEEDS_ROOT = "<!-- needs root -->";

    private final String name;
    private final List<Block> remaining = new ArrayList<>();

    /**
     * One code block.
     *
     * @param section  the text of the heading before it
     * @param language {@code sh} for a script, {@code console} for commands with their output, or another one for a file
     * @param needsRoot whether the line before it is the comment {@code needs root}
     */
    record Block(String section, String language, boolean needsRoot, String text) {
    }

    /** @param name the path from the root of the sources */
    ManualPage(String name) throws IOException {
        this.name = name;
        List<String> lines = Files.readAllLines(Path.of("../../..", name));
        String section = "";
        int at = 0;
        while (at < lines.size()) {
            String line = lines.get(at);
            if (line.startsWith("#")) {
                section = line.replaceFirst("#+ ", "");
            } else if (line.strip().startsWith(FENCE)) {
                List<String> text = lines.stream().skip(at + 1L).takeWhile(next -> !next.strip().equals(FENCE)).toList();
                String language = line.strip().substring(FENCE.length());
                remaining.add(new Block(section, language, lines.get(at - 1).equals(NEEDS_ROOT), String.join("\n", text) + "\n"));
                at += text.size() + 1;
            }
            at++;
        }
    }

    /** Removes and returns the first remaining block below a heading. */
    Block take(String section) {
        Block block = remaining.stream().filter(each -> each.section().equals(section)).findFirst()
                .orElseThrow(() -> new AssertionError(name + " has no further block in the section " + section));
        remaining.remove(block);
        return block;
    }

    /** The blocks that were not taken. */
    List<Block> remaining() {
        return List.copyOf(remaining);
    }
}
