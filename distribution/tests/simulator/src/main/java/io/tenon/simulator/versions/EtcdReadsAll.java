package io.tenon.simulator.versions;

import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.MessageType;
import io.tenon.runtime.member.proposal.RequestCodec;
import io.tenon.simulator.check.Violation;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;

/**
 * A member of etcd gets no entry and no snapshot that ends its version. The rules are written down here a second time, so that the check does not depend on
 * the product's. Source: ADR 53.
 */
final class EtcdReadsAll {
    /** The key that clients of the v2 API write. */
    static final String V2_KEY = "/1/key-of-a-client";

    private EtcdReadsAll() {
    }

    /** @param firstIndex earlier entries are not checked; for 0 the snapshot is checked too */
    static void check(String member, int minor, Message message, long firstIndex) {
        if (message.type() == MessageType.SNAPSHOT && firstIndex == 0 && minor >= 6 && message.snapshot().data().toStringUtf8().contains(V2_KEY)) {
            throw new Violation("EtcdReadsAll", "%s, which is etcd 3.%d, gets a snapshot with keys of the v2 API".formatted(member, minor));
        }
        if (message.type() != MessageType.APPEND) {
            return;
        }
        for (Entry entry : message.entries()) {
            if (entry.index() >= firstIndex && entry.type() == EntryType.NORMAL && !entry.data().isEmpty()) {
                InternalRaftRequest request = RequestCodec.parse(entry.data());
                if (ends(minor, request)) {
                    throw new Violation("EtcdReadsAll", "%s, which is etcd 3.%d, gets entry %d from %x: %s".formatted(member, minor, entry.index(),
                            message.from(), request.toString().replaceAll("\\s+", " ")));
                }
            }
        }
    }

    private static boolean ends(int minor, InternalRaftRequest request) {
        return switch (minor) {
            case 4 -> request.hasClusterMemberAttrSet() || request.hasClusterVersionSet() || request.hasDowngradeInfoSet() || request.hasAuthStatus();
            case 5 -> false;
            case 6 -> request.hasV2() && !request.getV2().getPath().startsWith("/0/");
            default -> request.hasV2();
        };
    }
}
