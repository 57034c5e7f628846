package io.tenon.raft.priority;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a member tells its peers about itself. The text is a line of words, such as {@code priority=200 healthy=true connected=1f,a3}. Readers skip unknown
 * words.
 *
 * @param priority  {@link #LOWEST} while the member is warming up
 * @param healthy   it serves clients, and nothing of it is stalled or reported as corrupt
 * @param connected the other members to which it is connected; empty if the member does not tell
 */
record PriorityReport(long priority, boolean healthy, Optional<Set<Long>> connected) {
    static final long LOWEST = 0;
    /** The default of the flag. */
    static final long DEFAULT = 100;
    /** Stands for a member of etcd, and for one of Tenon without this bundle. */
    static final PriorityReport UNTOLD = new PriorityReport(DEFAULT, true, Optional.empty());

    String text() {
        return "priority=" + priority + " healthy=" + healthy + " connected="
                + connected.orElse(Set.of()).stream().sorted().map(Long::toHexString).collect(Collectors.joining(","));
    }

    /** Empty if the text is malformed. */
    static Optional<PriorityReport> parse(String text) {
        Map<String, String> words = new HashMap<>();
        Stream.of(text.strip().split(" ")).map(word -> word.split("=", 2)).filter(pair -> pair.length == 2).forEach(pair -> words.put(pair[0], pair[1]));
        if (!words.keySet().containsAll(Set.of("priority", "healthy", "connected"))) {
            return Optional.empty();
        }
        try {
            Set<Long> connected = Stream.of(words.get("connected").split(",")).filter(id -> !id.isEmpty()).map(id -> Long.parseUnsignedLong(id, 16))
                    .collect(Collectors.toUnmodifiableSet());
            return Optional.of(new PriorityReport(Long.parseLong(words.get("priority")), words.get("healthy").equals("true"), Optional.of(connected)));
        } catch (NumberFormatException malformed) {
            return Optional.empty();
        }
    }
}
