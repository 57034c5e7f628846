package io.tenon.bench;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.tenon.wire.etcdserverpb.RangeRequest;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The heavy client of {@link NoisyCommand}, which starts it as a process. It prints {@link #STARTED}, keeps its calls open until its standard input ends, and
 * prints how many were answered and how many failed in a second.
 */
@Command(name = "noise", hidden = true)
final class NoiseCommand implements Callable<Integer> {
    static final String STARTED = "started";
    /** The lists read the keys with this prefix. */
    static final String LISTED = "/listed/";

    @Mixin
    private LoadOptions options;

    @Option(names = "--lists")
    private boolean lists;

    private final LongAdder answered = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private volatile boolean stopped;

    @Override
    public Integer call() throws IOException {
        KeySpace keys = new KeySpace(options);
        ByteString value = KeySpace.value(options.valueSizeBytes, options.seed);
        byte[] list = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(LISTED)).setRangeEnd(ByteString.copyFromUtf8(LISTED + "~")).build()
                .toByteArray();
        try (Connections connections = new Connections(options)) {
            long fromNanos = System.nanoTime();
            for (int client = 0; client < options.clients; client++) {
                if (lists) {
                    repeat(connections.channel(client), ListPage.RANGE, () -> list);
                } else {
                    repeat(connections.channel(client), PutCommand.PUT, () -> PutCommand.put(keys, value));
                }
            }
            System.out.println(STARTED);
            System.in.transferTo(OutputStream.nullOutputStream());
            stopped = true;
            double seconds = (System.nanoTime() - fromNanos) / 1e9;
            System.out.println(answered.sum() / seconds + " " + failed.sum() / seconds);
        }
        return 0;
    }

    private <A> void repeat(Channel channel, MethodDescriptor<byte[], A> method, Supplier<byte[]> request) {
        ClientCall<byte[], A> call = channel.newCall(method, CallOptions.DEFAULT.withWaitForReady());
        call.start(new ClientCall.Listener<>() {
            @Override
            public void onClose(Status status, Metadata trailers) {
                if (!stopped) {
                    (status.isOk() ? answered : failed).increment();
                    repeat(channel, method, request);
                }
            }
        }, new Metadata());
        call.request(2);
        call.sendMessage(request.get());
        call.halfClose();
    }
}
