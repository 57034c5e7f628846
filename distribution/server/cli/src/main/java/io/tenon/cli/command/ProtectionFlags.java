package io.tenon.cli.command;

import io.tenon.api.config.BundleFlags.Trait;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.Flag;
import io.tenon.api.config.FlagKind;
import io.tenon.api.config.FlagTable;
import io.tenon.api.config.Flags;
import io.tenon.cli.file.EditDistance;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The flags that ask for authentication, encryption or another protection of the data, and the other names that people give them. */
final class ProtectionFlags {
    static final String REQUIRE_AUTH = "tenon-require-auth";
    /** Not a flag: any setting that gives root's password, which asks for authentication. */
    static final String ROOT_PASSWORD = "root-password";
    /** Not a flag: a setting of Bitnami's image, which asks for authentication if it is off. */
    static final String ALLOW_NONE = "allow-none-authentication";

    /** Flags of the group for security that relax a check, or only tune one. */
    private static final Set<String> NOT_PROTECTING = Set.of("cors", "host-whitelist", "self-signed-cert-validity", "peer-skip-client-san-verification",
            "tls-max-version");
    private static final Set<String> IN_OTHER_GROUPS = Set.of(REQUIRE_AUTH, ROOT_PASSWORD, "auth-token");
    /** Names of Bitnami's image and of etcd 3.3, keys outside of their sections, and names with a word too many or too few. */
    private static final Map<String, String> OTHER_NAMES = Map.ofEntries(Map.entry(ALLOW_NONE, ALLOW_NONE),
            Map.entry("require-auth", REQUIRE_AUTH), Map.entry("enable-auth", REQUIRE_AUTH),
            Map.entry("enable-authentication", REQUIRE_AUTH), Map.entry("auth-enabled", REQUIRE_AUTH),
            Map.entry("ca-file", "trusted-ca-file"), Map.entry("client-trusted-ca-file", "trusted-ca-file"), Map.entry("trusted-ca", "trusted-ca-file"),
            Map.entry("peer-ca-file", "peer-trusted-ca-file"), Map.entry("peer-trusted-ca", "peer-trusted-ca-file"),
            Map.entry("cert-auth", "client-cert-auth"), Map.entry("client-auth", "client-cert-auth"),
            Map.entry("peer-cert-auth", "peer-client-cert-auth"), Map.entry("peer-client-auth", "peer-client-cert-auth"),
            Map.entry("crl-file", "client-crl-file"), Map.entry("allowed-hostname", "client-cert-allowed-hostname"),
            Map.entry("allowed-cn", "peer-cert-allowed-cn"), Map.entry("peer-allowed-cn", "peer-cert-allowed-cn"),
            Map.entry("peer-allowed-hostname", "peer-cert-allowed-hostname"));
    /** With or without the prefix of Tenon's flags. These count also if no bundle declares such a flag. */
    private static final List<String> OF_ROOT_PASSWORD = List.of(ROOT_PASSWORD, ROOT_PASSWORD + "-file");
    /** Variables of clients and scripts that resemble a flag with a text as its value, and may be in the same file. */
    private static final Set<String> OF_OTHER_PROGRAMS = Set.of("client-ca-file", "project", "tenon-project", "quota");
    private static final String FALSE_WORDS = "false|f|0|disabled?";
    private static final String BOOLEAN_WORDS = "true|t|1|required?|enabled?|" + FALSE_WORDS;
    /** A name of fewer letters may have one wrong letter, and a longer one two. */
    private static final int MIN_LETTERS_FOR_TWO_ERRORS = 12;

    /** Flags by the letters of their names. It has all flags, so that a misspelling of another flag is not taken for one of these. */
    private final Map<String, String> flags = new TreeMap<>();

    ProtectionFlags() {
        Flags.names().forEach(flag -> flags.put(letters(flag), flag));
        OF_OTHER_PROGRAMS.forEach(name -> flags.put(letters(name), name));
        Flags.names().stream().filter(flag -> DeclaredFlags.has(flag, Trait.PROTECTS))
                .forEach(flag -> flags.putIfAbsent(letters(flag.replaceFirst("^tenon-", "")), flag));
        OF_ROOT_PASSWORD.stream().flatMap(name -> Stream.of(name, "tenon-" + name)).forEach(name -> flags.put(letters(name), ROOT_PASSWORD));
        DeclaredFlags.with(Trait.ENABLES_AUTH).forEach(flag -> flags.put(letters(flag), ROOT_PASSWORD));
        OTHER_NAMES.forEach((name, flag) -> flags.put(letters(name), flag));
    }

    private static String letters(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[-_. ]", "");
    }

    /** The protecting flag, or {@link #ALLOW_NONE}, that a name is or resembles. */
    private Optional<String> meantBy(String name) {
        String letters = letters(name);
        int tooMany = letters.length() < MIN_LETTERS_FOR_TWO_ERRORS ? 2 : 3;
        return EditDistance.nearest(letters, flags.keySet(), tooMany).map(flags::get).filter(ProtectionFlags::protects);
    }

    private static boolean protects(String name) {
        return name.equals(ALLOW_NONE) || IN_OTHER_GROUPS.contains(name) || DeclaredFlags.has(name, Trait.PROTECTS) || !NOT_PROTECTING.contains(name)
                && FlagTable.find(name).filter(flag -> flag.group() == Flag.Group.SECURITY && flag.standing() == Flag.Standing.SERVED).isPresent();
    }

    /**
     * The protecting flag, or {@link #ALLOW_NONE}, that a setting asks for. A name that only resembles a boolean flag needs a value that reads as a boolean:
     * with a path or an address, it is a setting of another program.
     */
    Optional<String> askedBy(String name, String value) {
        boolean exact = flags.containsKey(letters(name));
        return meantBy(name).filter(flag -> asks(flag, value)).filter(flag -> exact || !isBoolean(flag) || truth(value).matches(BOOLEAN_WORDS));
    }

    private static boolean isBoolean(String name) {
        return name.equals(ALLOW_NONE) || FlagTable.find(name).filter(flag -> flag.kind() == FlagKind.BOOL).isPresent();
    }

    /** Docker leaves the quotes of an --env-file in the value. */
    private static String unquoted(String value) {
        return value.strip().replaceFirst("^([\"'])(.*)\\1$", "$2");
    }

    private static String truth(String value) {
        return FlagKind.BOOL.normalized(unquoted(value)).toLowerCase(Locale.ROOT);
    }

    /** True if this value of the flag asks for more than its default gives. */
    static boolean asks(String name, String value) {
        String text = unquoted(value);
        if (text.isEmpty()) {
            return false;
        }
        if (name.equals(ROOT_PASSWORD)) {
            return true;
        }
        String truth = truth(value);
        if (name.equals(ALLOW_NONE)) {
            return !truth.matches("true|t|1");
        }
        Flag flag = FlagTable.find(name).orElseThrow();
        return flag.kind() == FlagKind.BOOL ? !truth.matches(FALSE_WORDS) : !text.equals(flag.defaultValue());
    }
}
