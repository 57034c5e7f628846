package io.tenon.backup.rules;

import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The ids of the members' keys of the backup.
 *
 * @param peers  the other members that have a key or a target, with their last answers
 * @param silent the members that have not answered yet
 */
public record MemberKeys(String own, SortedMap<Long, String> peers, SortedSet<Long> silent) {
    /** The id of a member without a key. */
    public static final String NO_KEY = "";
    /** The member has a key file, but has not told its id. */
    public static final String UNTOLD = "?";
    /** For a member without peers, whose own key then needs no comparison. */
    public static final MemberKeys ALONE = new MemberKeys(NO_KEY, new TreeMap<>(), new TreeSet<>());

    /** An id that is not told differs only from no key. */
    boolean differ() {
        List<String> ids = Stream.concat(Stream.of(own), peers.values().stream()).distinct().toList();
        return ids.size() > (ids.contains(UNTOLD) && !ids.contains(NO_KEY) ? 2 : 1);
    }

    boolean hasPeerWithKey() {
        return peers.values().stream().anyMatch(id -> !id.equals(NO_KEY));
    }

    /** False while an answer is missing that may show a difference. */
    boolean areAllKnown() {
        return silent.isEmpty() && (own.equals(NO_KEY) || !peers.containsValue(UNTOLD));
    }

    String difference() {
        return "the members have different keys for the backup: this member has " + text(own) + peers.entrySet().stream()
                .map(peer -> ", member " + Long.toHexString(peer.getKey()) + " has " + text(peer.getValue())).collect(Collectors.joining())
                + ". Give all of them the same --tenon-backup-key-file";
    }

    private static String text(String id) {
        return id.equals(NO_KEY) ? "none" : id.equals(UNTOLD) ? "a key file" : "the key " + id;
    }
}
