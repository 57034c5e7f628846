package io.tenon.cli.command;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.BadFlagException.Reason;
import io.tenon.api.config.Compat;
import io.tenon.api.config.DataVersions;
import io.tenon.api.config.FlagTable;
import io.tenon.api.config.Flags;
import io.tenon.api.config.GivenFlags;
import io.tenon.api.config.ManagingBundle;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.Secrets;
import io.tenon.cli.compat.CompatChoice;
import io.tenon.cli.compat.CompatChoice.CompatException;
import io.tenon.cli.compat.StoredVersions.VersionSource;
import io.tenon.cli.compat.TakeoverEngine;
import io.tenon.cli.file.ConfigFile;
import io.tenon.cli.file.ConfigFileException;
import io.tenon.cli.file.IgnoredSetting;
import io.tenon.cli.image.InstalledFlags;
import io.tenon.cli.log.LogLine;
import io.tenon.cli.log.LogLine.Severity;
import io.tenon.spi.transport.ClusterLookup;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The action that the command line and the environment request. */
public sealed interface StartupAction {

    /**
     * Runs a node.
     *
     * @param notices        to log once logging is set up
     * @param versionFixedBy the setting that names the version of etcd; without one the node follows its cluster
     * @param placement      adds the line of the configuration file to a later refusal
     */
    record Start(NodeConfig config, List<LogLine> notices, Optional<String> versionFixedBy, UnaryOperator<LogLine> placement) implements StartupAction {

        /**
         * The first start of a member whose version nothing fixes. A joining member takes the version of its cluster. If the lookup gets no answer, the node
         * asks again, and restarts if the cluster is newer. Blocks on the network.
         *
         * @param withData reads the flags again, for data that has these versions
         */
        public StartupAction asFirstStart(Supplier<Optional<ClusterLookup>> lookup, Function<VersionSource, StartupAction> withData) {
            if (config.bootstrap().state() == NodeConfig.Bootstrap.State.NEW) {
                // A managed member has this state too, and learns only later whether it founds a cluster.
                return ManagingBundle.of(config.flags()).isPresent() ? this : with(new LogLine(Severity.INFO,
                        "a new cluster behaves as etcd 3.5; unless it needs the v2 API or members of 3.5, set --tenon-compat=3.7"));
            }
            try {
                String version = lookup.get().orElseThrow(() -> new IOException("no transport can ask for it")).clusterVersion(config);
                return withData.apply(_ -> new DataVersions(Optional.empty(), Optional.of(version), Optional.empty()));
            } catch (IOException unknown) {
                return with(new LogLine(Severity.INFO, "the version of the cluster is not known yet").with("reason", String.valueOf(unknown.getMessage())));
            }
        }

        Start with(LogLine notice) {
            return new Start(config, joined(notices, List.of(notice)), versionFixedBy, placement);
        }
    }

    /** Prints and exits. */
    record Print(String out, String err, int exitCode) implements StartupAction {
    }

    /** Logs the reason and exits with code 1. */
    record Refuse(List<LogLine> notices, LogLine reason) implements StartupAction {
    }

    /** Flags that name the first members. */
    List<String> BOOTSTRAP_FLAGS = List.of("initial-cluster", "discovery", "discovery-endpoints", "discovery-srv");

    /** A file that replaces all other flags. */
    String CONFIG_FILE = "config-file";

    String ADVERTISED = "advertise-client-urls";

    /** Decides without changing a file; reads only the configuration file, a few rows of the data, and the name of the host. */
    static StartupAction of(List<String> arguments, Map<String, String> environment, BuildInfo build, VersionSource data) {
        StartupAction asked = ofFlags(arguments, environment, build, data);
        return asked instanceof Start start ? Architecture.ofMachine().admit(start, environment) : asked;
    }

    /** Lets the bundles check their flags. If a flag is unknown, it names the jars whose flags were not read. */
    default StartupAction checkedBy(InstalledFlags bundles) {
        if (this instanceof Start start) {
            try {
                bundles.check(start.config());
            } catch (BadFlagException | IOException e) {
                return new Refuse(start.notices(), start.placement().apply(LogLine.unverified(e.getMessage())));
            }
        } else if (this instanceof Print print && print.err().startsWith(CommandLine.UNDEFINED)) {
            return misuse(String.join("\n", Stream.concat(print.err().lines().limit(1), bundles.unusedJars().stream()).toList()));
        }
        return this;
    }

