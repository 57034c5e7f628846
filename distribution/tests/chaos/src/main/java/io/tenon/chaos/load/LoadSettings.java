package io.tenon.chaos.load;

/**
 * The load of a cluster.
 *
 * @param clients       that put, read, delete and swap
 * @param perSecond     operations of all of them together, at most
 * @param keys          they compete for
 * @param recorders     watchers of all keys
 * @param keyWatchers   watchers of one key each
 * @param leases        held at a time
 * @param seed          of the clients' choices
 */
public record LoadSettings(int clients, int perSecond, int keys, int recorders, int keyWatchers, int leases, long seed) {

    /** A load that a small machine can run beside the members. */
    public static LoadSettings usual(long seed) {
        return new LoadSettings(20, 400, 8, 3, 4, 4, seed);
    }

    /** Name of a key that clients compete for. */
    public String key(int number) {
        return "chaos/key-" + number;
    }
}
