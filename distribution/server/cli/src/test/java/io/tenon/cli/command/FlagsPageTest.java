package io.tenon.cli.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.Compat;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.FileKey;
import io.tenon.api.config.Flag;
import io.tenon.api.config.Flag.Group;
import io.tenon.api.config.Flag.Standing;
import io.tenon.api.config.FlagTable;
import io.tenon.api.config.Flags;
import io.tenon.cli.ShippedFlags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Compares {@code docs/reference/flags.md} with the table of flags. With {@code -Dtenon.docs.rewrite=true} it writes the page instead. */
@ExtendWith(ShippedFlags.class)
class FlagsPageTest {
    private static final Path PAGE = Path.of("../../../docs/reference/flags.md");
    /** One line each for identity, addresses, paths and bootstrapping. The last one includes the flags that act only during a start. */
    private static final Pattern NO_SETTING = Pattern.compile("name|(peer-)?auto-tls|self-signed-cert-validity"
            + "|.*-urls?|.*-address|socket-reuse-port"
            + "|.*-(dir|file)|log-outputs"
            + "|(initial|discovery|bootstrap|tenon-found)-.*|force-new-cluster|tenon-(unsafe-rejoin|peers|cluster-size|storage-engine|warm-up-timeout)");
    private static final String HEAD = """
            # Flags

            Generated from the table of flags and from those that the bundles [declare](../extending.md#flags), and compared by a test (`distribution/tests/run FlagsPageTest -Dtenon.docs.rewrite=true` updates it).

            Tenon accepts the flags of etcd 3.5 to 3.8, whichever version it follows. A flag that it does not support is refused with a line that names the alternative; a flag without effect is logged.

            * **Command line**: `--name m1`, `--name=m1`, `-name m1`; booleans as `--pre-vote` or `--pre-vote=false`.
            * **Environment**: `ETCD_` and the name in upper case with `_` for `-`. A flag together with its variable is an error.
            * **Configuration file**: `--config-file etcd.yml` or `ETCD_CONFIG_FILE`, in YAML or JSON. All other flags and variables are then ignored.

            ```yaml
            name: m1
            data-dir: /var/lib/etcd
            listen-client-urls: http://10.0.0.1:2379,http://127.0.0.1:2379
            advertise-client-urls: http://10.0.0.1:2379
            log-outputs: [stderr]
            grpc-keepalive-min-time: 5s          # or nanoseconds, as etcd wants it
            peer-transport-security:
              cert-file: /etc/etcd/peer.crt
              key-file: /etc/etcd/peer.key
              trusted-ca-file: /etc/etcd/ca.crt
              client-cert-auth: true
            ```

            A key is the flag's name, unless the tables give another one; `a: b` is the key `b` in the section `a`. Unknown keys are logged. The file may have up to 1 MiB. Tenon accepts [more notations of values](../differences.md#configuration) than etcd, and its own flags take [units](units.md) such as `7d` and `64MiB`.

            A **live** flag can [change while the member runs](../bundles.md#changing-flags). The column also names the bundles that restart for that.

            The versions after a default are those of etcd that have the flag, or this default. 3.8 stands for its development version 3.8.0-alpha.0.
            """;

    @Test
    void flagsPageMatchesTheFlagTable() throws IOException {
        if (Boolean.getBoolean("tenon.docs.rewrite")) {
            Files.writeString(PAGE, page());
        }
        assertEquals(page(), Files.readString(PAGE), "docs/reference/flags.md is not up to date; -Dtenon.docs.rewrite=true writes it");
    }

    private static String page() {
        var page = new StringBuilder(HEAD);
        List<Flag> flags = FlagTable.newestNames(Compat.V3_8);
        for (Group group : Group.values()) {
            page.append(section(group.title(), flags.stream()
                    .filter(flag -> flag.group() == group && flag.standing() != Standing.LEGACY && DeclaredFlags.owner(flag.name()).isEmpty()).toList()));
        }
        for (BundleFlags declared : DeclaredFlags.bundles()) {
            page.append(section("Bundle " + declared.bundle(), declared.flags().stream().map(BundleFlags.Declared::flag).toList()));
        }
        return page.append(olderNames()).append(gone()).toString();
    }

    private static String section(String title, List<Flag> flags) {
        return flags.isEmpty() ? "" : "\n## " + title + "\n\n| flag, variable | key in the file | default | live | |\n|---|---|---|---|---|\n"
                + flags.stream().map(FlagsPageTest::row).collect(Collectors.joining());
    }

    private static String row(Flag flag) {
        String variable = flag.standing() == Standing.COMMAND && !flag.name().equals("config-file") ? "" : "<br>`" + EnvironmentFlags.variable(flag.name())
                + "`";
        String key = flag.standing() == Standing.COMMAND ? "" : FileKey.of(flag.name()).toString();
        return "| `--" + flag.name() + "`" + variable + " | " + (key.equals(flag.name()) ? "" : code(key)) + " | " + defaults(flag) + " | " + live(flag)
                + " | " + meaning(flag) + " |\n";
    }

