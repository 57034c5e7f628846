package com.example.planted;

import com.google.protobuf.ByteString;
import io.tenon.api.Reply;
import io.tenon.api.ReplyFuture;
import io.tenon.api.auth.NodeOwner;
import io.tenon.api.call.ClientCall;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.kv.RangeResult;
import io.tenon.api.metrics.MetricSource;
import io.tenon.spi.backup.BackupTargetProvider;
import io.tenon.spi.call.CallFilter;
import io.tenon.spi.call.CallPermit;
import io.tenon.spi.http.ClientKeys;
import io.tenon.spi.http.HttpApi;
import io.tenon.spi.kv.WriteCheck;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Hashtable;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

/** Services of several kinds, which make the mistake that the manifest names. */
public final class PlantedServices implements BundleActivator, CallFilter {
    private final ExecutorService executor = Executors.newFixedThreadPool(1);
    private BundleContext context;
    private String mistake;

    @Override
    public void start(BundleContext bundle) throws Exception {
        context = bundle;
        mistake = bundle.getBundle().getHeaders().get("Planted-Mistake");
        executor.submit(() -> "warm").get();
        switch (String.valueOf(mistake)) {
            case "start-throws" -> throw new IllegalStateException("no configuration file");
            case "start-hangs" -> new Semaphore(0).acquireUninterruptibly();
            case "start-exits" -> Runtime.getRuntime().halt(7);
            case "start-crashes" -> readBadPointer();
            case "leaks-thread" -> Thread.ofPlatform().name("poller").start(() -> new Semaphore(0).acquireUninterruptibly());
            case "leaks-hook" -> Runtime.getRuntime().addShutdownHook(new Thread(this::name));
            case "keeps-lock-file" -> Files.createFile(Path.of("planted.lock"));
            case "keeps-registration" -> requireFirst();
            case "needs-flag" -> requireLabel();
            default -> { }
        }
        bundle.registerService(CallFilter.class, this, null);
        bundle.registerService(WriteCheck.class, (put, _) -> check(put), null);
        bundle.registerService(MetricSource.class, sink -> sink.gauge("planted_ratio", "A ratio.", 1 / (has("metric-throws") ? 0 : 1)), null);
        bundle.registerService(BackupTargetProvider.class, new PlantedTargets(), null);
        bundle.registerService(HttpApi.class, this::read,
                new Hashtable<>(Map.of(has("api-without-path") ? "path" : "tenon.http.path", "/planted/*", "tenon.public", true)));
        bundle.registerService(Object.class, this,
                new Hashtable<>(Map.of("osgi.command.scope", "planted", "osgi.command.function", has("command-misspelled") ? "nmae" : "name")));
    }

    @Override
    public void stop(BundleContext bundle) throws IOException {
        Files.deleteIfExists(Path.of("planted.lock"));
        if (!has("leaks-executor")) {
            executor.close();
        }
    }

    private static void readBadPointer() {
        Linker linker = Linker.nativeLinker();
        try {
            linker.downcallHandle(linker.defaultLookup().findOrThrow("strlen"), FunctionDescriptor.of(ValueLayout.JAVA_LONG, ValueLayout.ADDRESS))
                    .invoke(MemorySegment.ofAddress(8));
        } catch (Throwable failure) {
            throw new IllegalStateException(failure);
        }
    }

    private boolean has(String name) {
        return name.equals(mistake);
    }

    private static void requireFirst() {
        if (System.setProperty("planted.registered", "true") != null) {
            throw new IllegalStateException("registered already");
        }
    }

    private void requireLabel() {
        if (!context.getService(context.getServiceReference(NodeConfig.class)).text("planted-label").equals("a b")) {
            throw new IllegalStateException("set --planted-label");
        }
    }

    private Optional<String> check(PutRequest put) {
        if (has("refuses-all") && put.getKey().toStringUtf8().matches("/bundle-check/\\d-.*")) {
            return Optional.of("read only");
        }
        if (has("check-throws") && put.getValue().toStringUtf8().charAt(0) == '!') {
            return Optional.of("no exclamations");
        }
        return put.getKey().toStringUtf8().startsWith("/strict/") && !put.getValue().isValidUtf8() ? Optional.of("not text") : Optional.empty();
    }

    private HttpApi.Response read(HttpApi.Request request, ClientKeys keys) throws IOException, InterruptedException {
        RangeRequest range = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(request.path())).build();
        if (has("api-answers-500")) {
            return HttpApi.Response.text(500, "no database");
        }
        if (has("api-bypasses-auth")) {
            KeyValues all = context.getService(context.getServiceReference(KeyValues.class));
            RangeResult found = ReplyFuture.of(reply -> all.range(range, NodeOwner.READER, reply));
            return HttpApi.Response.text(200, found.kvs().isEmpty() ? "" : KeyValue.parseFrom(found.kvs().getFirst()).getValue().toStringUtf8());
        }
        var found = keys.range(range);
        return found.getKvsCount() == 0 && !has("api-throws") ? HttpApi.Response.text(404, "no such key")
                : HttpApi.Response.text(200, found.getKvs(0).getValue().toStringUtf8());
    }

    @Override
    public String name() {
        return "planted";
    }

    @Override
    public Stage stage() {
        return Stage.LIMIT;
    }

    @Override
    public void admit(ClientCall call, Reply<CallPermit> reply) {
        if (has("filter-blocks")) {
            new Semaphore(0).acquireUninterruptibly();
        }
        if (has("filter-answers-twice")) {
            reply.accept(CallPermit.NONE);
        }
        reply.accept(CallPermit.NONE);
    }
}
