package io.tenon.storage.mvstore;

import io.tenon.spi.storage.RowVisitor;
import io.tenon.storage.mvstore.ByteArrayType.KeyBlock;
import io.tenon.storage.mvstore.MvStoreView.UncachedLeaf;
import io.tenon.storage.mvstore.file.BlockFileStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.h2.mvstore.DataUtils;

/** Reads a B-tree from the file alone: MVStore's cache and its roots in memory would hide a damaged page. Used by one thread, for one scan. */
final class StoredTree {
    private final BlockFileStore file;
    private final long root;
    private final Function<Throwable, RuntimeException> readFailed;
    /** The branches of the last lookup, from the root down. Lookups come in the order of the keys, so each branch is read once. */
    private final List<Branch> path = new ArrayList<>();

    /**
     * @param root       position of a saved page, in a referenced state
     * @param readFailed converts a failure to read or parse a page
     */
    StoredTree(BlockFileStore file, long root, Function<Throwable, RuntimeException> readFailed) {
        this.file = file;
        this.root = root;
        this.readFailed = readFailed;
    }

    /** Visits the rows from this key on. */
    void scan(byte[] from, RowVisitor visitor) {
        scanBelow(root, from, visitor);
    }

    /** False if the visitor stopped. */
    private boolean scanBelow(long position, byte[] from, RowVisitor visitor) {
        if (DataUtils.isLeafPosition(position)) {
            UncachedLeaf leaf = read(position, UncachedLeaf::read);
            for (int i = 0; i < leaf.keys().length; i++) {
                if (Arrays.compareUnsigned(leaf.keys()[i], from) >= 0 && !visitor.row(leaf.keys()[i], leaf.values()[i])) {
                    return false;
                }
            }
            return true;
        }
        Branch branch = read(position, page -> new Branch(position, page));
        for (int i = branch.placeOf(from); i < branch.children.length; i++) {
            if (!scanBelow(branch.children[i], from, visitor)) {
                return false;
            }
        }
        return true;
    }

    /** The value of a key in the tree of large rows. */
    Optional<ByteBuffer> largeValue(byte[] key) {
        long position = root;
        for (int depth = 0; !DataUtils.isLeafPosition(position); depth++) {
            Branch branch = branchAt(depth, position);
            position = branch.children[branch.placeOf(key)];
        }
        return read(position, page -> UncachedLeaf.largeValue(page, key));
    }

    private Branch branchAt(int depth, long position) {
        if (depth == path.size() || path.get(depth).position != position) {
            path.subList(depth, path.size()).clear();
            path.add(read(position, page -> new Branch(position, page)));
        }
        return path.get(depth);
    }

    private <T> T read(long position, Function<ByteBuffer, T> parser) {
        try {
            ByteBuffer page = file.page(position);
            // After a write that the disk has lost, the intact blocks of an older chunk are at this place.
            int check = DataUtils.getCheckValue(DataUtils.getPageChunkId(position)) ^ DataUtils.getCheckValue(DataUtils.getPageOffset(position))
                    ^ DataUtils.getCheckValue(page.getInt(page.position()));
            if (page.getShort(page.position() + Integer.BYTES) != (short) check) {
                throw ByteArrayType.corrupt("another page is in the place of a page of chunk " + DataUtils.getPageChunkId(position));
            }
            return parser.apply(page);
        } catch (RuntimeException failure) {
            throw readFailed.apply(failure);
        }
    }

    /**
     * A branch in MVStore's file format: its length (4 bytes), checksum (2), number, map and count of keys (variable), its type (1), the position of each
     * child (8), the rows below each child (variable), keys.
     */
    private static final class Branch {
        private final long position;
        private final long[] children;
        private final byte[][] keys;

        Branch(long position, ByteBuffer page) {
            this.position = position;
            page.position(page.position() + Integer.BYTES + Short.BYTES);
            DataUtils.readVarInt(page);
            DataUtils.readVarInt(page);
            int count = DataUtils.readVarInt(page);
            int type = page.get();
            if (type != DataUtils.PAGE_TYPE_NODE || count < 0 || count >= page.remaining() / Long.BYTES) {
                throw ByteArrayType.corrupt("a branch has type " + type + " and " + count + " keys");
            }
            children = new long[count + 1];
            for (int i = 0; i <= count; i++) {
                children[i] = page.getLong();
            }
            for (int i = 0; i <= count; i++) {
                DataUtils.readVarLong(page);
            }
            keys = KeyBlock.INSTANCE.createStorage(count);
            KeyBlock.INSTANCE.read(page, keys, count);
        }

        /** The child for this key: child {@code i} has the keys below key {@code i}. */
        int placeOf(byte[] key) {
            int found = Arrays.binarySearch(keys, key, Arrays::compareUnsigned);
            return found >= 0 ? found + 1 : -found - 1;
        }
    }
}
