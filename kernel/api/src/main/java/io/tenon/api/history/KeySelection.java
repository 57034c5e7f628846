package io.tenon.api.history;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The part of a restore that an operator has chosen. Each word is a {@link KeyPattern}, or a kind in any case, in the singular or with an "s". Immutable. */
public final class KeySelection implements RestoreOptions.Selection {
    private final List<Word> only;
    private final List<Word> except;
    private final Set<ByteString> keys;

    private record Word(String text, KeyPattern pattern) {

        static List<Word> of(List<String> texts) {
            return texts.stream().map(text -> new Word(text, KeyPattern.parse(text))).toList();
        }

        boolean matches(ByteString key, String kind) {
            return pattern.matches(key) || !kind.isEmpty() && (text.equalsIgnoreCase(kind) || text.equalsIgnoreCase(kind + "s"));
        }
    }

    private KeySelection(List<String> only, List<String> except, List<String> keys) {
        this.only = Word.of(only);
        this.except = Word.of(except);
        this.keys = keys.stream().map(KeyPattern::key).collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Empty if all lists are.
     *
     * @param only   takes what matches one of these words
     * @param except leaves out what matches one of these words
     * @param keys   takes exactly these keys, beside those of {@code only}
     */
    public static Optional<RestoreOptions.Selection> of(List<String> only, List<String> except, List<String> keys) {
        return only.isEmpty() && except.isEmpty() && keys.isEmpty() ? Optional.empty() : Optional.of(new KeySelection(only, except, keys));
    }

    @Override
    public boolean includes(ByteString key, String kind) {
        boolean chosen = only.isEmpty() && keys.isEmpty() || keys.contains(key) || only.stream().anyMatch(word -> word.matches(key, kind));
        return chosen && except.stream().noneMatch(word -> word.matches(key, kind));
    }
}
