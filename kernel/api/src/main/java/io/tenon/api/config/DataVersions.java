package io.tenon.api.config;

import io.tenon.api.disk.SealedText;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The etcd versions recorded for a data directory. The store has them too, but cannot be opened before the node knows its own version; so the
 * member keeps this copy for its next start, as {@code member/tenon/VERSIONS}. Format: {@code docs/formats/versions.md}.
 *
 * @param played    the version that the member followed last, as {@link Compat#minorVersion}
 * @param cluster   the cluster's version, such as {@code 3.6.0}; empty until one is decided
 * @param downgrade the version that the cluster is being downgraded to
 */
public record DataVersions(Optional<String> played, Optional<String> cluster, Optional<String> downgrade) {
    /** No data, or data without versions. */
    public static final DataVersions NONE = new DataVersions(Optional.empty(), Optional.empty(), Optional.empty());
    private static final String FILE = "VERSIONS";
    private static final String FIRST_LINE = "tenon versions 1\n";

    /** Its place in a data directory. */
    public static Path file(Path dataDirectory) {
        return dataDirectory.resolve("member").resolve("tenon").resolve(FILE);
    }

    /** The file's content. */
    public String text() {
        var body = new StringBuilder(FIRST_LINE);
        played.ifPresent(version -> body.append("played=").append(version).append('\n'));
        cluster.ifPresent(version -> body.append("cluster=").append(version).append('\n'));
        downgrade.ifPresent(version -> body.append("downgrade=").append(version).append('\n'));
        return SealedText.UTF_8.seal(body.toString());
    }

    /**
     * Reads {@link #text}; unknown lines of later versions are skipped.
     *
     * @throws IllegalArgumentException the text is damaged
     */
    public static DataVersions of(String text) {
        String body = SealedText.UTF_8.unseal(text).filter(intact -> intact.startsWith(FIRST_LINE))
                .orElseThrow(() -> new IllegalArgumentException("its checksum does not match"));
        Map<String, String> fields = body.lines().skip(1).map(line -> line.split("=", 2))
                .collect(Collectors.toMap(halves -> halves[0], halves -> halves[halves.length - 1]));
        return new DataVersions(Optional.ofNullable(fields.get("played")), Optional.ofNullable(fields.get("cluster")),
                Optional.ofNullable(fields.get("downgrade")));
    }
}
