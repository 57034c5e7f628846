package io.tenon.chaos.shape;

import io.tenon.chaos.shape.ClientGroup.Call;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;

/** The requests of a load in the v2 API. */
final class V2Load implements LoadCalls {
    private static final String KEYS = "/v2/keys";

    private final LoadKeys keys;
    private final LoadShape shape;
    private final byte[] form;

    V2Load(LoadKeys keys) {
        this.keys = keys;
        shape = keys.shape();
        form = ("value=" + "v".repeat(shape.size(Dimension.VALUE_BYTES))).getBytes(StandardCharsets.US_ASCII);
    }

    /** Deletes the keys of all runs. */
    static Call deleteAll() {
        return withoutBody("DELETE", KEYS + LoadKeys.ROOT + "?recursive=true");
    }

    @Override
    public List<Call> grants() {
        return List.of();
    }

    @Override
    public Call write(int request) {
        return new Call("PUT", path(request), form, "");
    }

    @Override
    public List<Call> watches() {
        String options = "?wait=true&stream=true&recursive=true";
        return IntStream.range(0, shape.size(Dimension.WATCHERS))
                .mapToObj(watcher -> withoutBody("GET", (shape.steps().watch() == LoadShape.Watch.ONE_KEY ? path(watcher) : KEYS + keys.prefix()) + options))
                .toList();
    }

    @Override
    public Call read() {
        return withoutBody("GET", shape.steps().read() == LoadShape.Read.ONE_KEY ? path(0) : KEYS + keys.prefix() + "?recursive=true&sorted=true");
    }

    @Override
    public List<Call> ending() {
        return shape.steps().ending() == LoadShape.Ending.KEPT ? List.of() : List.of(deleteAll());
    }

    /** Each key has directories of its own. */
    private String path(int request) {
        return KEYS + keys.prefix() + keys.name(keys.number(request, 0)) + "/d".repeat(shape.size(Dimension.DEPTH) - 1);
    }

    private static Call withoutBody(String method, String path) {
        return new Call(method, path, new byte[0], "");
    }
}
