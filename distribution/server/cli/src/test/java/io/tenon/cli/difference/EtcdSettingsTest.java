package io.tenon.cli.difference;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.Compat;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.FeatureGate;
import io.tenon.api.config.FileKey;
import io.tenon.api.config.Flag;
import io.tenon.api.config.Flag.Standing;
import io.tenon.api.config.FlagKind;
import io.tenon.api.config.FlagTable;
import io.tenon.api.config.Flags;
import io.tenon.cli.command.EnvironmentFlags;
import io.tenon.cli.file.ConfigFile;
import io.tenon.cli.file.ConfigFileException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Compares Tenon's settings with the recorded ones of etcd 3.6 and later. The files in {@code etcd-settings} have these lines:
 *
 * <pre>
 * flag NAME TYPE ['DEFAULT, IF THE HELP HAS ONE']
 * gate NAME STAGE DEFAULT
 * key SECTION/NAME GO-TYPE
 * variable NAME
 * </pre>
 *
 * If {@code TENON_ETCD_36_BIN} or the variable of a later version names a folder with that etcd, its file is first compared with the program.
 * {@code -Dtenon.vectors.rewrite=true} writes the file instead.
 */
class EtcdSettingsTest {
    private static final List<Compat> VERSIONS = List.of(Compat.V3_6, Compat.V3_7, Compat.V3_8);
    /** Tenon serves the v2 API in every version, and etcd's parser has no row for its help. */
    private static final Set<String> ONLY_IN_TENON = Set.of("enable-v2", "help");
    /** The help of etcd describes the first three. The others allow any web page in etcd, which is not Tenon's default. */
    private static final Set<String> OTHER_DEFAULTS = Set.of("data-dir", "initial-cluster", "max-concurrent-streams", "cors", "host-whitelist");
    /** Keys without a flag in etcd. Tenon logs that it ignores them, and none of them restricts access. */
    private static final Set<String> IGNORED_KEYS = Set.of("client-transport-security/skip-client-san-verification", "grpc-additional-server-options",
            "discovery-config/client/max-recv-bytes", "discovery-config/client/max-request-bytes", "discovery-config/client/secure/server-name",
            "discovery-config/client/auth/token");
    /** Ignoring it would admit clients that it keeps out. */
    private static final String REFUSED_KEY = "client-transport-security/allowed-cn";

    private static Path file(Compat version) {
        return Path.of("src/test/resources/etcd-settings", version.minorVersion() + ".txt");
    }

    @BeforeAll
    static void compareRecordsWithPrograms(@TempDir Path folder) throws IOException, InterruptedException {
        for (Compat version : VERSIONS) {
            String programs = System.getenv().getOrDefault("TENON_ETCD_" + version.minorVersion().replace(".", "") + "_BIN", "");
            if (!programs.isEmpty()) {
                List<String> found = new SettingsProbe(Path.of(programs, "etcd").toAbsolutePath(), folder).settings();
                if (Boolean.getBoolean("tenon.vectors.rewrite")) {
                    Files.write(file(version), found);
                }
                assertSameLines(Files.readAllLines(file(version)), found);
            }
        }
    }

    private static void assertSameLines(List<String> recorded, List<String> found) {
        assertEquals(recorded.stream().filter(line -> !found.contains(line)).toList(), found.stream().filter(line -> !recorded.contains(line)).toList(),
                "lines that only the record has, and lines that it lacks");
    }

    /** The lines of one kind, each as its name and up to two further columns. */
    private static List<List<String>> recorded(Compat version, String kind) throws IOException {
        List<List<String>> rows = Files.readAllLines(file(version)).stream().filter(line -> line.startsWith(kind + " "))
                .map(line -> List.of(line.substring(kind.length() + 1).split(" ", 3))).toList();
        assertTrue(rows.size() > 1, kind);
        return rows;
    }

    private static List<Flag> flagsOfEtcd(Compat version) {
        return FlagTable.of(version).values().stream().filter(flag -> flag.versions().include(version) && !ONLY_IN_TENON.contains(flag.name()))
                .filter(flag -> flag.group() != Flag.Group.TENON && !flag.name().startsWith("tenon-") && DeclaredFlags.owner(flag.name()).isEmpty()).toList();
    }

    private static String type(FlagKind kind) {
        return switch (kind) {
            case BOOL -> "bool";
            case INT -> "int";
            case UINT, UINT32 -> "uint";
            case DURATION -> "duration";
            case TEXT, URLS, STATE, FALLBACK, PROXY, PHASE, COMMA_LIST -> "text";
        };
    }

