package io.tenon.mvcc.index;

/**
 * One version of one key, as found. Mutable and used again and again, so that a lookup makes no garbage; it belongs to the thread that
 * made it. Its content is valid until the next lookup with it.
 */
public final class KeyVersion {
    private byte[] keyBlock = KeyBlock.EMPTY;
    private int keyPlace;
    private long main;
    private long sub;
    private long created;
    private long version;

    void set(RevisionCursor revisionCursor) {
        main = revisionCursor.main();
        sub = revisionCursor.sub();
        created = revisionCursor.created();
        version = revisionCursor.version();
    }

    void set(long newMain, long newSub, long newCreated, long newVersion) {
        main = newMain;
        sub = newSub;
        created = newCreated;
        version = newVersion;
    }

    void key(Leaf leaf, int place) {
        keyBlock = leaf.keys();
        keyPlace = place;
    }

    /** A copy of the key. */
    public byte[] key() {
        return KeyBlock.key(keyBlock, keyPlace);
    }

    /** Main revision of the put that made this version. */
    public long main() {
        return main;
    }

    public long sub() {
        return sub;
    }

    /** Main revision of the put that created the key. */
    public long created() {
        return created;
    }

    /** Puts since then, this one included. */
    public long version() {
        return version;
    }
}
