package io.tenon.edge.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.tenon.api.CallContext;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.auth.Auth;
import io.tenon.api.kv.KeyHistory;
import io.tenon.api.proposal.Proposals;
import io.tenon.spi.state.Change;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserAddResponse;
import io.tenon.wire.etcdserverpb.AuthUserChangePasswordRequest;
import io.tenon.wire.etcdserverpb.AuthUserChangePasswordResponse;
import io.tenon.wire.etcdserverpb.AuthenticateRequest;
import io.tenon.wire.etcdserverpb.AuthenticateResponse;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import java.util.function.LongFunction;

/** A log that records proposals and answers with results that a test has set; its users always have the right password. */
final class FakeProposals implements Proposals, KeyHistory, Auth {
    static final long REVISION = 5;
    final List<InternalRaftRequest> proposed = new CopyOnWriteArrayList<>();
    volatile Message answer = ResponseHeader.getDefaultInstance();
    volatile boolean rowsAreFull;
    volatile Function<ByteString, Optional<ByteString>> previousValues = _ -> Optional.empty();
    /** Those of {@link #REVISION}, by their sub-revision. */
    volatile LongFunction<Change> changes = _ -> {
        throw Refusals.COMPACTED.asException();
    };
    /** While this is set, proposals get no answer, and their replies go to {@link #held}. */
    volatile boolean holds;
    final BlockingQueue<Reply<Message>> held = new LinkedBlockingQueue<>();

    @Override
    @SuppressWarnings("unchecked") // the test sets the result that belongs to its call
    public <T> void propose(InternalRaftRequest request, Reply<T> reply) {
        proposed.add(request);
        if (holds) {
            held.add((Reply<Message>) reply);
        } else {
            reply.accept((T) answer);
        }
    }

    @Override
    public <T> void proposeWhileLeading(InternalRaftRequest request, Reply<T> reply) {
        throw new IllegalStateException("no edge does this");
    }

    @Override
    public void awaitLinearizable(Reply<Long> reply) {
        throw new IllegalStateException("no edge does this");
    }

    @Override
    public boolean onApplyLoop(Runnable work) {
        throw new IllegalStateException("no edge does this");
    }

    @Override
    public ResponseHeader header(long revision) {
        return FakeWatches.HEADER.toBuilder().setRevision(revision).build();
    }

    @Override
    public long leader() {
        return 1;
    }

    @Override
    public long nextId() {
        return 1;
    }

    @Override
    public long revision() {
        return REVISION;
    }

    @Override
    public long compactRevision() {
        return -1;
    }

    @Override
    public Page read(Place from, int mostRevisions, long mostBytes) {
        return new Page(List.of(new Revision(REVISION, from.sub(), List.of(changes.apply(from.sub())))), new Place(REVISION, from.sub() + 1), REVISION);
    }

    @Override
    public Optional<ByteString> valueBefore(ByteString key, long revision) {
        return previousValues.apply(key);
    }

    @Override
    public void authenticate(AuthenticateRequest request, CallContext context, Reply<AuthenticateResponse> reply) {
        reply.accept(AuthenticateResponse.newBuilder().setToken(request.getName() + ".1").build());
    }

    @Override
    public void checkGrant(InternalRaftRequest entry, Reply<InternalRaftRequest> reply) {
        if (rowsAreFull) {
            reply.refuse(Refusals.REQUEST_IS_TOO_LARGE);
        } else {
            reply.accept(entry);
        }
    }

    @Override
    public void userAdd(AuthUserAddRequest request, CallContext context, Reply<AuthUserAddResponse> reply) {
        reply.accept(AuthUserAddResponse.getDefaultInstance());
    }

    @Override
    public void userChangePassword(AuthUserChangePasswordRequest request, CallContext context,
                                   Reply<AuthUserChangePasswordResponse> reply) {
        reply.accept(AuthUserChangePasswordResponse.getDefaultInstance());
    }

    @Override
    public void digest(Reply<AuthDigest> reply) {
        throw new UnsupportedOperationException();
    }

    @Override
    public DeletedPage deleted(Place from, long toRevision) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long deletedFrom() {
        return Long.MAX_VALUE;
    }

    @Override
    public List<KeyRevision> revisions(ByteString key) {
        return List.of();
    }
}
