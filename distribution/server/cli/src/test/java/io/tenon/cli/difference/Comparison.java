package io.tenon.cli.difference;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.BootstrapCheck;
import io.tenon.api.config.DataVersions;
import io.tenon.api.config.Flag;
import io.tenon.api.config.FlagKind;
import io.tenon.api.config.FlagTable;
import io.tenon.api.config.NodeConfig;
import io.tenon.cli.command.BuildInfo;
import io.tenon.cli.command.StartupAction;
import io.tenon.cli.difference.Comparison.ParsedConfiguration.Accepted;
import io.tenon.cli.difference.Comparison.ParsedConfiguration.Refused;
import io.tenon.cli.difference.ConfigurationCase.Given;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Finds settings that the two servers read differently. */
record Comparison(EtcdStart etcd, TenonStart tenon) {
    private static final Set<String> IN_MILLIS = Set.of("heartbeat-interval", "election-timeout");
    private static final BigInteger NANOS_IN_MILLI = BigInteger.valueOf(1_000_000);
    private static final Set<String> LISTS = Set.of("cors", "host-whitelist", "listen-metrics-urls");

    /** The unexplained difference, if there is one. */
    Optional<String> difference(ConfigurationCase one) throws IOException {
        ParsedConfiguration theirs = etcd.of(one.spelled());
        ParsedConfiguration ours = tenon.of(one.spelled());
        ParsedConfiguration oursPlain = tenon.of(one.plain());
        if (ours instanceof Refused notation && KnownDifferences.refusal(notation.message()) && !one.spelled().equals(one.plain())) {
            return difference(new ConfigurationCase(one.settings(), one.plain(), one.plain()));
        }
        if (theirs instanceof Refused) {
            // It may refuse the notation, not the value.
            theirs = etcd.of(one.plain());
        }
        return switch (theirs) {
            case Accepted accepted -> switch (ours) {
                case Accepted mine when !ours.equals(oursPlain) -> Optional.of("Tenon reads it as " + firstDifference(mine.settings(), oursPlain));
                case Accepted mine -> firstDifference(accepted, mine);
                case Refused refused -> Optional.of("only Tenon refuses it: " + refused.message());
            };
            case Refused refused -> ours instanceof Refused mine ? wrongMessage(one, refused.message(), mine.message())
                    : KnownDifferences.acceptance(refused.message()).isPresent() ? Optional.empty() : Optional.of("only etcd refuses it: " + refused.message());
        };
    }

    private static String firstDifference(Map<String, String> spelled, ParsedConfiguration plain) {
        return plain instanceof Accepted expected ? spelled.entrySet().stream().filter(each -> !each.getValue().equals(expected.settings().get(each.getKey())))
                .findFirst().map(each -> each + ", and in etcd's notation as " + expected.settings().get(each.getKey())).orElseThrow() : plain.toString();
    }

    private static Optional<String> firstDifference(Accepted theirs, Accepted ours) {
        for (var setting : theirs.settings().entrySet()) {
            Optional<Flag> flag = FlagTable.find(setting.getKey());
            if (flag.isPresent() && ours.settings().containsKey(setting.getKey())) {
                String told = flag.get().kind() == FlagKind.DURATION || IN_MILLIS.contains(setting.getKey()) || setting.getKey()
                        .equals("auto-compaction-retention")
                        ? Setting.nanos(setting.getValue()).toString() : setting.getValue();
                String own = shown(flag.get(), ours.settings());
                if (!told.equals(own) && !KnownDifferences.setting(setting.getKey(), ours.settings())) {
                    return Optional.of(setting.getKey() + " is " + told + " in etcd, and " + own + " in Tenon");
                }
            }
        }
        return Optional.empty();
    }

