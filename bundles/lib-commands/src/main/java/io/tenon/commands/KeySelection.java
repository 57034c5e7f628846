package io.tenon.commands;

import com.google.protobuf.ByteString;
import io.tenon.api.history.RestoreOptions;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The part of a restore that an operator has chosen. Each word is a {@link KeyPattern}. For objects it may also be a kind in any case, or a folder of the key.
 * Used by one thread.
 */
public final class KeySelection implements RestoreOptions.Selection {
    private final List<Word> only;
    private final List<Word> except;
    private final Map<ByteString, String> keys;
    private final Set<String> unmatched = new LinkedHashSet<>();

    private record Word(String text, KeyPattern pattern) {

        static List<Word> of(List<String> texts) {
            return texts.stream().map(text -> new Word(text, KeyPattern.parse(text))).toList();
        }

        boolean matches(ByteString key, String kind) {
            // With the slash, the pattern of a namespace also has the Namespace itself.
            return pattern.matches(key) || !kind.isEmpty() && (pattern.matches(key.concat(ByteString.copyFromUtf8("/")))
                    || text.equalsIgnoreCase(kind) || text.equalsIgnoreCase(kind + "s") || key.toStringUtf8().contains("/" + text + "/"));
        }
    }

    private KeySelection(List<String> only, List<String> except, List<String> keys) {
        this.only = Word.of(only);
        this.except = Word.of(except);
        this.keys = keys.stream().collect(Collectors.toMap(KeyPattern::key, text -> text, (first, _) -> first));
        List.of(only, except, List.copyOf(this.keys.values())).forEach(unmatched::addAll);
    }

    /**
     * Empty if all lists are.
     *
     * @param only   takes what matches one of these words
     * @param except leaves out what matches one of these words
     * @param keys   takes exactly these keys, beside those of {@code only}
     */
    public static Optional<KeySelection> of(List<String> only, List<String> except, List<String> keys) {
        return only.isEmpty() && except.isEmpty() && keys.isEmpty() ? Optional.empty() : Optional.of(new KeySelection(only, except, keys));
    }

    @Override
    public boolean includes(ByteString key, String kind) {
        boolean isNamed = keys.containsKey(key);
        unmatched.remove(keys.get(key));
        boolean isWanted = matches(only, key, kind);
        return !matches(except, key, kind) && (isNamed || isWanted || only.isEmpty() && keys.isEmpty());
    }

    private boolean matches(List<Word> words, ByteString key, String kind) {
        List<String> matching = words.stream().filter(word -> word.matches(key, kind)).map(Word::text).toList();
        matching.forEach(unmatched::remove);
        return !matching.isEmpty();
    }

    /** The words that have matched no key so far, which are probably mistyped. */
    public List<String> unmatched() {
        return List.copyOf(unmatched);
    }
}
