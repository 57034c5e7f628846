package io.tenon.auth;

import com.google.protobuf.ByteString;
import io.tenon.api.config.Compat;
import java.util.Comparator;
import java.util.List;

/**
 * Decides about a range whose end is not after its key. Such a range has no keys, but a transaction that contains it is applied or refused as a whole, so
 * all members need the same answer. etcd allows it if a permission contains the key and its search finds that permission, which depends on the place of the
 * permission in a red-black tree (ADR 21). Immutable.
 */
final class PermissionTree {
    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();
    private static final int LEFT = 0;
    private static final int RIGHT = 1;
    /** A node with the array of its children. */
    private static final int NODE_BYTES = 48;

    /** Null without permissions. */
    private final Node root;
    private final int count;

    /** How the tree orders permissions that begin at the same key. */
    enum Order {
        /** Up to etcd 3.6, the later one is the greater. */
        BY_BEGIN,
        /** From 3.7 on, the one with the greater end. */
        BY_BEGIN_AND_END;

        static Order of(Compat version) {
            return version.atLeast(Compat.V3_7) ? BY_BEGIN_AND_END : BY_BEGIN;
        }

        private boolean isBefore(KeyIntervals.Interval one, KeyIntervals.Interval other) {
            int begins = ORDER.compare(one.from(), other.from());
            return begins < 0 || begins == 0 && this == BY_BEGIN_AND_END && !one.contains(other);
        }
    }

    private static final class Node {
        private final KeyIntervals.Interval interval;
        private final Node[] children = new Node[2];
        private boolean red = true;

        Node(KeyIntervals.Interval interval) {
            this.interval = interval;
        }
    }

    /** @param permissions in the order of the user's roles, and of the permissions in each */
    PermissionTree(List<KeyIntervals.Interval> permissions, Order order) {
        Node top = null;
        for (KeyIntervals.Interval permission : permissions) {
            top = insert(top, permission, order);
            top.red = false;
        }
        root = top;
        count = permissions.size();
    }

    /** The heap that the tree takes besides its intervals. */
    long sizeBytes() {
        return (long) NODE_BYTES * count;
    }

    boolean allows(ByteString key, ByteString rangeEnd) {
        return allows(root, key, rangeEnd);
    }

    private static boolean allows(Node node, ByteString key, ByteString rangeEnd) {
        if (node == null) {
            return false;
        }
        if (ORDER.compare(key, node.interval.from()) < 0) {
            return allows(node.children[LEFT], key, rangeEnd);
        }
        if (node.interval.endsAfter(key)) {
            return true;
        }
        return ORDER.compare(node.interval.from(), rangeEnd) < 0 && (allows(node.children[LEFT], key, rangeEnd) || allows(node.children[RIGHT], key, rangeEnd));
    }

    /** The usual insertion with repairs from the bottom up. An equal one goes to the right. Returns the new root of the subtree. */
    private static Node insert(Node node, KeyIntervals.Interval interval, Order order) {
        if (node == null) {
            return new Node(interval);
        }
        int side = order.isBefore(interval, node.interval) ? LEFT : RIGHT;
        Node child = insert(node.children[side], interval, order);
        node.children[side] = child;
        if (!child.red || !isRed(child.children[LEFT]) && !isRed(child.children[RIGHT])) {
            return node;
        }
        node.red = true;
        Node sibling = node.children[opposite(side)];
        if (sibling != null && sibling.red) {
            child.red = false;
            sibling.red = false;
            return node;
        }
        Node inner = child.children[opposite(side)];
        Node top = inner != null && inner.red ? rotate(child, inner, opposite(side)) : child;
        top.red = false;
        return rotate(node, top, side);
    }

    /** Makes the child on this side the parent. */
    private static Node rotate(Node parent, Node child, int side) {
        parent.children[side] = child.children[opposite(side)];
        child.children[opposite(side)] = parent;
        return child;
    }

    private static boolean isRed(Node node) {
        return node != null && node.red;
    }

    private static int opposite(int side) {
        return side == LEFT ? RIGHT : LEFT;
    }
}