    /** A setting as etcd logs it. */
    private static String shown(Flag flag, Map<String, String> settings) {
        String value = settings.get(flag.name());
        if (flag.kind() == FlagKind.URLS || LISTS.contains(flag.name())) {
            return Arrays.stream(value.split(",")).map(String::strip).distinct().sorted().collect(Collectors.joining(","));
        }
        return switch (flag.name()) {
            case "heartbeat-interval" -> new BigInteger(value).multiply(NANOS_IN_MILLI).toString();
            case "election-timeout" -> {
                // Both servers count it in whole heartbeats.
                var heartbeat = new BigInteger(settings.get("heartbeat-interval"));
                yield new BigInteger(value).divide(heartbeat).multiply(heartbeat).multiply(NANOS_IN_MILLI).toString();
            }
            case "quota-backend-bytes" -> value.equals("0") ? Long.toString(2L << 30) : value;
            case "auto-compaction-retention" -> {
                boolean revisions = settings.get("auto-compaction-mode").equals("revision");
                yield Setting.nanos(value.matches("[0-9]+") ? value + (revisions ? "ns" : "h") : value).toString();
            }
            default -> value;
        };
    }

    /** A refusal has etcd's text, or names the line of the file and the key. Of several wrong values each server names another one. */
    private static Optional<String> wrongMessage(ConfigurationCase one, String theirs, String ours) {
        boolean namesKey = one.settings().stream().anyMatch(setting -> ours.matches("(?s).*tenon\\.yml: line [0-9]+: (?i:" + setting.key().name() + "): .*"));
        boolean namesAnother = one.settings().stream().anyMatch(setting -> names(ours, setting) && !names(theirs, setting));
        return namesKey || namesAnother || plainly(one, ours).equals(theirs) ? Optional.empty()
                : Optional.of("etcd says \"" + theirs + "\", Tenon says \"" + ours + "\"");
    }

    /** Tenon quotes the value of a variable as it was written, such as 1e+13 or with the quotes that Docker leaves. */
    private static String plainly(ConfigurationCase one, String message) {
        return one.spelled().variables().entrySet().stream().filter(variable -> message.contains(" for " + variable.getKey() + ":")).findFirst()
                .map(variable -> message.replace('"' + variable.getValue() + '"', '"' + one.plain().variables().get(variable.getKey()) + '"')).orElse(message);
    }

    private static boolean names(String message, Setting setting) {
        return message.contains("--" + setting.flag().name()) || message.contains(setting.variable() + ":");
    }

    /** What a server makes of a configuration. */
    sealed interface ParsedConfiguration {

        /** @param settings by flag, in one notation */
        record Accepted(Map<String, String> settings) implements ParsedConfiguration {
        }

        /** @param message for the operator */
        record Refused(String message) implements ParsedConfiguration {
        }
    }

    /** What the launcher does before it starts a framework. */
    record TenonStart(Path folder) {

        ParsedConfiguration of(Given given) throws IOException {
            List<String> arguments = List.of();
            if (given.file().isPresent()) {
                arguments = List.of("--config-file", Files.write(folder.resolve("tenon.yml"), given.file().get()).toString());
            }
            return switch (StartupAction.of(arguments, given.variables(), new BuildInfo("0.1.0", "abc"), _ -> DataVersions.NONE)) {
                case StartupAction.Start start -> started(start.config());
                case StartupAction.Refuse refuse -> new Refused(refuse.reason().fields().getOrDefault("error", refuse.reason().text()));
                case StartupAction.Print print -> new Refused(print.err());
            };
        }

        private static ParsedConfiguration started(NodeConfig config) {
            try {
                BootstrapCheck.check(config, host -> host);
            } catch (BadFlagException refused) {
                return new Refused(refused.getMessage());
            }
            var settings = new TreeMap<String, String>();
            for (Map.Entry<String, String> each : config.flags().entrySet()) {
                Flag flag = FlagTable.find(each.getKey()).orElseThrow();
                settings.put(flag.name(), Setting.plain(flag.kind(), each.getValue()));
            }
            return new Accepted(settings);
        }
    }
}