    @ParameterizedTest
    @FieldSource("VERSIONS")
    void flagsHaveTheSameNamesAndTypes(Compat version) throws IOException {
        assertSameLines(recorded(version, "flag").stream().map(row -> row.get(0) + " " + row.get(1)).toList(),
                flagsOfEtcd(version).stream().map(flag -> flag.name() + " " + type(flag.kind())).toList());
    }

    @ParameterizedTest
    @FieldSource("VERSIONS")
    void flagsHaveTheSameDefaults(Compat version) throws IOException {
        for (List<String> row : recorded(version, "flag")) {
            if (row.size() == 3 && !OTHER_DEFAULTS.contains(row.get(0))) {
                String theirs = row.get(2).substring(1, row.get(2).length() - 1);
                String ours = FlagTable.of(version).get(row.get(0)).defaultValue();
                if (row.get(1).equals("duration")) {
                    assertEquals(Flags.etcdDuration(theirs.isEmpty() ? "0s" : theirs), Flags.etcdDuration(ours), row.get(0));
                } else {
                    assertEquals(theirs, ours, row.get(0));
                }
            }
        }
    }

    /** etcd reads ETCD_VERSION after it has decided whether to print its version, so that variable has no effect. */
    @ParameterizedTest
    @FieldSource("VERSIONS")
    void variablesSetTheirFlags(Compat version) throws IOException {
        assertSameLines(recorded(version, "variable").stream().map(List::getFirst).filter(name -> !name.equals("ETCD_VERSION")).toList(),
                flagsOfEtcd(version).stream().filter(flag -> readsVariable(version, flag)).map(flag -> EnvironmentFlags.variable(flag.name())).toList());
    }

    private static boolean readsVariable(Compat version, Flag flag) {
        return EnvironmentFlags.read(Map.of(EnvironmentFlags.variable(flag.name()), sample(flag)), FlagTable.of(version), Map.of()).flags()
                .containsKey(flag.name());
    }

    private static String sample(Flag flag) {
        return flag.defaultValue().isEmpty() || flag.kind() == FlagKind.TEXT ? "x" : flag.defaultValue();
    }

    @ParameterizedTest
    @FieldSource("VERSIONS")
    void gatesHaveTheSameStagesAndDefaults(Compat version) throws IOException {
        Map<String, String> flags = Flags.parse(Map.of("tenon-compat", version.minorVersion())).flags();
        assertSameLines(recorded(version, "gate").stream().map(row -> String.join(" ", row)).toList(),
                FeatureGate.of(version, flags).stream().map(gate -> gate.name() + " " + gate.stage() + " " + gate.enabled()).toList());
    }

    /** {@link FileKey} is what the manual and the messages tell users to write. */
    @ParameterizedTest
    @FieldSource("VERSIONS")
    void eachKeySetsTheFlagThatNamesIt(Compat version) throws IOException, ConfigFileException {
        Set<String> keys = new HashSet<>(recorded(version, "key").stream().map(List::getFirst).toList());
        for (Flag flag : flagsOfEtcd(version)) {
            String key = FileKey.of(flag.name()).toString().replace(": ", "/");
            if (flag.standing() != Standing.LEGACY && keys.remove(key)) {
                ConfigFile read = parse(key, sample(flag));
                assertEquals(Map.of(flag.name(), sample(flag)), read.flags(), key);
                assertEquals(List.of(), read.notices(), key);
            }
        }
        assertEquals(List.of(), keys.stream().filter(key -> !IGNORED_KEYS.contains(key) && !key.equals(REFUSED_KEY)).sorted().toList());
    }

    @Test
    void keysWithoutFlagAreLoggedOrRefused() throws ConfigFileException {
        for (String key : IGNORED_KEYS) {
            ConfigFile read = parse(key, "x");
            assertEquals(Map.of(), read.flags(), key);
            assertEquals(1, read.notices().size(), key);
        }
        assertThrows(ConfigFileException.class, () -> parse(REFUSED_KEY, "x"));
    }

    private static ConfigFile parse(String key, String value) throws ConfigFileException {
        String text = '"' + value + '"';
        for (String name : List.of(key.split("/")).reversed()) {
            text = "{" + name + ": " + text + "}";
        }
        return ConfigFile.parse("etcd.yml", text);
    }
}
