package io.tenon.runtime.member;

import io.tenon.api.cluster.NodeIdentity;
import io.tenon.wire.etcdserverpb.ResponseHeader;

/** Response headers: which member answers, in which term. Thread-safe. */
public final class ResponseHeaders {
    private volatile ResponseHeader template;

    public ResponseHeaders(NodeIdentity identity) {
        template = ResponseHeader.newBuilder().setClusterId(identity.clusterId()).setMemberId(identity.memberId()).build();
    }

    void term(long term) {
        if (template.getRaftTerm() != term) {
            template = template.toBuilder().setRaftTerm(term).build();
        }
    }

    public ResponseHeader of(long revision) {
        ResponseHeader now = template;
        return revision == 0 ? now : now.toBuilder().setRevision(revision).build();
    }
}
