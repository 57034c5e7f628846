package io.tenon.edge.v2.auth;

import io.tenon.api.Reply;
import io.tenon.api.v2.V2Error;
import io.tenon.api.v2.V2Event;
import io.tenon.api.v2.V2LargeAnswer;
import io.tenon.api.v2.V2Node;
import io.tenon.api.v2.V2Result;
import io.tenon.api.v2.V2Tree;
import io.tenon.api.v2.V2Tree.Depth;
import io.tenon.wire.etcdserverpb.Request;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The records in the tree: users, roles, and whether authentication is enabled. Futures complete on the apply loop, and with
 * {@link AuthRefusedException} if the cluster does not answer.
 */
public final class AuthRecords {
    static final String ENABLED = "enabled";
    static final String USERS = "users/";
    static final String ROLES = "roles/";
    private static final String SPACE = "/2";

    private final V2Tree tree;
    private final BooleanSupplier clientWaits;

    public AuthRecords(V2Tree tree) {
        this(tree, () -> true);
    }

    /** The records for one request, whose entries are proposed only while its client waits. */
    public AuthRecords(V2Tree tree, BooleanSupplier clientWaits) {
        this.tree = tree;
        this.clientWaits = clientWaits;
    }

    /** Reads a record in this member's tree. */
    CompletableFuture<Optional<String>> here(String path) {
        return asked(reply -> tree.read(pathOf(path), Depth.CHILDREN, Long.MAX_VALUE, reply)).thenApply(AuthRecords::value);
    }

    /** Reads a record with a quorum. */
    CompletableFuture<Optional<String>> everywhere(String path) {
        return proposed(Request.newBuilder().setMethod("QGET").setPath(pathOf(path)))
                .thenCompose(result -> result instanceof V2LargeAnswer ? here(path) : CompletableFuture.completedFuture(value(result)));
    }

    /** Reads the values in a directory. */
    CompletableFuture<List<String>> all(String directory) {
        return asked(reply -> tree.read(pathOf(directory), Depth.CHILDREN, Long.MAX_VALUE, reply)).thenApply(result -> result instanceof V2Event event
                ? event.node().nodes().stream().map(V2Node::value).flatMap(Optional::stream).toList() : List.of());
    }

    /** False if it exists already. */
    CompletableFuture<Boolean> create(String path, String value) {
        return proposed(Request.newBuilder().setMethod("PUT").setPath(pathOf(path)).setVal(value).setPrevExist(false))
                .thenApply(result -> isDone(result, V2Error.KEY_ALREADY_EXISTS));
    }

    /** Creates the directories of all records, at the first change. */
    CompletableFuture<Void> begin() {
        return here(ENABLED).thenCompose(there -> there.isPresent() ? CompletableFuture.completedFuture(null)
                : directory("").thenCompose(done -> directory(USERS)).thenCompose(done -> directory(ROLES))
                        .thenCompose(done -> create(ENABLED, "false")).thenApply(done -> null));
    }

    private CompletableFuture<Boolean> directory(String path) {
        return proposed(Request.newBuilder().setMethod("PUT").setPath(pathOf(path)).setDir(true).setPrevExist(false))
                .thenApply(result -> isDone(result, V2Error.KEY_ALREADY_EXISTS));
    }

    /** False if there is none. */
    CompletableFuture<Boolean> replace(String path, String value) {
        return proposed(Request.newBuilder().setMethod("PUT").setPath(pathOf(path)).setVal(value).setPrevExist(true))
                .thenApply(result -> isDone(result, V2Error.KEY_NOT_FOUND));
    }

    /** False if there is none. */
    CompletableFuture<Boolean> delete(String path) {
        return proposed(Request.newBuilder().setMethod("DELETE").setPath(pathOf(path)).setPrevExist(true))
                .thenApply(result -> isDone(result, V2Error.KEY_NOT_FOUND));
    }

    /** True if a record can have this name. Other names would be paths to other data. */
    public static boolean isName(String name) {
        return !name.isEmpty() && name.indexOf('/') < 0 && !name.equals(".") && !name.equals("..");
    }

    private static String pathOf(String path) {
        return path.isEmpty() ? SPACE : SPACE + "/" + path;
    }

    private static boolean isDone(V2Result result, int expectedError) {
        if (result instanceof V2Error error && error.code() != expectedError) {
            throw AuthRefusedException.internal();
        }
        return result instanceof V2Event;
    }

    private static Optional<String> value(V2Result result) {
        return result instanceof V2Event event ? event.node().value() : Optional.empty();
    }

    private CompletableFuture<V2Result> proposed(Request.Builder request) {
        return asked(reply -> tree.propose(request.build(), reply.wantedWhile(clientWaits)));
    }

    /** @param question sends a request to the tree */
    private static CompletableFuture<V2Result> asked(Consumer<Reply<V2Result>> question) {
        var answer = new CompletableFuture<V2Result>();
        question.accept(Reply.of(answer::complete, refusal -> answer.completeExceptionally(AuthRefusedException.internal())));
        return answer;
    }
}
