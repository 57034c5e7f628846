package io.tenon.rollout.code;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.tenon.api.disk.SealedText;
import io.tenon.rollout.record.JarValue;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.Version;

/**
 * The jars that a member has adopted, from which it recognizes a replay. The format is in {@code docs/formats/rollout-jars.md}.
 *
 * @param bundles by symbolic name; never modified
 */
record AdoptedJars(SortedMap<String, Adoption> bundles) {
    private static final String MAGIC = "tenon rollout jars ";
    private static final String HEADER = MAGIC + "1\n";
    private static final Pattern LINE = Pattern.compile("(\\S+) (\\S+) ([0-9a-f]{64}) ([0-9a-f]{64}|-)");
    private static final String NONE = "-";
    private static final int MAX_BYTES = 1 << 20;

    /**
     * @param highest  version that the member has ever adopted, which an undo does not lower
     * @param current  digest
     * @param previous digest of the jar directly before the current one
     */
    record Adoption(Version highest, String current, Optional<String> previous) {
        boolean allows(JarValue jar) {
            return Version.parseVersion(jar.version()).compareTo(highest) > 0 || digests().anyMatch(jar.digest()::equals);
        }

        private Stream<String> digests() {
            return Stream.concat(Stream.of(current), previous.stream());
        }
    }

    /** Only a missing file means that nothing was adopted. */
    static AdoptedJars read(Path file) throws IOException {
        String text;
        try (InputStream in = Files.newInputStream(file)) {
            text = new String(in.readNBytes(MAX_BYTES), ISO_8859_1);
        } catch (NoSuchFileException nothingAdopted) {
            return new AdoptedJars(new TreeMap<>());
        }
        String body = SealedText.ISO_8859_1.unseal(text).filter(intact -> intact.startsWith(MAGIC)).orElseThrow(() -> damaged(file));
        if (!body.startsWith(HEADER)) {
            throw new IOException(file + " has the format of a later release; start that release again");
        }
        SortedMap<String, Adoption> bundles = new TreeMap<>();
        for (String line : body.lines().skip(1).toList()) {
            Matcher parts = LINE.matcher(line);
            if (!parts.matches()) {
                throw damaged(file);
            }
            try {
                bundles.put(parts.group(1), new Adoption(Version.parseVersion(parts.group(2)), parts.group(3),
                        Optional.of(parts.group(4)).filter(digest -> !digest.equals(NONE))));
            } catch (IllegalArgumentException noVersion) {
                throw damaged(file);
            }
        }
        return new AdoptedJars(bundles);
    }

    private static IOException damaged(Path file) {
        return new IOException(file + " is damaged, so an older jar could be replayed; replace it with the file of another member");
    }

    byte[] encode() throws IOException {
        StringBuilder body = new StringBuilder(HEADER);
        bundles.forEach((bundle, adoption) ->
                body.append(String.join(" ", bundle, adoption.highest().toString(), adoption.current(), adoption.previous().orElse(NONE))).append('\n'));
        byte[] bytes = SealedText.ISO_8859_1.seal(body.toString()).getBytes(ISO_8859_1);
        if (bytes.length > MAX_BYTES) {
            throw new IOException("the list of adopted jars would be larger than " + JarContent.mebibytes(MAX_BYTES));
        }
        return bytes;
    }

    Optional<Adoption> find(String symbolicName) {
        return Optional.ofNullable(bundles.get(symbolicName));
    }

    /** @param predecessor a claim of the peers. It counts only if the member would accept that jar anyway, because it has missed its rollout */
    AdoptedJars with(String symbolicName, JarValue jar, Optional<JarValue> predecessor) {
        Version version = Version.parseVersion(jar.version());
        SortedMap<String, Adoption> next = new TreeMap<>(bundles);
        next.merge(symbolicName, new Adoption(version, jar.digest(), predecessor.map(JarValue::digest).filter(SignedJars::isDigest)), (old, _) -> {
            Optional<JarValue> missed = predecessor.filter(before -> Version.parseVersion(before.version()).compareTo(old.highest()) > 0);
            return old.current().equals(jar.digest()) ? old : new Adoption(version.compareTo(old.highest()) > 0 ? version : old.highest(), jar.digest(),
                    Optional.of(missed.map(JarValue::digest).orElse(old.current())));
        });
        return new AdoptedJars(next);
    }

    /** The digests of the current and the previous jar of each bundle. */
    Set<String> digests() {
        return bundles.values().stream().flatMap(Adoption::digests).collect(Collectors.toSet());
    }
}
