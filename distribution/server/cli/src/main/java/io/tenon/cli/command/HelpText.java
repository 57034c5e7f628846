package io.tenon.cli.command;

import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.Compat;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.Flag;
import io.tenon.api.config.Flag.Group;
import io.tenon.api.config.Flag.Standing;
import io.tenon.api.config.FlagTable;
import java.util.List;

/** The text of {@code --help}. */
final class HelpText {

    static final String USAGE = """
            Usage:

              tenon [flags]
                Start a server that is compatible with etcd's clients and peers.

              tenon shell [--data-dir DIR] [-c COMMAND]
                Inspect and manage a server that runs on this machine; see "tenon shell --help".

              tenon console [--data-dir DIR] [--read-only]
                Open the web console of a server that runs on this machine; see "tenon console --help".

              tenon util COMMAND
                Work on snapshots and on the data of stopped members, as etcdutl does; see "tenon util --help".

              tenon gateway start [flags]
                Forward TCP connections to the members of a cluster; see "tenon gateway --help".

              tenon bundle new KIND NAME | check JAR
                Write a Maven project for a bundle of your own, or test a bundle; see "tenon bundle --help".

              tenon --version | -h | --help
                Show the version, or the flags.
            """;

    private static final int COLUMNS_MAX = 130;
    private static final int FLAG_COLUMNS = 44;

    private HelpText() {
    }

    static String full(BuildInfo build) {
        var text = new StringBuilder("Tenon ").append(build.version()).append(", etcd in Java as OSGi bundles.\n");
        List<Flag> flags = FlagTable.newestNames(Compat.V3_5);
        for (Group group : Group.values()) {
            section(text, group.title(),
                    flags.stream().filter(flag -> flag.group() == group && isShown(flag) && DeclaredFlags.owner(flag.name()).isEmpty()).toList());
        }
        for (BundleFlags declared : DeclaredFlags.bundles()) {
            section(text, "Bundle " + declared.bundle(),
                    flags.stream().filter(flag -> DeclaredFlags.owner(flag.name()).filter(declared.bundle()::equals).isPresent()).toList());
        }
        refused(text, flags.stream().filter(flag -> flag.standing() == Standing.DEFAULT_ONLY).toList());
        text.append("""

                Every flag can be given as -flag value, --flag value or --flag=value, booleans as --flag or --flag=false, and also as an
                environment variable: ETCD_ and its name in upper case with _ for -, such as ETCD_DATA_DIR. A flag together with its
                variable is an error. Older names, such as --experimental-compaction-batch-limit, work too. docs/reference/flags.md
                lists them all, with their keys in the configuration file.
                The start script reads TENON_HEAP, TENON_JAVA_OPTS and JAVA_HOME; see the top of bin/tenon.
                """);
        return text.toString();
    }

    private static void section(StringBuilder text, String title, List<Flag> flags) {
        if (!flags.isEmpty()) {
            text.append('\n').append(title).append(":\n");
            flags.forEach(flag -> row(text, flag));
        }
    }

    private static boolean isShown(Flag flag) {
        return flag.standing() == Standing.SERVED || flag.standing() == Standing.COMMAND;
    }

    private static void row(StringBuilder text, Flag flag) {
        String value = flag.defaultValue().isEmpty() ? "" : " '" + flag.defaultValue() + "'";
        String left = "  --" + flag.name() + value;
        text.append(left);
        if (left.length() >= FLAG_COLUMNS) {
            text.append('\n').append(" ".repeat(FLAG_COLUMNS));
        } else {
            text.append(" ".repeat(FLAG_COLUMNS - left.length()));
        }
        int end = FLAG_COLUMNS;
        for (String word : flag.help().split(" ")) {
            boolean fits = end + 1 + word.length() <= COLUMNS_MAX;
            text.append(end == FLAG_COLUMNS ? "" : fits ? " " : "\n" + " ".repeat(FLAG_COLUMNS)).append(word);
            end = (fits ? end + 1 : FLAG_COLUMNS + 1) + word.length();
        }
        text.append('\n');
    }

    private static void refused(StringBuilder text, List<Flag> flags) {
        text.append("\nFlags of etcd that accept only their default in this version:\n");
        flags.forEach(flag -> text.append("  --").append(flag.name()).append("\n      ").append(flag.wayOut()).append('\n'));
    }
}
