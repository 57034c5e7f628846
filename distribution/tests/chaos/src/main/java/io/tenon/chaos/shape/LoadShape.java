package io.tenon.chaos.shape;

import com.google.common.collect.Sets;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One generated load, with the members that get it.
 *
 * @param sizes of the large run
 * @param grown the dimension that is {@link #GROWTH} times as large as in the small run
 */
record LoadShape(Protocol protocol, String engine, Map<Dimension, Integer> sizes, Dimension grown, Set<Trait> traits, Steps steps) {
    static final int GROWTH = 10;

    enum Protocol { GRPC, JSON, V2 }

    /** What the clients do besides writing. */
    record Steps(Watch watch, Read read, Ending ending) {
    }

    /** The keys of each watcher. */
    enum Watch { ONE_KEY, PREFIX, OVERLAPPING_RANGES }

    /** A call whose answer may be large. The v2 API has only the first two. */
    enum Read { LIST, ONE_KEY, KEYS_ONLY, PAGE, SORTED_BY_VALUE, SORTED_BY_REVISION, LISTS_IN_TXN, KEYS_OF_LEASE, ALL_LEASES, ROLE, HASH, SNAPSHOT }

    /** How the keys end. */
    enum Ending { KEPT, DELETED, REVOKED }

    /** A choice that a load makes or not. */
    enum Trait {
        RANDOM_ORDER(50),
        /** The requests write the same keys several times. */
        REWRITES(25),
        DELETES_IN_TXN(35),
        READS_IN_TXN(20),
        COMPARES_IN_TXN(20),
        /** Writes, deletions and watchers ask for previous values. */
        PREVIOUS_VALUES(35),
        /** The watchers come after the writes, and begin at the revision before them. */
        LATE_WATCHERS(30),
        UNREAD_WATCHERS(30),
        /** Flow control does not restrict the member, so only the socket holds back an unread answer. */
        LARGE_WINDOW(50),
        EXPECT_CONTINUE(50),
        /** Before the large run, other keys take most of the heap's part for state. */
        NEARLY_FULL(35),
        MANY_PROCESSORS(25),
        /** The members run under a real limit of memory, and choose their heap themselves. */
        MEMORY_LIMIT(25),
        THREE_MEMBERS(12),
        /** One of three members is paused while the clients write. */
        PAUSED_FOLLOWER(50),
        ZSTD(50);

        final int percent;

        Trait(int percent) {
            this.percent = percent;
        }
    }

    int size(Dimension dimension) {
        return sizes.get(dimension);
    }

    boolean has(Trait trait) {
        return traits.contains(trait);
    }

    /** The shape of the small run. */
    LoadShape shrunk() {
        Map<Dimension, Integer> smaller = new EnumMap<>(sizes);
        smaller.put(grown, Math.max(grown.min, Math.ceilDiv(size(grown), GROWTH)));
        return new LoadShape(protocol, engine, smaller, grown, traits, steps);
    }

    LoadShape without(Set<Trait> omitted) {
        return new LoadShape(protocol, engine, sizes, grown, Sets.difference(traits, omitted), steps);
    }

    @Override
    public String toString() {
        Stream<String> numbers = sizes.entrySet().stream().filter(size -> size.getValue() > 0)
                .map(size -> size.getKey() + "=" + size.getValue() + (size.getKey() == grown ? "(grown)" : ""));
        List<?> choices = List.of(protocol, engine, "watch=" + steps.watch(), "read=" + steps.read(), steps.ending());
        return Stream.of(choices.stream(), numbers, traits.stream()).flatMap(words -> words).map(Object::toString).collect(Collectors.joining(" "))
                .toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
