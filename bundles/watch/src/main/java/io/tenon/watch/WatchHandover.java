package io.tenon.watch;

import com.google.protobuf.ByteString;
import io.tenon.api.watch.StoredEvents;
import io.tenon.api.watch.WatchReply;
import io.tenon.api.watch.WatchSink;
import io.tenon.spi.state.Handover;
import io.tenon.watch.WatcherSpec.Trait;
import io.tenon.wire.etcdserverpb.WatchCancelRequest;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.etcdserverpb.WatchProgressRequest;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;

/**
 * Streams as they are parked in the kernel: lists and maps by name, of the JDK's types and the kernel's, so that nothing of this bundle's
 * class loader is kept, and a later version can add names.
 */
final class WatchHandover {
    static final String MACHINE = "watch";
    static final int FORMAT = 1;

    private WatchHandover() {
    }

    static Handover write(List<ParkedStream> streams) {
        return new Handover(MACHINE, FORMAT, streams.stream().map(WatchHandover::write).toList());
    }

    static boolean readable(Handover handover) {
        return handover.machine().equals(MACHINE) && handover.format() == FORMAT;
    }

    /** @param streamOf makes the stream of a number that has a sink; others are left out */
    static List<ParkedStream> read(Handover handover, Map<Long, WatchSink> sinks, LongFunction<ClientStream> streamOf) {
        List<ParkedStream> streams = new ArrayList<>();
        for (Object parked : (List<?>) handover.content()) {
            Fields fields = new Fields((Map<?, ?>) parked);
            long number = fields.number("stream");
            if (sinks.containsKey(number)) {
                streams.add(readStream(fields, streamOf.apply(number)));
            }
        }
        return streams;
    }

    private static Map<String, Object> write(ParkedStream parked) {
        return Map.of("stream", parked.stream().number(), "nextId", parked.nextId(),
                "watchers", parked.watchers().stream().map(WatchHandover::write).toList(),
                "owed", List.copyOf(parked.pending()), "progress", List.copyOf(parked.progressTargets()),
                "requests", parked.requests().stream().map(WatchHandover::write).toList());
    }

    private static ParkedStream readStream(Fields fields, ClientStream stream) {
        List<ParkedWatcher> watchers = new ArrayList<>();
        fields.list("watchers").forEach(watcher -> watchers.add(readWatcher(new Fields((Map<?, ?>) watcher))));
        List<WatchReply> pending = new ArrayList<>();
        fields.list("owed").forEach(reply -> pending.add((WatchReply) reply));
        List<Long> progress = new ArrayList<>();
        fields.list("progress").forEach(target -> progress.add((Long) target));
        List<StreamRequest> requests = new ArrayList<>();
        fields.list("requests").forEach(request -> requests.add(readRequest(request, stream)));
        return new ParkedStream(stream, fields.number("nextId"), watchers, pending, progress, requests);
    }

    private static Map<String, Object> write(ParkedWatcher parked) {
        WatcherSpec spec = parked.spec();
        return Map.of("id", spec.id(), "from", spec.range().from(), "to", spec.range().to(), "start", spec.startRevision(),
                "traits", spec.traits().stream().map(Trait::name).toList(), "cursor", parked.cursor(), "historic", parked.historic(),
                "stored", parked.stored().stream().toList());
    }

    private static ParkedWatcher readWatcher(Fields fields) {
        Set<Trait> traits = EnumSet.noneOf(Trait.class);
        fields.list("traits").forEach(name -> traits.add(Trait.valueOf((String) name)));
        KeyRange range = new KeyRange((ByteString) fields.value("from"), (ByteString) fields.value("to"));
        WatcherSpec spec = new WatcherSpec(fields.number("id"), range, fields.number("start"), traits);
        return new ParkedWatcher(spec, fields.number("cursor"), (Boolean) fields.value("historic"),
                fields.list("stored").stream().map(StoredEvents.class::cast).findFirst());
    }

    private static Object write(StreamRequest request) {
        return switch (request) {
            case StreamRequest.Create create -> create.request();
            case StreamRequest.Cancel cancel -> cancel.request();
            case StreamRequest.Progress _ -> WatchProgressRequest.getDefaultInstance();
            case StreamRequest.Writable _, StreamRequest.Close _, StreamRequest.Adopt _, StreamRequest.Describe _ ->
                    throw new IllegalStateException("not to be parked: " + request);
        };
    }

    private static StreamRequest readRequest(Object request, ClientStream stream) {
        return switch (request) {
            case WatchCreateRequest create -> new StreamRequest.Create(stream, create);
            case WatchCancelRequest cancel -> new StreamRequest.Cancel(stream, cancel);
            case WatchProgressRequest _ -> new StreamRequest.Progress(stream);
            default -> throw new IllegalStateException("parked request of " + request.getClass());
        };
    }

    private record Fields(Map<?, ?> map) {
        Object value(String name) {
            Object value = map.get(name);
            if (value == null) {
                throw new IllegalStateException("parked watch state lacks " + name);
            }
            return value;
        }

        long number(String name) {
            return (Long) value(name);
        }

        List<?> list(String name) {
            return (List<?>) value(name);
        }
    }

    /**
     * A stream that is handed over to the next engine.
     *
     * @param pending         responses that the client did not get yet
     * @param progressTargets of progress requests that are not answered
     * @param requests        that the older engine did not handle; more may be added until the stream is handed over
     */
    record ParkedStream(ClientStream stream, long nextId, List<ParkedWatcher> watchers, List<WatchReply> pending, List<Long> progressTargets,
                        List<StreamRequest> requests) {
    }

    /**
     * A watcher that is handed over to the next engine.
     *
     * @param cursor   the revision it needs next
     * @param historic it was not checked against the compact revision yet
     * @param stored   its remaining events of the revision at the cursor, of which it may have got a part
     */
    record ParkedWatcher(WatcherSpec spec, long cursor, boolean historic, Optional<StoredEvents> stored) {
    }
}
