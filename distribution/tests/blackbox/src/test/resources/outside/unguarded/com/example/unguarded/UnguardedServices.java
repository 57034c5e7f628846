package com.example.unguarded;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.tenon.api.ReplyFuture;
import io.tenon.api.auth.NodeOwner;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.kv.RangeResult;
import io.tenon.spi.http.ClientKeys;
import io.tenon.spi.http.HttpApi;
import io.tenon.wire.etcdserverpb.RangeRequest;
import java.io.InputStream;
import java.util.Hashtable;
import java.util.Map;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

/** Serves clients in all three ways, and reads keys with all permissions. It gets that service only at its first request. */
public final class UnguardedServices implements BundleActivator, MethodDescriptor.Marshaller<String> {
    private BundleContext context;

    @Override
    public void start(BundleContext bundle) {
        context = bundle;
        bundle.registerService(HttpApi.class, this::count, new Hashtable<>(Map.of("tenon.http.path", "/unguarded/api")));
        bundle.registerService(HttpApi.class, (_, _) -> HttpApi.Response.text(200, "up"),
                new Hashtable<>(Map.of("tenon.http.path", "/unguarded/public", "tenon.public", "true")));
        bundle.registerService(Handler.class, new Handler.Abstract() {
            @Override
            public boolean handle(Request request, Response response, Callback callback) {
                callback.succeeded();
                return true;
            }
        }, new Hashtable<>(Map.of("tenon.http.path", "/unguarded/handler")));
        bundle.registerService(ServerServiceDefinition.class, grpc(), null);
    }

    @Override
    public void stop(BundleContext bundle) {
        // The framework removes the services.
    }

    private HttpApi.Response count(HttpApi.Request request, ClientKeys keys) throws InterruptedException {
        KeyValues all = context.getService(context.getServiceReference(KeyValues.class));
        RangeRequest range = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("old")).build();
        RangeResult found = ReplyFuture.of(reply -> all.range(range, NodeOwner.READER, reply));
        return HttpApi.Response.text(200, "keys " + found.kvs().size());
    }

    private ServerServiceDefinition grpc() {
        var method = MethodDescriptor.newBuilder(this, this).setType(MethodDescriptor.MethodType.UNARY).setFullMethodName("unguarded.Service/Ask").build();
        return ServerServiceDefinition.builder("unguarded.Service").addMethod(method, (call, _) -> {
            call.request(2);
            return new ServerCall.Listener<String>() {
                @Override
                public void onHalfClose() {
                    call.close(Status.NOT_FOUND.withDescription("served"), new Metadata());
                }
            };
        }).build();
    }

    @Override
    public InputStream stream(String message) {
        return InputStream.nullInputStream();
    }

    @Override
    public String parse(InputStream message) {
        return "";
    }
}
