package io.tenon.api.deploy;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What operators call a bundle. There is one name that they read, {@code api-grpc}, and several that they may type: {@code edge.grpc},
 * {@code io.tenon.edge.grpc} and {@code tenon-api-grpc-0.1.0.jar} mean the same bundle.
 *
 * @param text         the one name: the manifest's {@code Bundle-Name} if that is one word, else the symbolic name without {@code io.tenon.}
 * @param symbolicName the framework's name; different bundles never share it
 * @param jar          the name of its file without {@code tenon-}, version and {@code .jar}; empty if it did not come from a file
 */
public record BundleName(String text, String symbolicName, String jar) {
    private static final String OURS = "io.tenon.";
    private static final String SUFFIX = ".jar";
    /** Names that Maven makes of a project's title have spaces or colons. */
    private static final Pattern ONE_WORD = Pattern.compile("[A-Za-z][\\w.-]*");
    private static final Pattern FILE = Pattern.compile("(?:tenon-)?(.+?)(?:-\\d.*\\.jar|-\\d+\\.\\d.*|\\.jar)?");
    private static final int MOST_NEAREST = 3;
    /** Less has only endings such as "er" in common. */
    private static final double LEAST_LIKENESS = 0.4;

    /**
     * Reads a manifest.
     *
     * @param headers  answers a header of the main section, or null
     * @param location path or URL that the bundle was installed from
     */
    public static BundleName of(UnaryOperator<String> headers, String location) {
        String jar = location.endsWith(SUFFIX) ? ofFile(location.substring(location.lastIndexOf('/') + 1)) : "";
        String symbolicName = Optional.ofNullable(headers.apply("Bundle-SymbolicName")).map(header -> header.split(";", 2)[0].strip())
                .orElse(jar.isEmpty() ? location : jar);
        String text = Optional.ofNullable(headers.apply("Bundle-Name")).filter(ONE_WORD.asMatchPredicate()).orElse(withoutPrefix(symbolicName));
        return new BundleName(text, symbolicName, jar);
    }

    /** The name of a jar without {@code tenon-}, version and {@code .jar}, each of which may be missing. */
    public static String ofFile(String file) {
        Matcher matcher = FILE.matcher(file);
        // Most words are plain names, and a listing of bundles compares thousands of them.
        return (file.contains(".") || file.startsWith("tenon-")) && matcher.matches() ? matcher.group(1) : file;
    }

    private static String withoutPrefix(String name) {
        return name.startsWith(OURS) ? name.substring(OURS.length()) : name;
    }

    /** All its names. */
    public Set<String> spellings() {
        Set<String> spellings = new HashSet<>(List.of(text, symbolicName, withoutPrefix(symbolicName), jar));
        spellings.remove("");
        return spellings;
    }

    /** Whether an operator may mean this bundle by a word. */
    public boolean isCalled(String word) {
        Set<String> spellings = spellings();
        return spellings.contains(word) || spellings.contains(ofFile(word));
    }

    /** Whether this is the name of another bundle, too. */
    public boolean isAlsoOf(BundleName other) {
        return !symbolicName.equals(other.symbolicName) && other.isCalled(text);
    }

    /** The names that look most like an unknown one, at most three, the nearest first. */
    public static List<String> nearest(String word, Collection<BundleName> all) {
        Set<String> asked = pairs(withoutPrefix(ofFile(word)));
        Comparator<BundleName> byLikeness = Comparator.comparingDouble(name -> -name.likeness(asked));
        return all.stream().filter(name -> name.likeness(asked) >= LEAST_LIKENESS).sorted(byLikeness.thenComparing(BundleName::text))
                .map(BundleName::text).distinct().limit(MOST_NEAREST).toList();
    }

    /** The share of pairs of letters in common (Dice's coefficient), which is high for typing errors and where a part of a name is missing, too. */
    private double likeness(Set<String> asked) {
        double most = 0;
        for (String spelling : spellings()) {
            Set<String> own = pairs(withoutPrefix(spelling));
            double total = Math.max(1, own.size() + asked.size());
            own.retainAll(asked);
            most = Math.max(most, 2 * own.size() / total);
        }
        return most;
    }

    private static Set<String> pairs(String word) {
        return IntStream.range(0, word.length() - 1).mapToObj(at -> word.substring(at, at + 2)).collect(Collectors.toCollection(HashSet::new));
    }
}
