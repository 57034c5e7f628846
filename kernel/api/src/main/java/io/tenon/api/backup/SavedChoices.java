package io.tenon.api.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.tenon.api.disk.SealedText;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The accepted choices of a cluster, as backups and snapshots have them (ADR 101). It has no jars and no secrets. Format: {@code
 * docs/formats/saved-choices.md}.
 *
 * @param number   of the last rollout that has ended. It orders the documents of one cluster
 * @param peerUrls of all members of that cluster
 */
public record SavedChoices(long number, List<String> peerUrls, List<Choice> choices) {
    /** The largest document that is read. */
    public static final int MAX_BYTES = 4 << 20;
    private static final String MAGIC = "tenon saved choices ";
    private static final String FIRST_LINE = MAGIC + "1";
    private static final int CHOICE_FIELDS = 6;

    /** What a recovery does with a choice. */
    public enum Rule {
        /** It is restored. If it is a jar, the new members wait for that jar. */
        ALWAYS,
        /** It is restored if the recovery has the jar of its group, and is set aside otherwise. */
        WITH_JAR,
        /** It makes members write to a backup or a folder of snapshots, so it is set aside in a copy. */
        TARGET,
        /** A changed flag counts over it, so it is left out. */
        OVERRIDDEN,
        /** No member adopts it, and it is a problem until the operator makes it again or dismisses it. */
        SET_ASIDE
    }

    /**
     * One choice.
     *
     * @param subject such as {@code setting/log-level}, {@code state/audit}, {@code jar/notes}, {@code engine} or {@code release}
     * @param member  the name of the member that has this exception; empty for all members
     * @param group   names the choices that belong together, such as a jar with its state and its flags; empty if there are none
     * @param entry   the whole entry of the cluster's record, which only the bundle {@code rollout} reads
     */
    public record Choice(String subject, String member, String value, Rule rule, String group, String entry) {
        /** The same choice with another rule. */
        public Choice with(Rule other) {
            return new Choice(subject, member, value, other, group, entry);
        }
    }

    /** Copies the lists. */
    public SavedChoices {
        peerUrls = List.copyOf(peerUrls);
        choices = List.copyOf(choices);
    }

    /** The same document with other choices. */
    public SavedChoices with(List<Choice> other) {
        return new SavedChoices(number, peerUrls, other);
    }

    /** True if members with these peer URLs take the place of the original ones. Any other member may run beside them. */
    public boolean hasPeerUrls(Collection<String> urls) {
        return peerUrls.containsAll(urls);
    }

    /** The choices for a cluster that must not write to the targets of the original one. */
    public SavedChoices forCopy() {
        return with(choices.stream().map(choice -> choice.rule == Rule.TARGET ? choice.with(Rule.SET_ASIDE) : choice).toList());
    }

    /** Equal documents have equal bytes. */
    public ByteString encode() {
        String body = FIRST_LINE + "\n" + number + "\n" + line(peerUrls.stream()) + choices.stream().map(choice -> line(Stream.of(choice.subject,
                choice.member, choice.value, choice.rule.name().toLowerCase(Locale.ROOT), choice.group, choice.entry))).collect(Collectors.joining());
        return ByteString.copyFromUtf8(SealedText.UTF_8.seal(body));
    }

    private static String line(Stream<String> fields) {
        return fields.map(field -> URLEncoder.encode(field, UTF_8)).collect(Collectors.joining(" ", "", "\n"));
    }

    /** @throws IOException the document is damaged or has a later format. The message is the rest of a sentence about the choices */
    public static SavedChoices decode(ByteString document) throws IOException {
        List<String> lines = SealedText.UTF_8.unseal(document.toStringUtf8()).filter(body -> body.startsWith(MAGIC))
                .orElseThrow(() -> new IOException("are damaged")).lines().toList();
        if (!lines.getFirst().equals(FIRST_LINE)) {
            throw new IOException("have the format of a later release");
        }
        try {
            return new SavedChoices(Long.parseLong(lines.get(1)), fields(lines.get(2)).stream().filter(url -> !url.isEmpty()).toList(),
                    lines.stream().skip(3).map(SavedChoices::fields).map(SavedChoices::choice).toList());
        } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
            throw new IOException("are malformed", malformed);
        }
    }

    private static List<String> fields(String line) {
        return Stream.of(line.split(" ", -1)).map(field -> URLDecoder.decode(field, UTF_8)).toList();
    }

    private static Choice choice(List<String> fields) {
        if (fields.size() != CHOICE_FIELDS) {
            throw new IllegalArgumentException("a choice has " + fields.size() + " fields");
        }
        return new Choice(fields.get(0), fields.get(1), fields.get(2), Rule.valueOf(fields.get(3).toUpperCase(Locale.ROOT)), fields.get(4), fields.get(5));
    }
}
