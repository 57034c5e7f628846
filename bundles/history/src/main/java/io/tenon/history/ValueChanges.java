package io.tenon.history;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** The difference between two versions of a value, as lines for people. */
final class ValueChanges {
    /** From the first changed line to the last. Comparing takes memory for the product of both. */
    private static final int MOST_LINES = 1000;
    private static final int MAX_TEXT_LINES = 50_000;
    private static final int MOST_SHOWN = 40;
    private static final int MOST_COLUMNS = 100;
    /** A text takes several times its bytes while it is compared. */
    private static final int MOST_BYTES = 1 << 20;

    private ValueChanges() {
    }

    /** Removed lines begin with {@code -}, added ones with {@code +}. Values that are no text are described by one line that begins with a blank. */
    static List<String> between(ByteString before, ByteString after) {
        Optional<List<String>> old = lines(before);
        Optional<List<String>> now = lines(after);
        if (old.isPresent() && now.isPresent()) {
            int head = commonLines(old.get(), now.get());
            List<String> oldRest = old.get().subList(head, old.get().size());
            List<String> nowRest = now.get().subList(head, now.get().size());
            int tail = commonLines(oldRest.reversed(), nowRest.reversed());
            old = Optional.of(oldRest.subList(0, oldRest.size() - tail));
            now = Optional.of(nowRest.subList(0, nowRest.size() - tail));
        }
        if (old.isEmpty() || now.isEmpty() || old.get().size() > MOST_LINES || now.get().size() > MOST_LINES) {
            return List.of("  " + before.size() + " B became " + after.size() + " B, different from byte " + firstDifference(before, after) + " on");
        }
        List<String> changes = changes(old.get(), now.get());
        if (changes.size() <= MOST_SHOWN) {
            return changes;
        }
        List<String> shown = new ArrayList<>(changes.subList(0, MOST_SHOWN));
        shown.add("  and " + (changes.size() - MOST_SHOWN) + " more lines");
        return List.copyOf(shown);
    }

    private static int commonLines(List<String> one, List<String> other) {
        int count = 0;
        while (count < one.size() && count < other.size() && one.get(count).equals(other.get(count))) {
            count++;
        }
        return count;
    }

    private static int firstDifference(ByteString before, ByteString after) {
        int at = 0;
        while (at < before.size() && at < after.size() && before.byteAt(at) == after.byteAt(at)) {
            at++;
        }
        return at;
    }

    /** Empty for what is no text, or too long. JSON on one line is split behind its commas and brackets. */
    private static Optional<List<String>> lines(ByteString value) {
        if (value.size() > MOST_BYTES) {
            return Optional.empty();
        }
        try {
            String text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(value.toByteArray())).toString();
            if (text.chars().anyMatch(one -> Character.isISOControl(one) && one != '\n' && one != '\t' && one != '\r')) {
                return Optional.empty();
            }
            boolean json = text.startsWith("{") && text.indexOf('\n') < 0;
            return Optional.of((json ? text.replaceAll("([,{\\[])(?=\")", "$1\n") : text).lines().limit(MAX_TEXT_LINES + 1L).toList())
                    .filter(all -> all.size() <= MAX_TEXT_LINES);
        } catch (CharacterCodingException binary) {
            return Optional.empty();
        }
    }

    /** By the longest common subsequence. */
    private static List<String> changes(List<String> old, List<String> now) {
        int[][] common = new int[old.size() + 1][now.size() + 1];
        for (int i = old.size() - 1; i >= 0; i--) {
            for (int j = now.size() - 1; j >= 0; j--) {
                common[i][j] = old.get(i).equals(now.get(j)) ? common[i + 1][j + 1] + 1 : Math.max(common[i + 1][j], common[i][j + 1]);
            }
        }
        Deque<String> changes = new ArrayDeque<>();
        int i = 0;
        int j = 0;
        while (i < old.size() || j < now.size()) {
            if (i < old.size() && j < now.size() && old.get(i).equals(now.get(j))) {
                i++;
                j++;
            } else if (i < old.size() && (j == now.size() || common[i + 1][j] >= common[i][j + 1])) {
                changes.add("- " + cut(old.get(i++)));
            } else {
                changes.add("+ " + cut(now.get(j++)));
            }
        }
        return List.copyOf(changes);
    }

    private static String cut(String line) {
        return line.length() <= MOST_COLUMNS ? line : line.substring(0, MOST_COLUMNS) + "...";
    }
}
