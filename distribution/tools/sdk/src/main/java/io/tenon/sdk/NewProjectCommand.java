package io.tenon.sdk;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Fills the templates, in which {@code __word__} stands for a value. A kind is a folder of templates, and shares the outer parts of its build files. */
@Command(name = "new", description = "Writes a Maven project for a bundle into the new folder NAME. It builds, tests and deploys as it is.",
        footerHeading = "%nKinds:%n", footer = {
            "  storage       a storage engine on SQLite",
            "  write-check   refuses values that do not match the JSON Schema of their prefix",
            "  api           a REST API for the keys of a prefix",
            "  raft-option   keeps leadership on the members that a key names",
            "  command       a shell command that sums up the keys below a prefix",
            "  key-provider  reads the key for encryption at rest from Vault"})
final class NewProjectCommand implements Callable<Integer> {
    /** The sources, tests and resources of each kind. */
    private static final Map<String, List<String>> KINDS = Map.of(
            "storage", List.of("SqliteEngine.java", "SqliteMap.java", "SqliteEngineTest.java"),
            "write-check", List.of("SchemaCheck.java", "schemas.json", "SchemaCheckTest.java"),
            "api", List.of("RestApi.java", "RestApiTest.java"),
            "raft-option", List.of("PreferredLeaders.java", "LeaderPolicy.java", "LeaderPolicyTest.java"),
            "command", List.of("PrefixUsage.java", "PrefixUsageTest.java"),
            "key-provider", List.of("VaultKeys.java", "VaultKeysTest.java"));
    private static final int MAX_NAME_LENGTH = 40;
    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9]*(-[a-z0-9]+)*");
    private static final Pattern PLACEHOLDER = Pattern.compile("__([a-z]+)__");
    /** The runtime of the packages lacks the JDK's own list. */
    private static final Set<String> KEYWORDS = Set.of(("abstract assert boolean break byte case catch char class const continue default do double else enum "
            + "extends false final finally float for goto if implements import instanceof int interface long native new null package private protected "
            + "public return short static strictfp super switch synchronized this throw throws transient true try void volatile while").split(" "));

    private final Path home = Path.of(System.getProperty("tenon.home", ".")).toAbsolutePath();

    @Spec
    private CommandSpec command;

    @Parameters(index = "0", paramLabel = "KIND", description = "One of the kinds below.")
    private String kind;

    @Parameters(index = "1", paramLabel = "NAME", description = "Name of the bundle, such as my-store. Of a path, the last part is the name.")
    private Path folder;

    @Override
    public Integer call() throws IOException {
        String name = folder.getFileName() == null ? "" : folder.getFileName().toString();
        List<String> jars = installedJars();
        validate(name, jars);
        Map<String, String> values = valuesFor(name, jars);
        Map<String, String> files = new TreeMap<>(Map.of(".gitignore", "target/\n"));
        for (String file : List.of("pom.xml", "bnd.bnd", "README.md")) {
            String text = template(file + ".in").orElseThrow().replace("__kind__\n", template(kind + "/" + file + ".part").orElse(""));
            files.put(file, fill(text, values));
        }
        for (String file : KINDS.get(kind)) {
            String root = file.endsWith("Test.java") ? "src/test/java/" : file.endsWith(".java") ? "src/main/java/" : "src/main/resources/";
            files.put(root + values.get("package").replace('.', '/') + "/" + file, fill(template(kind + "/" + file).orElseThrow(), values));
        }
        for (Map.Entry<String, String> file : files.entrySet()) {
            Files.createDirectories(folder.resolve(file.getKey()).getParent());
            Files.writeString(folder.resolve(file.getKey()), file.getValue());
        }
        command.commandLine().getOut().printf("""
                Wrote the project %s. Its README.md says how to try it. Build it with a JDK 25, and deploy it:

                  cd %s
                  mvn package
                  install -m 644 target/%s.jar %s
                """, name, shellWord(folder), name, values.get("deploy"));
        return 0;
    }

    private void validate(String name, List<String> jars) throws IOException {
        if (!KINDS.containsKey(kind)) {
            throw new ParameterException(command.commandLine(), "There is no kind \"" + kind + "\"");
        }
        if (name.length() > MAX_NAME_LENGTH || !NAME.matcher(name).matches()) {
            throw new ParameterException(command.commandLine(), "NAME has to begin with a letter, and consists of at most " + MAX_NAME_LENGTH
                    + " lower-case letters, digits and hyphens between them");
        }
        if (kind.equals("key-provider") && name.length() == 1) {
            throw new ParameterException(command.commandLine(), "NAME is also the scheme of the keys, which needs two characters or more");
        }
        if (jars.stream().anyMatch(Pattern.compile("tenon-(storage-)?" + name + "-[0-9].*").asMatchPredicate())) {
            throw new IOException("the name " + name + " is taken by a part of Tenon; choose another one");
        }
        if (Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException(folder + " exists already; choose another name");
        }
    }

    private List<String> installedJars() throws IOException {
        try (Stream<Path> bundles = Files.walk(home.resolve("bundles").toRealPath(), 2); Stream<Path> libraries = Files.list(home.resolve("lib"))) {
            return Stream.concat(bundles, libraries).map(file -> file.getFileName().toString()).toList();
        }
    }

    private Map<String, String> valuesFor(String name, List<String> jars) throws IOException {
        String version = versionOf("tenon-api", jars);
        return Map.of("name", name, "package", "com.example." + name.replace('-', '_') + (KEYWORDS.contains(name) ? "_" : ""),
                "home", home.toString().replace("&", "&amp;").replace("<", "&lt;"), "deploy", shellWord(home.resolve("deploy")) + "/",
                "version", version,
                "protobuf", versionOf("protobuf-java", jars), "logging", versionOf("slf4j-api", jars));
    }

    private String versionOf(String artifact, List<String> jars) throws IOException {
        return jars.stream().map(Pattern.compile(artifact + "-([0-9].*)\\.jar")::matcher).filter(Matcher::matches).map(jar -> jar.group(1)).findFirst()
                .orElseThrow(() -> new IOException("the installation " + home + " lacks the jar of " + artifact));
    }

    private static String shellWord(Path path) {
        return path.toString().matches("[\\w./-]+") ? path.toString() : "'" + path.toString().replace("'", "'\\''") + "'";
    }

    private static Optional<String> template(String name) throws IOException {
        try (InputStream content = NewProjectCommand.class.getResourceAsStream("projects/" + name)) {
            return content == null ? Optional.empty() : Optional.of(new String(content.readAllBytes(), UTF_8));
        }
    }

    private static String fill(String template, Map<String, String> values) {
        return PLACEHOLDER.matcher(template).replaceAll(word -> Matcher.quoteReplacement(values.get(word.group(1))));
    }
}
