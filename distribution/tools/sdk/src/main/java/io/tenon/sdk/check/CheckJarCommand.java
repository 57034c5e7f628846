package io.tenon.sdk.check;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command line and the verdict. {@link CheckSteps} has the check itself. */
@Command(name = "check", description = {
    "Tests a bundle in a scratch member on loopback.",
    "It checks the imports, runs the contract suites that fit the services, and then kills the member, and updates and removes the bundle under load. "
            + "It stops at the first mistake.", "",
    "This command RUNS THE CODE of the jar with your permissions, without a sandbox. It finds mistakes, not malicious code.", ""},
        exitCodeListHeading = "%nExit codes:%n", exitCodeList = {"0:The jar has passed.", "1:The jar is rejected.", "2:The check could not run."})
public final class CheckJarCommand implements Callable<Integer> {
    @Spec
    private CommandSpec command;

    @Parameters(index = "0", paramLabel = "JAR", description = "The bundle.")
    private Path jar;

    @Parameters(index = "1..*", paramLabel = "FLAG", description = "After \"--\": flags that the bundle declares, as --name=value. Paths have to be absolute.")
    private List<String> flags = new ArrayList<>();

    @Option(names = "--with", paramLabel = "JAR", description = "Also deploy this jar, which the bundle needs. May be repeated.")
    private List<Path> companions = new ArrayList<>();

    @Option(names = "--prefix", paramLabel = "PREFIX", defaultValue = ScratchLoad.DEFAULT_PREFIX,
            description = "Prefix of half of the keys that the load writes (default: ${DEFAULT-VALUE}).")
    private String prefix;

    @Option(names = "--backup-url", paramLabel = "URL", defaultValue = "",
            description = "For a backup target: a scratch location for its suite, which leaves objects there.")
    private String backupUrl;

    @Option(names = "--key", paramLabel = "SCHEME:NAME", defaultValue = "", description = "For a provider of keys: a scratch key that it has.")
    private String key;

    @Option(names = "--accept-leak", paramLabel = "CODE", description = "Accept the threads that this package or class has started and does not end. "
            + "\"" + LeakVerdict.CLASS_LOADER + "\" accepts class loaders that stay in memory. May be repeated.")
    private List<String> acceptedLeaks = new ArrayList<>();

    @Option(names = "--add-opens", paramLabel = "MODULE/PACKAGE", description = "Open this package of the JDK to the libraries. May be repeated.")
    private List<String> opened = new ArrayList<>();

    @Option(names = "--timeout", paramLabel = "SECONDS", defaultValue = "115",
            description = "Time limit of the check (default: ${DEFAULT-VALUE}). One step or test may take a third of it.")
    private int timeoutSeconds;

    @Override
    public Integer call() throws InterruptedException {
        validate();
        PrintWriter out = command.commandLine().getOut();
        // Messages quote the jar, whose control characters must not reach the terminal.
        Consumer<String> printer = text -> out.println(text.replaceAll("[\\p{Cc}&&[^\n\t]]", "?"));
        StepRunner runner = new StepRunner(Duration.ofSeconds(timeoutSeconds), printer);
        try {
            check(runner);
            printer.accept("PASSED: " + jar.getFileName());
            return 0;
        } catch (RejectedJarException rejected) {
            printer.accept("REJECTED: " + jar.getFileName() + ": " + rejected.getMessage());
            return 1;
        } catch (IOException | UncheckedIOException failure) {
            command.commandLine().getErr().println("Error: the check could not run: " + failure.toString().replace("java.io.IOException: ", ""));
            return 2;
        }
    }

    private void validate() {
        for (Path file : Stream.concat(Stream.of(jar), companions.stream()).toList()) {
            if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
                throw new ParameterException(command.commandLine(), file + " is not a readable file");
            }
        }
        if (!key.isEmpty() && !key.matches("[a-z0-9-]{2,}:.+")) {
            throw new ParameterException(command.commandLine(), "--key has to be SCHEME:NAME; a scheme has two or more lower-case letters, digits or hyphens");
        }
        if (!opened.stream().allMatch(name -> name.matches("[\\w.]+/[\\w.]+(=ALL-UNNAMED)?"))) {
            throw new ParameterException(command.commandLine(), "--add-opens has to be MODULE/PACKAGE, such as java.base/java.nio");
        }
        if (timeoutSeconds <= 0) {
            throw new ParameterException(command.commandLine(), "--timeout has to be positive");
        }
    }

    private void check(StepRunner runner) throws IOException, InterruptedException {
        runner.begin("manifest and imports");
        JarAnalysis analysis = JarAnalysis.read(jar);
        analysis.check().ifPresent(runner::note);
        try (ScratchInstallation installation = new ScratchInstallation(Path.of(System.getProperty("tenon.home", ".")), flagVariables(analysis))) {
            for (String name : opened) {
                installation.addOpens(name.replace("=ALL-UNNAMED", ""));
            }
            for (int index = 0; index < companions.size(); index++) {
                installation.deploy(companions.get(index), "with-" + index + ".jar", Map.of());
            }
            new CheckSteps(new CheckSteps.Subject(jar, prefix, backupUrl, key, acceptedLeaks), installation, runner).run();
        }
    }

    /**
     * Returns the flags as variables, the only form that reaches an engine outside of a member. Other flags than those of the jars are refused, because they
     * could point the scratch member to real data or a real cluster.
     */
    private Map<String, String> flagVariables(JarAnalysis analysis) throws IOException {
        Set<String> declared = new TreeSet<>(analysis.flags());
        for (Path companion : companions) {
            try {
                declared.addAll(JarAnalysis.read(companion).flags());
            } catch (RejectedJarException unusable) {
                throw new IOException("--with " + companion + ": " + unusable.getMessage(), unusable);
            }
        }
        Map<String, String> variables = new HashMap<>();
        for (String flag : flags) {
            String[] parts = flag.split("=", 2);
            if (!flag.startsWith("--") || !declared.contains(parts[0].substring(2))) {
                throw new ParameterException(command.commandLine(), parts[0] + " is not a flag of the bundle, which declares "
                        + (declared.isEmpty() ? "none" : "--" + String.join("=VALUE, --", declared) + "=VALUE"));
            }
            variables.put("ETCD_" + parts[0].substring(2).toUpperCase(Locale.ROOT).replace('-', '_'), parts.length == 1 ? "true" : parts[1]);
        }
        return variables;
    }
}
