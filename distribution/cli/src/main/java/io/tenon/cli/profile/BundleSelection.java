package io.tenon.cli.profile;

import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.SmallTextFile;
import io.tenon.api.contract.Contracts;
import io.tenon.api.deploy.BundleName;
import io.tenon.cli.profile.BundleSelection.ProfileException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Selects the bundles that a node runs, by a profile. If a selected bundle needs one that was not selected, this reports both by name, before the framework
 * fails to resolve the bundle.
 */
public final class BundleSelection {
    /** The default profile. */
    private static final String FULL = "full";
    /** Every member applies every entry, so every profile needs all of these. */
    private static final List<String> OF_RUNTIME = List.of("runtime", "raft", "wal", "cluster", "v2store", "lease", "auth", "mvcc");
    private static final String ENGINES = "storage-*";
    private static final String LIBRARY_PREFIX = "lib-";
    /** In the name of a bundle it matches any letters. */
    private static final String ANY = "*";

    private BundleSelection() {
    }

    /**
     * The jars of the selected bundles.
     *
     * @param conf the file of profiles; without it {@value #FULL} is the only one, with all bundles
     * @param also bundles that flags add to the profile
     * @param all  jars of the image
     */
    public static Set<Path> of(Path conf, String profile, Set<String> also, List<Path> all) throws IOException, ProfileException {
        ImageBundles bundles = new ImageBundles(all);
        Set<Path> usual = bundles.called(ANY);
        if (!Files.exists(conf)) {
            if (!profile.equals(FULL)) {
                throw new ProfileException("there is no profile " + profile + ", because there is no " + conf);
            }
            for (String name : also) {
                usual.addAll(bundles.called(name));
            }
            return usual;
        }
        Set<Path> chosen = ProfileFile.read(conf).resolve(profile, bundles);
        for (String name : also) {
            chosen.addAll(bundles.called(name));
        }
        List<String> complaints = lacking(bundles, chosen, also);
        if (!chosen.containsAll(usual)) {
            chosen.addAll(libraries(bundles.read(), chosen));
            complaints.addAll(complaints(bundles.read(), chosen));
        }
        if (!complaints.isEmpty()) {
            throw new ProfileException("profile " + profile + " is incomplete (" + conf + "): " + String.join("; ", complaints));
        }
        return chosen;
    }

    private static List<String> lacking(ImageBundles bundles, Set<Path> chosen, Set<String> also) throws IOException {
        List<String> lacking = new ArrayList<>();
        for (String name : OF_RUNTIME) {
            if (Collections.disjoint(chosen, bundles.called(name))) {
                lacking.add(name + " is missing: every node needs it");
            }
        }
        for (String name : also) {
            if (Collections.disjoint(chosen, bundles.called(name))) {
                lacking.add(name + " is missing: a flag needs it");
            }
        }
        if (Collections.disjoint(chosen, bundles.called(ENGINES))) {
            lacking.add(ENGINES + " is missing: runtime needs at least one storage engine");
        }
        return lacking;
    }

    /** Libraries come with the bundles that need them: a profile that was written for an older image does not know them all. */
    private static Set<Path> libraries(List<ImageBundle> bundles, Set<Path> chosen) {
        Set<Path> all = new LinkedHashSet<>(chosen);
        for (int before = -1; before < all.size();) {
            before = all.size();
            Set<String> needs = bundles.stream().filter(bundle -> all.contains(bundle.jar())).flatMap(bundle -> bundle.needs().stream())
                    .collect(Collectors.toSet());
            bundles.stream().filter(bundle -> bundle.name().text().startsWith(LIBRARY_PREFIX) && bundle.offers().stream().anyMatch(needs::contains))
                    .forEach(bundle -> all.add(bundle.jar()));
        }
        return all;
    }

    /** One line for each bundle that is missing, with the first that needs it. */
    static List<String> complaints(List<ImageBundle> bundles, Set<Path> chosen) {
        Set<String> offered = bundles.stream().filter(bundle -> chosen.contains(bundle.jar())).flatMap(bundle -> bundle.offers().stream())
                .collect(Collectors.toCollection(HashSet::new));
        // The kernel offers these slots without a provider, so a profile of an older image need not name its bundle.
        Contracts.REGISTERED.forEach(contract -> offered.add("the service " + contract));
        Map<String, String> missing = new LinkedHashMap<>();
        for (ImageBundle bundle : bundles) {
            if (chosen.contains(bundle.jar())) {
                bundle.needs().stream().filter(need -> !offered.contains(need)).forEach(need -> bundles.stream()
                        .filter(other -> other.offers().contains(need)).findFirst()
                        .ifPresent(other -> missing.putIfAbsent(other.name().text(),
                                other.name().text() + " is missing: " + bundle.name().text() + " needs " + need + " from it")));
            }
        }
        return List.copyOf(missing.values());
    }

    /** A profile cannot be used. The message is one line or more for the operator. */
    public static final class ProfileException extends Exception {
        private static final long serialVersionUID = 1L;

        ProfileException(String message) {
            super(message);
        }
    }

    /**
     * The file {@code conf/profiles.conf}: a section {@code [NAME]} for each profile, with the names of bundles, or {@code @NAME} for all bundles of
     * another section. In a name {@code *} matches any letters; a {@code #} begins a comment.
     *
     * @param sections words by section, in the order of the file
     */
    private record ProfileFile(Path file, Map<String, List<Word>> sections) {
        private static final String INCLUDE = "@";
        /** Bundles of earlier images whose classes are in another bundle now; profiles may still name them. */
        private static final Set<String> PARTS_OF_OTHERS = Set.of("com.h2database.mvstore", "h2-mvstore");

