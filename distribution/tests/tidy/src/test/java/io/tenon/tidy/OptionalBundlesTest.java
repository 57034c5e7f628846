package io.tenon.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A feature is a bundle: the code that hosts bundles names none that the profile {@code minimal} lacks, and no flag that a bundle declares. The same holds for
 * the code of {@code kernel/api}, except that a contract names its provider, so that a message can say which bundle is missing.
 */
@Tag("full")
class OptionalBundlesTest {
    private static final List<String> HOSTS = List.of("kernel/launcher/src/main/", "kernel/member/src/main/", "kernel/runtime/src/main/",
            "distribution/server/cli/src/main/", "distribution/server/classpath/src/main/");
    private static final String API = "kernel/api/src/main/";
    /**
     * Text of {@code kernel/api} that is not searched: Javadoc, the messages for a provider that is absent or too old, and etcd's log format that has the name
     * of a bundle.
     */
    private static final Pattern EXPLANATION = Pattern.compile("(?s)/\\*\\*.*?\\*/|ABSENT = \"[^\"]*\"|needs a newer bundle \\w+|\"console\" -> Format");
    private static final Pattern INTERFACE = Pattern.compile("^public (sealed )?interface ", Pattern.MULTILINE);
    private static final String FLAGS = "src/main/resources/META-INF/tenon/flags.conf";
    /** These bundles have the name of a flag of etcd, which every installation accepts. */
    private static final Set<String> ALSO_FLAGS_OF_ETCD = Set.of("discovery", "metrics");

    @Test
    void hostsNameNoOptionalBundle() throws IOException {
        SourceTree tree = SourceTree.here();
        Set<String> optional = optionalBundles(tree);
        assertTrue(optional.containsAll(Set.of("backup", "shell", "storage-rocksdb")) && !optional.contains("raft"), optional.toString());
        Map<String, String> sources = sources(tree);
        sources.entrySet().removeIf(source -> source.getKey().startsWith(API) && INTERFACE.matcher(source.getValue()).find());
        assertEquals("", mentions(sources, optional.stream().map(OptionalBundlesTest::patternOfBundle).toList()));
    }

    @Test
    void hostsNameNoFlagOfABundle() throws IOException {
        SourceTree tree = SourceTree.here();
        Set<String> flags = declaredFlags(tree);
        assertTrue(flags.contains("tenon-backup-url"), flags.toString());
        assertEquals("", mentions(sources(tree), flags.stream().map(OptionalBundlesTest::patternOfFlag).toList()));
    }

    @Test
    void patternsFindTheUsualSpellings() {
        Pattern bundle = patternOfBundle("delete-limit");
        for (String line : List.of("Set.of(\"delete-limit\")", "\"io.tenon.delete-limit\"", "\"the bundle delete-limit\"", "the bundle {@code delete-limit}")) {
            assertTrue(bundle.matcher(line).find(), line);
        }
        Pattern flag = patternOfFlag("tenon-backup-url");
        for (String line : List.of("config.text(\"tenon-backup-url\")", "\"set --tenon-backup-url\"", "\"ETCD_TENON_BACKUP_URL\"")) {
            assertTrue(flag.matcher(line).find(), line);
        }
    }

    /** The bare word is not enough, because messages speak of a backup or a history, too. */
    private static Pattern patternOfBundle(String name) {
        String literal = ALSO_FLAGS_OF_ETCD.contains(name) ? "" : "|\"" + name + "\"";
        return Pattern.compile("bundle (\\{@code )?" + name + "\\b|\"io\\.tenon\\." + name.replace("-", "[-.]?") + "\"" + literal);
    }

    private static Pattern patternOfFlag(String name) {
        return Pattern.compile("(?i)" + name.replace("-", "[-_]") + "(?![-\\w])");
    }

    /** The text to search, by its path from the root. */
    private static Map<String, String> sources(SourceTree tree) throws IOException {
        Map<String, String> sources = new TreeMap<>();
        for (Path source : tree.sources()) {
            String path = tree.root().relativize(source).toString();
            if (HOSTS.stream().anyMatch(path::startsWith)) {
                sources.put(path, Files.readString(source));
            } else if (path.startsWith(API)) {
                sources.put(path, EXPLANATION.matcher(Files.readString(source)).replaceAll(""));
            }
        }
        assertTrue(sources.size() > 100 && sources.keySet().stream().anyMatch(path -> path.startsWith(API)), "sources not found");
        return sources;
    }

    private static String mentions(Map<String, String> sources, List<Pattern> patterns) {
        List<String> found = new ArrayList<>();
        sources.forEach((path, text) -> patterns.forEach(pattern -> pattern.matcher(text).results().forEach(match -> found.add(path + ": " + match.group()))));
        return String.join("\n", found);
    }

    private static Set<String> optionalBundles(SourceTree tree) throws IOException {
        Set<String> names = new TreeSet<>();
        tree.modules().stream().filter(module -> module.startsWith("bundles/")).forEach(module -> names.add(module.substring("bundles/".length())));
        profile(Files.readAllLines(tree.root().resolve("distribution/src/image/conf/profiles.conf")), "minimal").forEach(names::remove);
        return names;
    }

    private static Stream<String> profile(List<String> lines, String name) {
        return lines.stream().dropWhile(line -> !line.equals("[" + name + "]")).skip(1).takeWhile(line -> !line.startsWith("["))
                .filter(line -> !line.startsWith("#")).flatMap(line -> Stream.of(line.split(" +", -1)))
                .flatMap(word -> word.startsWith("@") ? profile(lines, word.substring(1)) : Stream.of(word));
    }

    private static Set<String> declaredFlags(SourceTree tree) throws IOException {
        Set<String> flags = new TreeSet<>();
        for (String module : tree.modules()) {
            Path declaration = tree.root().resolve(module).resolve(FLAGS);
            if (Files.exists(declaration)) {
                Files.readAllLines(declaration).stream().filter(line -> line.startsWith("[")).forEach(line -> flags.add(line.substring(1, line.indexOf(']'))));
            }
        }
        return flags;
    }
}
