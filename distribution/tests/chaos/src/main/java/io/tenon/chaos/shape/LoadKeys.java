package io.tenon.chaos.shape;

import com.google.common.hash.Hashing;
import java.util.HexFormat;

/**
 * The keys and leases of one run. They follow from their numbers, so a run keeps none of them.
 *
 * @param run the number of the run on its members, below 10
 */
record LoadKeys(LoadShape shape, int run) {
    /** The prefix of all runs. */
    static final String ROOT = "/l/";
    private static final int REWRITES = 8;

    String prefix() {
        return ROOT + run + "/";
    }

    /** The end of the prefix's range. */
    String end() {
        return ROOT + run + "0";
    }

    /** The number of an operation's key. Within a request, the numbers differ. */
    long number(int request, int operation) {
        return (long) (request % distinctRequests()) * shape.size(Dimension.OPERATIONS) + operation;
    }

    /** How many requests have keys of their own; the later ones write those again. */
    int distinctRequests() {
        return Math.ceilDiv(shape.size(Dimension.REQUESTS), shape.has(LoadShape.Trait.REWRITES) ? REWRITES : 1);
    }

    /** The key's name below the prefix. */
    String name(long number) {
        long place = shape.has(LoadShape.Trait.RANDOM_ORDER) ? Hashing.sipHash24().hashLong(number).asLong() : number;
        String digits = HexFormat.of().toHexDigits(place);
        return digits + "k".repeat(shape.size(Dimension.KEY_BYTES) - prefix().length() - digits.length());
    }

    /** The id of a key's lease, or 0 in a load without leases. */
    long lease(long number) {
        int leases = shape.size(Dimension.LEASES);
        return leases == 0 ? 0 : (long) run * Dimension.LEASES.max + number % leases + 1;
    }
}