        /** A word and the line it is in. */
        record Word(String text, int line) {
        }

        static ProfileFile read(Path file) throws IOException, ProfileException {
            Map<String, List<Word>> sections = new LinkedHashMap<>();
            List<Word> section = null;
            int number = 0;
            for (String line : SmallTextFile.read(file).lines().toList()) {
                number++;
                String text = line.replaceFirst("#.*", "").strip();
                if (text.startsWith("[") && text.endsWith("]")) {
                    section = new ArrayList<>();
                    if (sections.put(text.substring(1, text.length() - 1).strip(), section) != null) {
                        throw new ProfileException(file + ", line " + number + ": section " + text + " is already defined above");
                    }
                } else if (!text.isEmpty()) {
                    if (section == null) {
                        throw new ProfileException(file + ", line " + number + ": \"" + text + "\" comes before the first [section]");
                    }
                    for (String word : text.split("[\\s,]+")) {
                        section.add(new Word(word, number));
                    }
                }
            }
            return new ProfileFile(file, sections);
        }

        /** The jars of the bundles that a profile has. */
        Set<Path> resolve(String profile, ImageBundles bundles) throws IOException, ProfileException {
            if (!sections.containsKey(profile)) {
                throw new ProfileException("there is no profile " + profile + "; " + file + " has " + String.join(", ", sections.keySet()));
            }
            Set<Path> jars = new LinkedHashSet<>();
            collect(profile, bundles, jars, new LinkedHashSet<>());
            return jars;
        }

        private void collect(String section, ImageBundles bundles, Set<Path> jars, Set<String> through) throws IOException, ProfileException {
            if (!through.add(section)) {
                return;
            }
            for (Word word : sections.get(section)) {
                if (word.text.startsWith(INCLUDE)) {
                    String other = word.text.substring(INCLUDE.length());
                    if (!sections.containsKey(other)) {
                        throw new ProfileException(file + ", line " + word.line + ": there is no section [" + other + "]");
                    }
                    collect(other, bundles, jars, through);
                } else {
                    jars.addAll(find(section, word, bundles));
                }
            }
        }

        private Set<Path> find(String section, Word word, ImageBundles bundles) throws IOException, ProfileException {
            if (PARTS_OF_OTHERS.contains(BundleName.ofFile(word.text))) {
                return Set.of();
            }
            Set<Path> found = bundles.called(word.text);
            String begin = file + ", line " + word.line + ": profile " + section + " names " + word.text + ", and ";
            if (found.isEmpty()) {
                String nearest = String.join(", ", bundles.nearest(word.text));
                throw new ProfileException(begin + "there is no such part in bundles/" + (nearest.isEmpty() ? "" : "; the nearest: " + nearest));
            }
            List<String> ambiguous = bundles.ambiguous(word.text);
            if (!ambiguous.isEmpty()) {
                throw new ProfileException(begin + "several parts are called so; name one of " + String.join(", ", ambiguous));
            }
            return found;
        }
    }

    /** The bundles of an image by name. Manifests are read only if a word needs them, because reading them delays the start. */
    private static final class ImageBundles {
        private final Map<Path, String> files = new LinkedHashMap<>();
        private final List<ImageBundle> read = new ArrayList<>();

        ImageBundles(Collection<Path> jars) {
            jars.forEach(jar -> files.put(jar, BundleName.ofFile(jar.getFileName().toString())));
        }

        /** All bundles, with the contents of their manifests. */
        List<ImageBundle> read() throws IOException {
            if (read.isEmpty()) {
                for (Path jar : files.keySet()) {
                    read.add(ImageBundle.read(jar));
                }
            }
            return read;
        }

        /** The jars that match a word of a profile: a name, in which {@code *} matches any letters, but no bundle that waits for its flag. */
        Set<Path> called(String word) throws IOException {
            Predicate<String> matches = matching(word);
            Set<Path> jars = files.keySet().stream().filter(jar -> matches.test(files.get(jar))).collect(Collectors.toCollection(LinkedHashSet::new));
            if (jars.isEmpty()) {
                read().stream().filter(bundle -> bundle.name().spellings().stream().anyMatch(matches)).forEach(bundle -> jars.add(bundle.jar()));
            }
            if (word.contains(ANY)) {
                for (BundleFlags declared : DeclaredFlags.bundles()) {
                    if (declared.isOnDemand()) {
                        jars.removeAll(called(declared.bundle()));
                    }
                }
            }
            return jars;
        }

        private static Predicate<String> matching(String word) {
            if (!word.contains(ANY)) {
                String plain = BundleName.ofFile(word);
                return name -> name.equals(word) || name.equals(plain);
            }
            return Pattern.compile(word.chars().mapToObj(letter -> letter == '*' ? ".*" : Pattern.quote(Character.toString(letter)))
                    .collect(Collectors.joining())).asMatchPredicate();
        }

        /** Symbolic names of the different bundles that a word could mean; none if it is clear, or means several with a {@code *}. */
        List<String> ambiguous(String word) throws IOException {
            Set<Path> jars = called(word);
            if (jars.size() < 2 || word.contains(ANY)) {
                return List.of();
            }
            List<String> names = read().stream().filter(bundle -> jars.contains(bundle.jar())).map(bundle -> bundle.name().symbolicName()).distinct().toList();
            return names.size() < 2 ? List.of() : names;
        }

        /** Names similar to an unknown one. */
        List<String> nearest(String word) throws IOException {
            return BundleName.nearest(word, read().stream().map(ImageBundle::name).toList());
        }
    }
}