    private static String live(Flag flag) {
        String name = flag.name();
        String restarted = DeclaredFlags.bundles().stream().filter(bundle -> DeclaredFlags.reads(bundle.bundle(), name)
                && !bundle.listed(BundleFlags.Setting.FOLLOWS).contains(name)).map(BundleFlags::bundle).collect(Collectors.joining(", "));
        return !FlagTable.isLive(name) ? "no" : "yes" + (restarted.isEmpty() ? "" : "; restarts " + restarted)
                + (DeclaredFlags.isListed(BundleFlags.Setting.LEADER_ONLY, name) ? "; only the leader uses it" : "");
    }

    @Test
    void threeQuartersOfTheSettingsAreLive() {
        List<String> settings = FlagTable.newestNames(Compat.V3_8).stream().filter(flag -> flag.standing() == Standing.SERVED).map(Flag::name)
                .filter(NO_SETTING.asMatchPredicate().negate()).toList();
        List<String> fixed = settings.stream().filter(name -> !FlagTable.isLive(name)).toList();
        assertTrue(4 * fixed.size() <= settings.size(), fixed.size() + " of " + settings.size() + " are read only at a start: " + fixed);
    }

    @Test
    void everyLiveFlagHasAReaderThatFollowsIt() {
        List<String> unread = Flags.names().stream().filter(FlagTable::isLive).filter(name -> DeclaredFlags.bundles().stream()
                .noneMatch(bundle -> DeclaredFlags.reads(bundle.bundle(), name) || bundle.startingFlags().contains(name)))
                .filter(name -> DeclaredFlags.switchedBy(name).isEmpty()).sorted().toList();
        assertEquals(List.of("backend-batch-interval", "backend-batch-limit", "enable-log-rotation", "log-format", "log-level", "log-outputs",
                "log-rotation-config-json", "snapshot-catchup-entries", "snapshot-count", "warning-apply-duration"), unread, "the kernel follows only these");
    }

    @Test
    void bundlesDeclareOnlyLiveFlagsAsFollowed() {
        assertEquals(List.of(), DeclaredFlags.bundles().stream()
                .flatMap(bundle -> Stream.of(BundleFlags.Setting.FOLLOWS, BundleFlags.Setting.RESTARTS_WITH).flatMap(list -> bundle.listed(list).stream()))
                .filter(name -> !FlagTable.isLive(name)).toList());
    }

    /** One value if all versions agree; else each value with its versions, without those that lack the flag. */
    private static String defaults(Flag flag) {
        var versions = new LinkedHashMap<String, List<String>>();
        for (Compat compat : Compat.values()) {
            Flag then = FlagTable.of(compat).get(flag.name());
            if (then.versions().include(compat) || FlagTable.find("experimental-" + flag.name()).filter(old -> old.versions().include(compat)).isPresent()) {
                versions.computeIfAbsent(code(then.defaultValue()), value -> new ArrayList<>()).add(compat.minorVersion());
            }
        }
        boolean always = versions.values().iterator().next().size() == Compat.values().length;
        return versions.entrySet().stream().map(each -> always ? each.getKey() : (each.getKey() + " (" + String.join(", ", each.getValue()) + ")").strip())
                .collect(Collectors.joining("<br>"));
    }

    private static String code(String text) {
        return text.isEmpty() ? "" : "`" + text + "`";
    }

    private static String meaning(Flag flag) {
        return flag.help().replace("|", "\\|") + switch (flag.standing()) {
            case DEFAULT_ONLY -> ". **Refused** with another value than the default" + (flag.wayOut().isEmpty() ? "" : ": " + flag.wayOut());
            case NO_EFFECT -> ". **No effect**";
            case SERVED, LEGACY, COMMAND -> DeclaredFlags.has(flag.name(), BundleFlags.Trait.STARTS) ? ". Starts the bundle" : "";
        };
    }

    private static String olderNames() {
        var text = new StringBuilder("""

                ## Older names

                Etcd 3.5 only has the older names, 3.6 both, later versions the newer ones. They mean the same; a flag under both names is refused. Their keys in the file are their names.

                | older | newer |
                |---|---|
                """);
        FlagTable.of(Compat.V3_5).values().stream().filter(flag -> !flag.newName().isEmpty())
                .forEach(flag -> text.append("| `--").append(flag.name()).append("` | `").append(flag.newName()).append("` |\n"));
        return text.toString();
    }

    private static String gone() {
        return "\nFlags of etcd 2 are accepted and ignored with a warning: " + FlagTable.of(Compat.V3_5).values().stream()
                .filter(flag -> flag.standing() == Standing.LEGACY).map(flag -> "`" + flag.name() + "`").collect(Collectors.joining(", ")) + ".\n";
    }
}
