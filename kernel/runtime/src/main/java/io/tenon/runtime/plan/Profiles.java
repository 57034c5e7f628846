package io.tenon.runtime.plan;

import io.tenon.api.config.SmallTextFile;
import io.tenon.api.deploy.BundleName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The file {@code conf/profiles.conf}: a section {@code [NAME]} for each profile, with the names of bundles, or {@code @NAME} for all bundles of another
 * section. In a name {@code *} matches any letters; a {@code #} begins a comment.
 *
 * @param sections words by section, in the order of the file. Without the file there is only {@code full}, with all bundles
 */
public record Profiles(Path file, Map<String, List<Word>> sections) {
    /** For a node whose host has chosen its bundles, as that of embedded members does. All of them run. */
    public static final Profiles OF_HOST = new Profiles(Path.of(""), Map.of());
    /** Bundles of earlier images that are gone, or whose classes are in another bundle now; profiles may still name them. */
    private static final Set<String> RETIRED = Set.of("com.h2database.mvstore", "h2-mvstore", "org.apache.felix.configadmin", "org.apache.felix.fileinstall");

    /** A word, and the words that precede it in a message. */
    public record Word(String text, String origin) {
    }

    static Profiles read(Path file) throws IOException {
        return parse(file, Files.exists(file) ? SmallTextFile.read(file) : "[full]\n*");
    }

    static Profiles parse(Path file, String content) throws IOException {
        LinkedHashMap<String, List<Word>> sections = new LinkedHashMap<>();
        int number = 0;
        for (String line : content.lines().toList()) {
            String place = file + ", line " + ++number + ": ";
            String text = line.split("#", 2)[0].strip();
            if (text.startsWith("[") && text.endsWith("]")) {
                if (sections.put(text.substring(1, text.length() - 1).strip(), new ArrayList<>()) != null) {
                    throw new IOException(place + "section " + text + " is already defined above");
                }
            } else if (!text.isEmpty() && sections.isEmpty()) {
                throw new IOException(place + "\"" + text + "\" comes before the first [section]");
            } else if (!text.isEmpty()) {
                var section = sections.lastEntry();
                Stream.of(text.split("[\\s,]+")).forEach(word -> section.getValue().add(new Word(word, place + "profile " + section.getKey())));
            }
        }
        return new Profiles(file, sections);
    }

    /**
     * Finds bundles by the words of profiles and flags.
     *
     * @param onDemand names of the bundles that wait for their flags, and that no {@code *} matches
     * @param errors   gets a line for each word that has no clear meaning
     */
    record Lookup(Profiles profiles, List<BundleName> bundles, Set<String> onDemand, List<String> errors) {
        /** The symbolic names of the bundles that a word means. */
        List<String> resolve(Word word) {
            return resolve(word, new HashSet<>());
        }

        private List<String> resolve(Word word, Set<String> visited) {
            if (!word.text.startsWith("@")) {
                return RETIRED.contains(BundleName.ofFile(word.text)) ? List.of() : find(word);
            }
            String section = word.text.substring(1);
            if (!profiles.sections.containsKey(section)) {
                errors.add(word.origin + ": there is no profile " + section + "; " + profiles.file + " has " + String.join(", ", profiles.sections.keySet()));
            }
            return visited.add(section)
                    ? profiles.sections.getOrDefault(section, List.of()).stream().flatMap(each -> resolve(each, visited).stream()).toList() : List.of();
        }

        private List<String> find(Word word) {
            List<String> found = called(word.text);
            String begin = word.origin + " names " + word.text + ", and ";
            if (found.isEmpty()) {
                String nearest = String.join(", ", BundleName.nearest(word.text, bundles));
                errors.add(begin + "there is no such part in bundles/" + (nearest.isEmpty() ? "" : "; the nearest: " + nearest));
            } else if (found.size() > 1 && !word.text.contains("*")) {
                errors.add(begin + "several parts are called so; name one of " + String.join(", ", found));
            }
            return found;
        }

        /** The name of a jar in the installation takes precedence over all other spellings. */
        List<String> called(String word) {
            Predicate<String> matches = word.contains("*") ? Pattern.compile(Pattern.quote(word).replace("*", "\\E.*\\Q")).asMatchPredicate()
                    : List.of(word, BundleName.ofFile(word))::contains;
            List<BundleName> byFile = bundles.stream().filter(name -> !name.jar().isEmpty() && matches.test(name.jar())).toList();
            return (byFile.isEmpty() ? bundles.stream().filter(name -> name.spellings().stream().anyMatch(matches)) : byFile.stream())
                    .filter(name -> !word.contains("*") || !onDemand.contains(name.text()) && !onDemand.contains(name.jar()))
                    .map(BundleName::symbolicName).distinct().toList();
        }
    }
}
