package io.tenon.api.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tenon.api.config.BundleFlags.Setting;
import io.tenon.api.config.BundleFlags.Trait;
import io.tenon.api.disk.DurableFiles;
import io.tenon.api.disk.SealedText;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A removal cannot be taken back, so a retention that was shortened while the member ran removes nothing for a day (ADR 101). A bundle lists such flags as
 * {@link Setting#RETENTIONS}. The kernel {@linkplain #record records} their former values, and restarts the bundle. The bundle then removes only what each of
 * the {@link #configs} would remove. Format: {@code docs/formats/retention.md}. Thread-safe.
 */
public final class RetentionWait {
    /** For this time after a change, the former value applies too. */
    public static final Duration LENGTH = Duration.ofDays(1);
    /** In the data directory. An operator ends the wait by deleting it. */
    public static final String FILE = "member/tenon/RETENTION";

    private static final Logger LOG = LoggerFactory.getLogger(RetentionWait.class);
    private static final String FIRST_LINE = "tenon retention 1\n";

    private final NodeConfig current;
    private final InstantSource clock;
    private final List<Former> recorded;

    /** The configuration that a change has replaced at this time. */
    public record Former(NodeConfig config, Instant replaced) {
    }

    /** @param values of the flags that the change has shortened, as they were before it */
    private record Change(Instant time, Map<String, String> values) {

        static Change parse(String line) {
            List<String> words = List.of(line.split(" ", -1));
            return new Change(Instant.ofEpochMilli(Long.parseLong(words.getFirst())), words.stream().skip(1).map(word -> word.split("=", 2))
                    .collect(Collectors.toMap(pair -> pair[0], pair -> URLDecoder.decode(pair[1], UTF_8))));
        }

        String line() {
            return time.toEpochMilli() + new TreeMap<>(values).entrySet().stream().map(flag -> " " + flag.getKey() + "=" + URLEncoder.encode(flag.getValue(), UTF_8))
                    .collect(Collectors.joining()) + "\n";
        }
    }

    /** Takes the values of this moment, and reads the former ones from the disk. If they cannot be read, it logs that, and only the present ones apply. */
    public RetentionWait(NodeConfig config, InstantSource clock) {
        this.clock = clock;
        current = config.flags() instanceof NodeConfig.Changing live ? live.inForce() : config;
        List<Former> found = new ArrayList<>();
        Map<String, String> flags = new HashMap<>(current.flags());
        for (Change change : read(file(current), clock.instant()).reversed()) {
            // The bundle of a flag may have been removed or replaced since.
            change.values.forEach((flag, value) -> FlagTable.find(flag).filter(known -> known.complaint(value).isEmpty()).ifPresent(_ -> flags.replace(flag, value)));
            found.add(new Former(Flags.parse(flags), change.time));
        }
        recorded = List.copyOf(found);
    }

    /** The configurations that still apply beside the present one. While there are any, each call checks that the file exists. */
    public List<Former> former() {
        Instant now = clock.instant();
        List<Former> waiting = recorded.stream().filter(former -> now.isBefore(former.replaced.plus(LENGTH))).toList();
        return waiting.isEmpty() || Files.notExists(file(current)) ? List.of() : waiting;
    }

    /** The present configuration, and the {@link #former} ones. */
    public Stream<NodeConfig> configs() {
        return Stream.concat(Stream.of(current), former().stream().map(Former::config));
    }

    /** The highest limit of the {@link #configs}. */
    public long highest(ToLongFunction<NodeConfig> limit) {
        return configs().mapToLong(limit).max().orElseThrow();
    }

    /** One line for each retention of which a change waits. A flag that turns its feature on or off needs none. */
    public static List<String> notes(NodeConfig before, NodeConfig after) {
        return shortened(before, after).keySet().stream()
                .filter(flag -> !DeclaredFlags.has(flag, Trait.STARTS) || DeclaredFlags.isSet(before, flag) && DeclaredFlags.isSet(after, flag))
                .map(flag -> "for a day, --" + flag + " removes nothing that its former value " + before.text(flag) + " keeps; deleting " + FILE
                        + " ends that wait").toList();
    }

    /** Records the retentions that a change shortens, before any bundle reads the new values. For the kernel. Blocks; durable on return. */
    public static void record(NodeConfig before, NodeConfig after, Instant now) throws IOException {
        Map<String, String> values = shortened(before, after);
        if (!values.isEmpty()) {
            String body = Stream.concat(read(file(before), now).stream(), Stream.of(new Change(now, values))).map(Change::line)
                    .collect(Collectors.joining("", FIRST_LINE, ""));
            DurableFiles.replace(file(before), SealedText.UTF_8.seal(body).getBytes(UTF_8));
        }
    }

    private static Map<String, String> shortened(NodeConfig before, NodeConfig after) {
        Map<String, String> values = new TreeMap<>(before.flags());
        values.entrySet().removeIf(flag -> flag.getValue().equals(after.flags().getOrDefault(flag.getKey(), flag.getValue()))
                || !DeclaredFlags.isListed(Setting.RETENTIONS, flag.getKey()) || keepsAsMuch(amount(before, flag.getKey()), amount(after, flag.getKey())));
        return values;
    }

    /** Only the bundle knows whether 0 means all, nothing or a default. */
    private static boolean keepsAsMuch(long before, long after) {
        return before > 0 && after >= before;
    }

    /** 0 if the values of the flag have no order. */
    private static long amount(NodeConfig config, String flag) {
        return switch (FlagTable.find(flag).map(Flag::kind).orElse(FlagKind.TEXT)) {
            case DURATION -> config.duration(flag).toNanos();
            case INT, UINT, UINT32 -> config.number(flag);
            case TEXT, BOOL, URLS, COMMA_LIST, STATE, FALLBACK, PROXY, PHASE -> 0;
        };
    }

    private static Path file(NodeConfig config) {
        return config.dataDirectory().resolve(FILE);
    }

    /** The changes that still wait, oldest first. */
    private static List<Change> read(Path file, Instant now) {
        if (!Files.exists(file)) {
            return List.of();
        }
        try {
            String body = SealedText.UTF_8.unseal(Files.readString(file)).filter(text -> text.startsWith(FIRST_LINE))
                    .orElseThrow(() -> new IOException("it is damaged, or has a newer format"));
            return body.lines().skip(1).map(Change::parse).filter(change -> now.isBefore(change.time.plus(LENGTH))).toList();
        } catch (IOException unreadable) {
            LOG.warn("the former retentions cannot be read, so only the present ones apply file={} error=\"{}\"", file, unreadable.toString());
            return List.of();
        }
    }
}
