package io.tenon.api.v2;

import io.tenon.api.Reply;
import io.tenon.wire.etcdserverpb.Request;
import java.util.Map;
import org.osgi.annotation.versioning.ProviderType;

/** The tree of the v2 API for its clients. Paths have their name space in front, {@code /1/foo}. Thread-safe; nothing blocks. */
@ProviderType
public interface V2Tree {

    /** How deep a directory is read. */
    enum Depth { CHILDREN, EVERYTHING }

    /**
     * Reads the state of this member, which may be behind the others.
     *
     * @param maxBytes the memory that the caller has for the answer. If that needs more, the result is a {@link V2LargeAnswer}
     */
    void read(String path, Depth depth, long maxBytes, Reply<V2Result> reply);

    /**
     * Logs a request as etcd 3.5 does, and answers when it was applied: a change, or a read (method {@code QGET}) of all that was committed before.
     * Refused when the cluster has members that could not apply it. A read of more than {@link io.tenon.api.answer.AnswerMemory#FREE_BYTES} gets a
     * {@link V2LargeAnswer}.
     */
    void propose(Request request, Reply<V2Result> reply);

    /** Reports changes to a watcher, until {@link V2Watcher#ended}; without {@link V2Watch#stream} only the first one. */
    void watch(V2Watch watch, V2Watcher watcher);

    /** Changes and reads that this member has counted since its start, by etcd's names and in etcd's order. */
    Map<String, Long> counts();
}
