package io.tenon.sdk.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The steps that run the code of the jar, in their order. Each throws a {@link RejectedJarException} for the first mistake that it finds. */
final class CheckSteps {
    /** The first deployment and its updates. */
    private static final int COPIES = 3;
    private static final String DEFAULT_ENGINE = "mvstore";
    private static final int MAX_SHOWN_LINES = 12;

    private final Subject subject;
    private final ScratchInstallation installation;
    private final StepRunner runner;
    private final ScratchMember member;

    /**
     * @param backupUrl empty if there is none
     * @param key       {@code SCHEME:NAME} of a key that the jar provides; empty if there is none
     */
    record Subject(Path jar, String prefix, String backupUrl, String key, List<String> acceptedLeaks) {
    }

    CheckSteps(Subject subject, ScratchInstallation installation, StepRunner runner) throws IOException {
        this.subject = subject;
        this.installation = installation;
        this.runner = runner;
        member = new ScratchMember(installation, subject.key().isEmpty() ? List.of() : List.of("--tenon-encryption-key-file=" + subject.key()));
    }

    void run() throws IOException, InterruptedException {
        try {
            runner.supervise(this::runSteps, member::requireNoFault);
        } catch (IOException failure) {
            installation.requireNoExit();
            installation.requireNoCrash();
            throw failure;
        }
        // A suite may take a crash for its own kill.
        installation.requireNoCrash();
    }

    private void runSteps() throws IOException, InterruptedException {
        runner.begin("start in a scratch member");
        deployCopy(1);
        member.start();
        String description = inspect("describe");
        List<String> services = linesOf(description, "service");
        List<String> engines = linesOf(description, "engine");
        List<String> paths = linesOf(description, "path");
        runner.note("services: " + (services.isEmpty() ? "none" : String.join(", ", services)));
        if (!paths.isEmpty()) {
            probeAuthentication(paths);
        }
        if (member.lacksGate()) {
            runner.note("the bundle reads keys without Gate, so it serves only the role root while authentication is on");
        }
        runFittingSuites(services, engines);
        ScratchLoad load = new ScratchLoad(member, subject.prefix(), paths);
        List<String> swapped = engines.stream().filter(engine -> !engine.equals(DEFAULT_ENGINE)).toList();
        for (String engine : swapped) {
            swap(engine, load);
        }
        runner.begin("kill -9 under load, and restart");
        load.killAndRestart();
        inspect("describe");
        update(load);
        load.gaps().forEach(gap -> runner.note("not checked: " + gap));
        if (!swapped.isEmpty()) {
            swap(DEFAULT_ENGINE, load);
        }
        runner.begin("remove under load");
        load.during(() -> {
            Files.delete(installation.resolve("deploy/" + MemberInspector.JAR_NAME));
            member.await("bundlecheck:runningcopy", "none");
        });
        runner.note(load.summary());
        findLeaks();
    }

    /** Each copy has other bytes, because the member would ignore the same jar. */
    private void deployCopy(int number) throws IOException {
        installation.deploy(subject.jar(), MemberInspector.JAR_NAME, Map.of(MemberInspector.COPY_FILE, String.valueOf(number)));
    }

    private String inspect(String command) throws RejectedJarException {
        String answer = member.shell("bundlecheck:" + command);
        List<String> mistakes = linesOf(answer, "mistake");
        if (!mistakes.isEmpty()) {
            throw new RejectedJarException(mistakes.stream().limit(MAX_SHOWN_LINES).collect(Collectors.joining("\n")));
        }
        return answer;
    }

    private static List<String> linesOf(String answer, String kind) {
        return answer.lines().filter(line -> line.startsWith(kind + " ")).map(line -> line.substring(kind.length() + 1)).distinct().sorted().toList();
    }

    private void probeAuthentication(List<String> paths) throws IOException, InterruptedException {
        runner.begin("anonymous requests while authentication is on");
        if (!new AnonymousReadProbe(member).run(paths)) {
            runner.note("not checked: no request was found that reads a key");
        }
    }