    private static StartupAction ofFlags(List<String> arguments, Map<String, String> environment, BuildInfo build, VersionSource data) {
        try {
            CommandLine line = CommandLine.parse(arguments);
            if (line.askHelp()) {
                return new Print(HelpText.full(build), HelpText.USAGE, 0);
            }
            if (line.extra().isPresent()) {
                return refuse("'" + line.extra().get() + "' is not a valid flag");
            }
            if (line.flags().getOrDefault("version", "false").toLowerCase(java.util.Locale.ROOT).matches("1|t|true")) {
                return new Print(build.describe(new CompatFlag(line.flags(), environment).flag().orElse(Compat.V3_5)), "", 0);
            }
            Optional<String> file = configFile(line.flags(), environment);
            return file.isPresent() ? withFile(file.get(), line.flags(), environment, data)
                    : withEnvironment(line.flags(), environment, ProtectionCheck.variables(environment, EnvironmentFlags::setsNoFlag), data);
        } catch (ConfigFileException | BadFlagException e) {
            return refuse(e.getMessage());
        } catch (CompatException e) {
            return new Refuse(List.of(), new LogLine(Severity.FATAL, "cannot start").with("error", e.getMessage()));
        } catch (CommandLine.UsageException e) {
            return misuse(e.getMessage());
        }
    }

    /**
     * The data directory, found before the flags are parsed: jars in it may declare flags, and an unknown flag ends the parsing.
     *
     * @return empty if only help is requested, or if the arguments have a mistake, which {@link #of} then reports
     */
    static Optional<Path> dataDirectory(List<String> arguments, Map<String, String> environment) {
        Map<String, String> given = new HashMap<>();
        for (int at = 0; at < arguments.size(); at++) {
            String[] halves = arguments.get(at).split("=", 2);
            if (halves[0].startsWith("-")) {
                given.put(halves[0].replaceFirst("--?", ""), halves.length > 1 ? halves[1] : at + 1 < arguments.size() ? arguments.get(at + 1) : "");
            }
        }
        try {
            Optional<String> file = configFile(given, environment);
            return Optional.of((file.isPresent() ? new CompatFlag(ConfigFile.read(file.get()).flags(), Map.of()) : new CompatFlag(given, environment))
                    .dataDirectory()).filter(_ -> Stream.of("h", "help", "version").noneMatch(given::containsKey));
        } catch (ConfigFileException | InvalidPathException reportedLater) {
            return Optional.empty();
        }
    }

    /** The configuration file that the flags of the command line or the variables name. */
    static Optional<String> configFile(Map<String, String> given, Map<String, String> environment) {
        return Optional.of(given.getOrDefault(CONFIG_FILE, "")).filter(file -> !file.isEmpty())
                .or(() -> Optional.ofNullable(environment.get(EnvironmentFlags.variable(CONFIG_FILE))).filter(file -> !file.isEmpty()));
    }

    /** With a file all else is ignored, except for the version of the image, and that of the cluster which this process has found itself. */
    private static StartupAction withFile(String path, Map<String, String> given, Map<String, String> environment, VersionSource data)
            throws ConfigFileException, CompatException {
        ConfigFile file = ConfigFile.read(path);
        var notices = new ArrayList<LogLine>();
        notices.add(new LogLine(Severity.INFO,
                "loaded server configuration, other configuration command line flags and environment variables will be ignored if provided")
                .with("path", path));
        notices.addAll(file.notices());
        var flags = new LinkedHashMap<>(file.flags());
        if (flags.containsKey("listen-client-urls") && !flags.containsKey(ADVERTISED)) {
            // An error on a command line; for a file etcd uses the default.
            String usual = FlagTable.find(ADVERTISED).orElseThrow().defaultValue();
            flags.put(ADVERTISED, usual);
            notices.add(new LogLine(Severity.WARN, "the configuration file has listen-client-urls without " + ADVERTISED).with("advertised", usual));
        }
        var own = new HashMap<>(environment);
        own.keySet().retainAll(Set.of(CompatChoice.CLUSTER_VERSION, CompatChoice.IMAGE_VERSION));
        var ignored = new ArrayList<>(file.ignored());
        given.forEach((name, value) -> ignored.add(new IgnoredSetting("the flag --" + name, name, value)));
        ignored.addAll(ProtectionCheck.variables(environment, _ -> true));
        return switch (withEnvironment(flags, own, ignored, data)) {
            case Start start -> new Start(start.config(), joined(notices, start.notices()), start.versionFixedBy(), reason -> placed(reason, path, file));
            case Refuse refuse -> new Refuse(joined(notices, refuse.notices()), placed(refuse.reason(), path, file));
            // Errors of the command line show its usage, which does not help with a file.
            case Print speak -> new Refuse(notices, placed(LogLine.unverified(speak.err().lines().findFirst().orElse("")), path, file));
        };
    }

    /** The error is about flags, as etcd's; the operator looks for a key. */
    private static LogLine placed(LogLine reason, String path, ConfigFile file) {
        return file.lineOf(reason.fields().getOrDefault("error", "")).map(line -> reason.with("path", path).with("line", Integer.toString(line)))
                .orElse(reason);
    }

