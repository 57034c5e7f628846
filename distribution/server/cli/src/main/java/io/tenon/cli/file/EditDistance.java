package io.tenon.cli.file;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.IntStream;

/** Measures how far a misspelled name is from a known one. */
public final class EditDistance {

    private EditDistance() {
    }

    /** The first of the most similar names; empty if each needs {@code tooMany} edits or more. */
    public static Optional<String> nearest(String word, Collection<String> names, int tooMany) {
        return names.stream().filter(name -> between(word, name, tooMany) < tooMany).min(Comparator.comparingInt(name -> between(word, name, tooMany)));
    }

    /** The Levenshtein distance; not counted beyond {@code enough}. */
    public static int between(String one, String other, int enough) {
        if (Math.abs(one.length() - other.length()) >= enough) {
            return enough;
        }
        int[] row = IntStream.rangeClosed(0, other.length()).toArray();
        for (int line = 1; line <= one.length(); line++) {
            int diagonal = row[0];
            row[0] = line;
            for (int at = 1; at < row.length; at++) {
                int changed = diagonal + (one.charAt(line - 1) == other.charAt(at - 1) ? 0 : 1);
                diagonal = row[at];
                row[at] = Math.min(changed, 1 + Math.min(row[at], row[at - 1]));
            }
        }
        return row[other.length()];
    }
}