    private void runFittingSuites(List<String> services, List<String> engines) throws IOException, InterruptedException {
        for (String engine : engines) {
            runSuites(ContractSuites.ENGINE_VARIABLE, engine);
            runner.note("not checked: power loss, disk errors, damaged files and use of space, whose suites need a subclass");
        }
        if (services.contains("BackupTargetProvider") && subject.backupUrl().isEmpty()) {
            runner.note("not checked: BackupTargetContract, which needs --backup-url");
        } else if (services.contains("BackupTargetProvider")) {
            runSuites(ContractSuites.BACKUP_VARIABLE, subject.backupUrl());
        }
        if (!subject.key().isEmpty()) {
            runSuites(ContractSuites.KEY_VARIABLE, subject.key());
        } else if (services.contains("KeyProvider")) {
            runner.note("not checked: the keys of the provider, which need --key");
        }
        if (services.contains("PeerTransport")) {
            runner.note("not checked: PeerTransportContract, which needs a subclass");
        }
    }

    private void runSuites(String variable, String value) throws IOException, InterruptedException {
        runner.begin("load the service without a member, as tenon util does");
        String classPath = Stream.of("lib/offline", "lib", "bundles/1-libraries", "bundles/2-runtime", "bundles/3-state", "bundles/4-edges", "lib/sdk")
                .map(folder -> installation.resolve(folder) + "/*").collect(Collectors.joining(File.pathSeparator));
        Path log = installation.resolve("suites.log");
        // The variable also reaches the processes that a suite starts.
        Map<String, String> variables = Map.of(variable, value, "JDK_JAVA_OPTIONS", "\"@" + installation.resolve("conf/jvm.options") + "\"");
        Process suites = installation.start(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx512m", "-cp", classPath,
                getClass().getPackageName() + ".ContractSuites"), log, builder -> builder.environment().putAll(variables));
        List<String> output = new ArrayList<>();
        try (BufferedReader report = suites.inputReader(UTF_8)) {
            for (String line = report.readLine(); line != null; line = report.readLine()) {
                String text = line.substring(line.indexOf(' ') + 1);
                if (line.startsWith("suite ")) {
                    runner.begin(text);
                } else if (line.startsWith("test ")) {
                    runner.beginQuietly(text);
                } else if (line.startsWith("failed ")) {
                    throw new RejectedJarException(text.replace("\t", "\n  "));
                } else if (line.equals("passed")) {
                    return;
                } else {
                    // The JVM and native libraries do not write through System.out.
                    output.add(line);
                    output.subList(0, Math.max(0, output.size() - MAX_SHOWN_LINES)).clear();
                }
            }
        }
        int exitCode = suites.waitFor();
        List<String> lines = Stream.concat(new String(Files.readAllBytes(log), UTF_8).lines(), output.stream())
                .filter(line -> !line.contains("Picked up JDK_JAVA_OPTIONS")).toList();
        throw new RejectedJarException("the process of the suites has ended with " + ScratchInstallation.describeExit(exitCode) + ":\n"
                + String.join("\n", lines.subList(Math.max(0, lines.size() - MAX_SHOWN_LINES), lines.size())));
    }

    private void swap(String engine, ScratchLoad load) throws IOException, InterruptedException {
        runner.begin("swap to " + engine + " under load");
        load.during(() -> member.shell("tenon:storage swap '" + engine + "' --wait"));
    }

    private void update(ScratchLoad load) throws IOException, InterruptedException {
        runner.begin("update under load");
        inspect("track");
        for (int copy = 2; copy <= COPIES; copy++) {
            int number = copy;
            load.during(() -> {
                deployCopy(number);
                member.await("bundlecheck:runningcopy", String.valueOf(number));
            });
            inspect("describe");
            inspect("track");
        }
    }

    private void findLeaks() throws RejectedJarException {
        runner.begin("leaked threads and class loaders");
        String leaks = inspect("leaks");
        new LeakVerdict(subject.acceptedLeaks(), COPIES).judge(linesOf(leaks, "thread"), Integer.parseInt(linesOf(leaks, "loaders").getFirst()))
                .forEach(runner::note);
    }
}
