package io.tenon.cli;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.BundleFlags.Trait;
import io.tenon.api.config.DataVersions;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.LogChoice;
import io.tenon.api.config.NodeConfig;
import io.tenon.cli.command.BuildInfo;
import io.tenon.cli.command.LateFlags;
import io.tenon.cli.command.StartupAction;
import io.tenon.cli.compat.CompatChoice;
import io.tenon.cli.file.FileText;
import io.tenon.cli.process.FileStamps;
import io.tenon.cli.process.ProcessRestart;
import io.tenon.runtime.plan.ChosenFlags;
import io.tenon.runtime.plan.Plan;
import io.tenon.tls.TlsFileCheck;
import io.tenon.tls.TlsFlags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides whether a running member may restart itself with another version of etcd (ADR 53). No operator watches that restart, so it has to succeed, and must
 * change nothing but the version. The check changes no file, and does not read the data, which the running node has open. Thread-safe.
 */
record RestartCheck(List<String> arguments, Map<String, String> environment, NodeConfig running, Image image, FileStamps files) {

    /**
     * Called at the start, because it remembers the files as they are now.
     *
     * @param running the settings that the arguments and the environment gave at the start
     */
    RestartCheck(List<String> arguments, Map<String, String> environment, NodeConfig running, Image image) {
        this(arguments, environment, running, image, new FileStamps(filesOfStart(running, image)));
    }

    /** The restart repeats the command line of the JVM, which names the jars of this release and has options for this Java. Keys are read only at a start. */
    private static List<Path> filesOfStart(NodeConfig config, Image image) {
        var files = new ArrayList<>(ProcessRestart.filesOfJvm());
        files.addAll(List.of(image.home().resolve("lib"), image.home().resolve("bundles"), image.configuration("deploy.conf")));
        // The bundle auth reports an invalid --auth-token, so this must not parse it strictly.
        Stream.of(config.text("auth-token").split(",", -1)).filter(option -> option.matches("(priv|pub)-key=.+"))
                .forEach(option -> files.add(Path.of(option.substring(option.indexOf('=') + 1))));
        // A start does not need a file that is absent now. A bundle may create it later, as a record.
        protectingFiles(config.flags()).filter(Files::exists).forEach(files::add);
        return files;
    }

    private static Stream<Path> protectingFiles(Map<String, String> flags) {
        return flags.keySet().stream().filter(flag -> flag.endsWith("-file") && DeclaredFlags.has(flag, Trait.PROTECTS)).map(flags::get)
                .filter(file -> !file.isEmpty()).map(Path::of);
    }

    /** The result of a start with this version of the cluster, which takes the place of the versions of the data. */
    static StartupAction startWith(List<String> arguments, Map<String, String> environment, String clusterVersion) {
        var changed = new HashMap<>(environment);
        changed.put(CompatChoice.CLUSTER_VERSION, clusterVersion);
        return StartupAction.of(arguments, changed, BuildInfo.current(), _ -> DataVersions.NONE);
    }

    /** Why the member must not restart with this version. Blocks on the disk. */
    Optional<String> refusal(String clusterVersion) {
        if (running.isOn("force-new-cluster")) {
            return Optional.of("--force-new-cluster would remove all other members");
        }
        if (Stream.concat(arguments.stream().map(word -> word.replaceFirst("^-[^=]*=", "")), environment.values().stream()).anyMatch(FileText::wasPipe)) {
            return Optional.of("the configuration came from a pipe, which cannot be read again");
        }
        try {
            Optional<Path> changed = files.changed();
            if (changed.isPresent()) {
                return Optional.of(changed.get() + " has changed since the start");
            }
            requireSameSettings(settingsFor(running.compat().clusterVersion()));
            Plan.Inputs inputs = image.inputs(running.dataDirectory());
            List<String> given = new LateFlags(arguments, environment).given();
            ChosenFlags.Result kept = new ChosenFlags(settingsFor(clusterVersion).flags(), given).with(inputs.stored());
            NodeConfig next = kept.config();
            requireLogFiles(next);
            TlsFileCheck.requireUsable(new TlsFlags(next.flags(), next.dataDirectory()));
            return protectingFiles(kept.used()).filter(file -> !Files.isReadable(file)).map(file -> file + " of a kept flag cannot be read").findFirst()
                    .or(() -> Plan.of(inputs, Plan.Request.of(next, given)).errors().stream().findFirst());
        } catch (IOException | BadFlagException refused) {
            return Optional.of(String.valueOf(refused.getMessage()));
        }
    }

    private NodeConfig settingsFor(String clusterVersion) {
        return switch (startWith(arguments, environment, clusterVersion)) {
            case StartupAction.Start start when start.versionFixedBy().isEmpty() -> start.config();
            case StartupAction.Start start -> throw BadFlagException.refused(start.versionFixedBy().get() + " has been set meanwhile");
            case StartupAction.Refuse refuse -> throw BadFlagException.refused(refuse.reason().fields().getOrDefault("error", refuse.reason().text()));
            case StartupAction.Print print -> throw BadFlagException.refused(print.err().lines().findFirst().orElse(""));
        };
    }

    /**
     * Only a start shows whether an edited configuration file works: it may name a port that is in use, or an empty data directory. Flags
     * that came or went with a deployed bundle do not count. Nor does the engine of a new directory, which is another one only during a takeover.
     */
    private void requireSameSettings(NodeConfig now) {
        List<String> changed = running.flags().keySet().stream().filter(now.flags()::containsKey).filter(flag -> !flag.equals("tenon-storage-engine"))
                .filter(flag -> !running.flags().get(flag).equals(now.flags().get(flag))).sorted().toList();
        if (!changed.isEmpty()) {
            throw BadFlagException.refused("settings have changed since the start: " + String.join(", ", changed));
        }
    }

    private static void requireLogFiles(NodeConfig config) throws IOException {
        for (String output : LogChoice.of(config.flags()).outputs().stream().filter(LogChoice::isFile).toList()) {
            Path file = Path.of(output).toAbsolutePath();
            if (!Files.isWritable(Files.exists(file) ? file : file.getParent())) {
                throw new IOException("the log file " + file + " cannot be opened");
            }
        }
    }
}
