package io.tenon.chaos.shape;

import static io.tenon.chaos.shape.Dimension.DEPTH;
import static io.tenon.chaos.shape.Dimension.KEY_BYTES;
import static io.tenon.chaos.shape.Dimension.LEASES;
import static io.tenon.chaos.shape.Dimension.OPERATIONS;
import static io.tenon.chaos.shape.Dimension.PERMISSIONS;
import static io.tenon.chaos.shape.Dimension.REQUESTS;
import static io.tenon.chaos.shape.Dimension.VALUE_BYTES;
import static io.tenon.chaos.shape.Dimension.WATCHERS;

import io.tenon.chaos.shape.LoadShape.Ending;
import io.tenon.chaos.shape.LoadShape.Protocol;
import io.tenon.chaos.shape.LoadShape.Read;
import io.tenon.chaos.shape.LoadShape.Trait;
import io.tenon.chaos.shape.LoadShape.Watch;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Draws the shape of a load from a seed. Each size is drawn on a logarithmic scale, the grown one near its maximum. The other sizes are then halved at random
 * until the load takes only seconds, so that most loads lie on one of these limits.
 */
final class ShapeGenerator {
    /** Below etcd's default limit of 1.5 MiB. */
    static final int MAX_REQUEST_BYTES = 1_450_000;
    private static final int MAX_KEYS = 400_000;
    private static final int MAX_WRITTEN_BYTES = 150_000_000;
    private static final int MAX_WATCH_REQUEST_BYTES = 40_000_000;
    private static final long MAX_EVENT_BYTES = 1_000_000_000;
    /** A key of v2 has at most 4,096 bytes, and each of its watchers takes a connection. */
    private static final Map<Dimension, Integer> MAX_OF_V2 = Map.of(OPERATIONS, 1, LEASES, 0, PERMISSIONS, 0, KEY_BYTES, 3_900, WATCHERS, 1_500, REQUESTS,
            4_000);
    private static final Map<Dimension, Integer> MAX_OF_JSON = Map.of(REQUESTS, 4_000, LEASES, 4_000);
    /** The dimensions that most often meet the limits of the heap are listed twice. */
    private static final List<Dimension> GROWN = Stream.concat(Stream.of(Dimension.values()), Stream.of(REQUESTS, OPERATIONS, Dimension.READERS)).toList();
    private static final List<String> ENGINES = List.of("mvstore", "mvstore", "mvstore", "mvstore", "rocksdb", "bolt", "memory");

    private final SplittableRandom random;
    private final Protocol protocol;
    private final Dimension grown;
    private final Set<Trait> traits = EnumSet.noneOf(Trait.class);
    private final Map<Dimension, Integer> sizes = new EnumMap<>(Dimension.class);

    private ShapeGenerator(long seed) {
        random = new SplittableRandom(seed);
        protocol = any(List.of(Protocol.GRPC, Protocol.GRPC, Protocol.GRPC, Protocol.JSON, Protocol.JSON, Protocol.V2));
        grown = any(GROWN.stream().filter(dimension -> max(dimension) >= LoadShape.GROWTH).toList());
    }

    static LoadShape draw(long seed) {
        return new ShapeGenerator(seed).draw();
    }

    private LoadShape draw() {
        Stream.of(Trait.values()).filter(trait -> random.nextInt(100) < trait.percent).forEach(traits::add);
        if (!traits.contains(Trait.THREE_MEMBERS)) {
            traits.removeAll(List.of(Trait.PAUSED_FOLLOWER, Trait.ZSTD));
        }
        for (Dimension dimension : Dimension.values()) {
            sizes.put(dimension, drawSize(dimension));
        }
        Watch watch = any(List.of(Watch.values()));
        reduce(this::requestBytes, MAX_REQUEST_BYTES, OPERATIONS, KEY_BYTES, VALUE_BYTES);
        reduce(this::keys, MAX_KEYS, REQUESTS, OPERATIONS);
        reduce(this::writtenBytes, MAX_WRITTEN_BYTES, REQUESTS, OPERATIONS, KEY_BYTES, VALUE_BYTES);
        reduce(() -> size(WATCHERS) * size(KEY_BYTES), MAX_WATCH_REQUEST_BYTES, WATCHERS, KEY_BYTES);
        if (watch != Watch.ONE_KEY) {
            reduce(() -> size(WATCHERS) * (writtenBytes() + 100 * keys()), MAX_EVENT_BYTES, WATCHERS, REQUESTS, OPERATIONS, VALUE_BYTES);
        }
        Ending ending = any(size(LEASES) == 0 ? List.of(Ending.KEPT, Ending.DELETED, Ending.DELETED) : List.of(Ending.values()));
        return new LoadShape(protocol, any(ENGINES), sizes, grown, traits, new LoadShape.Steps(watch, drawRead(), ending));
    }

    private int drawSize(Dimension dimension) {
        int max = max(dimension);
        if (dimension == grown) {
            return between(max / 4, max);
        }
        if (dimension.min == 0 && (max == 0 || random.nextInt(100) < (dimension == PERMISSIONS ? 75 : 35))) {
            return 0;
        }
        // A load without much data shows little, whatever its other sizes are.
        int draws = dimension == REQUESTS || dimension == OPERATIONS ? 3 : 1;
        return Stream.generate(() -> between(Math.max(1, dimension.min), max)).limit(draws).reduce(Math::max).orElseThrow();
    }

    private Read drawRead() {
        if (protocol == Protocol.V2) {
            return any(List.of(Read.LIST, Read.LIST, Read.ONE_KEY));
        }
        List<Read> possible = Stream.of(Read.values()).filter(read -> size(LEASES) > 0 || read != Read.KEYS_OF_LEASE && read != Read.ALL_LEASES)
                .filter(read -> size(PERMISSIONS) > 0 || read != Read.ROLE).toList();
        return random.nextInt(4) == 0 ? Read.LIST : any(possible);
    }

    private int max(Dimension dimension) {
        return switch (protocol) {
            case GRPC -> dimension.max;
            case JSON -> MAX_OF_JSON.getOrDefault(dimension, dimension.max);
            case V2 -> MAX_OF_V2.getOrDefault(dimension, dimension.max);
        };
    }

    /** Halves sizes until the cost is within its limit. The grown size is the last one to be halved. */
    private void reduce(LongSupplier cost, long limit, Dimension... factors) {
        while (cost.getAsLong() > limit) {
            List<Dimension> others = Stream.of(factors).filter(factor -> factor != grown && size(factor) > Math.max(1, factor.min)).toList();
            Dimension halved = others.isEmpty() ? grown : any(others);
            sizes.put(halved, Math.max(halved.min, sizes.get(halved) / 2));
        }
    }

    /** An upper bound, because a transaction may have the key of a put also in a comparison. */
    private long requestBytes() {
        int copiesOfKey = traits.contains(Trait.COMPARES_IN_TXN) ? 2 : 1;
        return size(OPERATIONS) * (copiesOfKey * (size(KEY_BYTES) + 10) + size(VALUE_BYTES) + 8) + 16L * DEPTH.max;
    }

    private long keys() {
        return size(REQUESTS) * size(OPERATIONS);
    }

    private long writtenBytes() {
        return keys() * (size(KEY_BYTES) + size(VALUE_BYTES));
    }

    private long size(Dimension dimension) {
        return sizes.get(dimension);
    }

    private int between(int min, int max) {
        return (int) Math.round(min * Math.pow((double) max / min, random.nextDouble()));
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
