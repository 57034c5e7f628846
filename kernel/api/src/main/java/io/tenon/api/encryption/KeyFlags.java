package io.tenon.api.encryption;

import io.tenon.api.config.BundleFlags.Setting;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.NodeConfig;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The flags of encryption at rest, as a bundle declares them with {@code encrypts-with} and {@code decrypts-with}. Each value is the source of a key: a file,
 * or {@code SCHEME:NAME} for a {@link io.tenon.spi.encryption.KeyProvider}. Thread-safe.
 *
 * @param bundle     the name of that bundle
 * @param formerFlag confirms a change of the key at a start
 */
public record KeyFlags(String bundle, String flag, Optional<String> formerFlag) {
    private static final Pattern OF_PROVIDER = Pattern.compile("([a-z0-9-]{2,}):.*", Pattern.DOTALL);

    /** Empty if the installation has no such bundle. */
    public static Optional<KeyFlags> declared() {
        return DeclaredFlags.bundles().stream().flatMap(declared -> declared.setting(Setting.ENCRYPTS_WITH).stream()
                .map(flag -> new KeyFlags(declared.bundle(), flag, declared.setting(Setting.DECRYPTS_WITH)))).findFirst();
    }

    /** The source of the key for new data, with an absolute path; empty text without encryption. */
    public static String source(NodeConfig config) {
        return value(config, declared().map(KeyFlags::flag));
    }

    /** As {@link #source}, for the former key. */
    public static String formerSource(NodeConfig config) {
        return value(config, declared().flatMap(KeyFlags::formerFlag));
    }

    private static String value(NodeConfig config, Optional<String> flag) {
        String given = flag.map(config.flags()::get).orElse("").strip();
        return given.isEmpty() || scheme(given).isPresent() ? given : Path.of(given).toAbsolutePath().toString();
    }

    /** The scheme of a source; empty for a file. */
    public static Optional<String> scheme(String source) {
        return Optional.of(OF_PROVIDER.matcher(source)).filter(Matcher::matches).map(found -> found.group(1));
    }
}
