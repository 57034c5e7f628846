package io.tenon.bench;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.stub.ClientCalls;
import io.tenon.servers.RawMethods;
import io.tenon.wire.etcdserverpb.Compare;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.etcdserverpb.WatchRequest;
import io.tenon.wire.etcdserverpb.WatchResponse;
import io.tenon.wire.mvccpb.Event;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** The puts and deletions of a Kubernetes cluster, in their order. Its file is a {@code WatchResponse} with all of them. */
record WriteRecording(List<Event> events) {
    /** The client sends one message, and closes its side. The server keeps sending. */
    private static final MethodDescriptor<byte[], byte[]> WATCH = RawMethods.of(MethodType.SERVER_STREAMING, "Watch/Watch");
    private static final long WATCH_TIMEOUT_SECONDS = 300;
    private static final long LATER_THAN_ANY_REVISION = 1L << 40;

    /**
     * Installs workloads with the real controllers and scheduler, rolls a new version of each out, and scales them.
     *
     * @param apiServer the program, beside the two others
     * @param cluster   one new member with TLS
     */
    static WriteRecording ofWorkloads(Path apiServer, ClusterUnderTest cluster, int count) throws Exception {
        MemberUnderTest member = cluster.members().getFirst();
        List<GeneratedWorkload> workloads = IntStream.range(0, count).mapToObj(GeneratedWorkload::new).toList();
        long firstRevision;
        try (KubernetesProcesses api = new KubernetesProcesses(apiServer, cluster)) {
            api.startApiServer("--etcd-compaction-interval=0");
            firstRevision = revision(member) + 1;
            api.startControllers();
            try (KubeletStandIn kubelets = KubeletStandIn.start(api)) {
                for (GeneratedWorkload.Phase phase : GeneratedWorkload.Phase.values()) {
                    for (GeneratedWorkload workload : workloads) {
                        kubelets.renewLeases();
                        workload.begin(phase, api);
                    }
                    for (GeneratedWorkload workload : workloads) {
                        api.await("the pods of " + workload.name(), () -> {
                            kubelets.renewLeases();
                            return workload.isSettled(api);
                        });
                    }
                    System.err.printf("  %s: %,d writes so far%n", phase.name().toLowerCase(Locale.ROOT), revision(member) + 1 - firstRevision);
                }
            }
        }
        return ofHistory(member, firstRevision);
    }

    private static long revision(MemberUnderTest member) throws Exception {
        byte[] request = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("revision")).build().toByteArray();
        return RangeResponse.parseFrom(member.connection().await(RangeCommand.RANGE, request)).getHeader().getRevision();
    }

    /** The writes that a member has applied from a revision on. */
    private static WriteRecording ofHistory(MemberUnderTest member, long firstRevision) throws Exception {
        long lastRevision = revision(member);
        ByteString all = ByteString.copyFrom(new byte[1]);
        byte[] request = WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(all).setRangeEnd(all).setStartRevision(firstRevision)).build().toByteArray();
        Iterator<byte[]> answers = ClientCalls.blockingServerStreamingCall(member.connection().channel(0), WATCH,
                CallOptions.DEFAULT.withDeadlineAfter(WATCH_TIMEOUT_SECONDS, TimeUnit.SECONDS), request);
        List<Event> events = new ArrayList<>();
        while (events.isEmpty() || events.getLast().getKv().getModRevision() < lastRevision) {
            events.addAll(WatchResponse.parseFrom(answers.next()).getEventsList());
        }
        return new WriteRecording(events);
    }

    static WriteRecording read(Path file) throws IOException {
        List<Event> events = WatchResponse.parseFrom(Files.readAllBytes(file)).getEventsList();
        if (events.isEmpty()) {
            throw new IOException(file + " has no recorded writes");
        }
        return new WriteRecording(events);
    }

    void write(Path file) throws IOException {
        Files.write(file, WatchResponse.newBuilder().addAllEvents(events).build().toByteArray());
    }

    /** The same keys, with values of the same lengths that do not compress. */
    WriteRecording withRandomValues(SplittableRandom random) {
        return new WriteRecording(events.stream().map(event -> {
            byte[] value = new byte[event.getKv().getValue().size()];
            random.nextBytes(value);
            return event.toBuilder().setKv(event.getKv().toBuilder().setValue(ByteString.copyFrom(value))).build();
        }).toList());
    }

    /** Guarded transactions, as kube-apiserver sends them. Their guards always hold, so that they can be sent in parallel. Events get no lease. */
    List<byte[]> requests() {
        return events.stream().map(event -> {
            ByteString key = event.getKv().getKey();
            RequestOp.Builder write = event.getType() == Event.EventType.DELETE
                    ? RequestOp.newBuilder().setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key))
                    : RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(key).setValue(event.getKv().getValue()));
            TxnRequest.Builder txn = TxnRequest.newBuilder().addSuccess(write).addCompare(Compare.newBuilder().setKey(key)
                    .setTarget(Compare.CompareTarget.MOD).setResult(Compare.CompareResult.LESS).setModRevision(LATER_THAN_ANY_REVISION));
            // A creation does not read the key if its guard fails.
            if (event.getKv().getVersion() != 1) {
                txn.addFailure(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)));
            }
            return txn.build().toByteArray();
        }).toList();
    }

    String summary() {
        return String.format(Locale.ROOT, "%,d writes of %,d keys, with %.1f MB of values", events.size(),
                events.stream().map(event -> event.getKv().getKey()).distinct().count(),
                events.stream().mapToLong(event -> event.getKv().getValue().size()).sum() / 1e6);
    }
}