    private static List<LogLine> joined(List<LogLine> first, List<LogLine> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    private static StartupAction withEnvironment(Map<String, String> given, Map<String, String> environment, List<IgnoredSetting> ignored, VersionSource data)
            throws CompatException {
        var notices = new ArrayList<LogLine>();
        Compat compat = new CompatFlag(given, environment).choose(data, notices);
        var fromEnvironment = EnvironmentFlags.read(environment, FlagTable.of(compat), given);
        if (fromEnvironment.refusal().isPresent()) {
            return new Refuse(fromEnvironment.notices(), fromEnvironment.refusal().get());
        }
        var flags = new LinkedHashMap<>(given);
        flags.putAll(fromEnvironment.flags());
        Optional<StartupAction> unreadable = refusalOfUnreadable(flags);
        if (unreadable.isPresent()) {
            return unreadable.get();
        }
        if (BOOTSTRAP_FLAGS.stream().filter(name -> !flags.getOrDefault(name, "").isEmpty()).count() > 1) {
            return refuse("multiple discovery or bootstrap flags are set. Choose one of " + bootstrapFlags(compat));
        }
        flags.put(CompatFlag.FLAG, compat.minorVersion());
        notices.addAll(fromEnvironment.notices());
        try {
            ManagedFlags.complete(flags);
            notices.addAll(ProtectionCheck.complete(flags, ignored));
            var asGiven = new GivenFlags(flags, compat);
            asGiven.notices().forEach(notice -> notices.add(line(notice)));
            asGiven.check();
            TakeoverEngine.complete(flags, Flags.parse(flags).dataDirectory());
            return new Start(Flags.parse(flags), notices, new CompatFlag(given, environment).setting(), UnaryOperator.identity());
        } catch (BadFlagException e) {
            return e.reason() == Reason.REFUSED ? new Refuse(notices, LogLine.unverified(e.getMessage())) : misuse(e.getMessage());
        }
    }

    private static LogLine line(GivenFlags.Notice notice) {
        LogLine line = new LogLine(Severity.WARN, notice.text()).with("flag", notice.flag());
        return notice.use().isEmpty() ? line : line.with("use", notice.use());
    }

    /** Java replaces bytes that are invalid in its encoding; a member must not get such a name. */
    private static Optional<StartupAction> refusalOfUnreadable(Map<String, String> flags) {
        return flags.entrySet().stream().filter(flag -> flag.getValue().indexOf('\ufffd') >= 0).findFirst()
                .map(flag -> refuse("--" + flag.getKey() + "=" + Secrets.shown(flag.getKey(), flag.getValue())
                        + " is not text in " + System.getProperty("sun.jnu.encoding")
                        + ", the encoding of this process's locale (set LC_ALL to an installed locale with UTF-8, such as C.UTF-8)"));
    }

    private static String bootstrapFlags(Compat compat) {
        return compat.atLeast(Compat.V3_6) ? "\"initial-cluster\", \"discovery\", \"discovery-endpoints\" or \"discovery-srv\""
                : "\"initial-cluster\", \"discovery\" or \"discovery-srv\"";
    }

    private static StartupAction misuse(String message) {
        return new Print("", message + "\n" + HelpText.USAGE, 2);
    }

    private static StartupAction refuse(String error) {
        return new Refuse(List.of(), LogLine.unverified(error));
    }

    /**
     * Finds the etcd version to follow, before the flags are checked, because their defaults depend on it.
     *
     * @param flags       of the command line alone
     * @param environment of the process
     */
    record CompatFlag(Map<String, String> flags, Map<String, String> environment) {
        static final String FLAG = "tenon-compat";

        /** The version that the flag or its variable names, or else the image. */
        Optional<Compat> flag() {
            return value(FLAG).or(() -> Optional.ofNullable(environment.get(CompatChoice.IMAGE_VERSION)).filter(version -> !version.isEmpty()))
                    .map(version -> Flags.compat(Map.of(FLAG, version)));
        }

        /** The setting that {@link #flag} comes from, for messages. */
        Optional<String> setting() {
            return flag().map(version -> (value(FLAG).isPresent() ? "--" + FLAG : "the image's " + CompatChoice.IMAGE_VERSION) + "=" + version.minorVersion());
        }

        /**
         * Decides by flag, data and cluster.
         *
         * @param notices gets a line if the data cannot be read; the start later handles the damage
         */
        Compat choose(VersionSource data, List<LogLine> notices) throws CompatException {
            DataVersions versions = DataVersions.NONE;
            try {
                versions = data.versions(dataDirectory());
            } catch (IOException | InvalidPathException unreadable) {
                notices.add(new LogLine(Severity.WARN, "cannot read the version of the data").with("error", String.valueOf(unreadable.getMessage())));
            }
            Optional<String> cluster = Optional.ofNullable(environment.get(CompatChoice.CLUSTER_VERSION));
            return CompatChoice.choose(flag(), cluster.isEmpty() ? versions : new DataVersions(Optional.empty(), cluster, Optional.empty()), Compat.V3_5);
        }

        private Path dataDirectory() {
            return Path.of(value("data-dir").orElseGet(() -> value("name").orElse("default") + ".etcd"));
        }

        private Optional<String> value(String flag) {
            return Optional.ofNullable(flags.get(flag)).or(() -> Optional.ofNullable(environment.get(EnvironmentFlags.variable(flag)))
                    .filter(value -> !value.isEmpty()));
        }
    }
}
