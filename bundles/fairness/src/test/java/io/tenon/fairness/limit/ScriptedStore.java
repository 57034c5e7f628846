package io.tenon.fairness.limit;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.kv.RangePages;
import io.tenon.api.kv.RangeResult;
import io.tenon.api.watch.WatchReply;
import io.tenon.api.watch.WatchSink;
import io.tenon.api.watch.WatchStream;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import io.tenon.wire.etcdserverpb.WatchCancelRequest;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.mvccpb.Event;
import io.tenon.wire.mvccpb.KeyValue;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A keyspace whose watchers get events only when the test delivers them. */
final class ScriptedStore {
    final List<Watcher> watchers = new ArrayList<>();
    /** The keys of committed puts that only a linearizable read waits for. */
    final List<String> unapplied = new ArrayList<>();
    boolean refusesReads;
    boolean lacksQuorum;
    int lookUps;
    int openPages;
    private final Map<String, KeyValue> keys = new TreeMap<>();
    private final List<Event> history = new ArrayList<>();
    private long revision = 1;

    @SuppressWarnings("unchecked") // The type of a reply follows from its method.
    UsageCounter.Store slots() {
        KeyValues reads = (KeyValues) Proxy.newProxyInstance(KeyValues.class.getClassLoader(), new Class<?>[] {KeyValues.class}, (_, method, arguments) -> {
            String key = ((RangeRequest) arguments[0]).getKey().toStringUtf8();
            Reply<Object> reply = (Reply<Object>) arguments[2];
            boolean linearizable = !((RangeRequest) arguments[0]).getSerializable();
            while (linearizable && !lacksQuorum && !unapplied.isEmpty()) {
                put(unapplied.removeFirst(), 0);
            }
            if (refusesReads || (linearizable && lacksQuorum)) {
                reply.refuse(Refusals.SERVER_STOPPED);
            } else if (linearizable) {
                reply.accept(new RangeResult(header(), List.of(), false, 0));
            } else {
                reply.accept(method.getName().equals("range") ? lookUp(key) : new Pages(key));
            }
            return null;
        });
        return new UsageCounter.Store(reads, (_, sink) -> new Watcher(sink));
    }

    private RangeResult lookUp(String key) {
        lookUps++;
        return new RangeResult(header(), Optional.ofNullable(keys.get(key)).map(KeyValue::toByteString).stream().toList(), false, 0);
    }

    private ResponseHeader header() {
        return ResponseHeader.newBuilder().setRevision(revision).build();
    }

    long put(String key, int valueBytes) {
        Optional<KeyValue> previous = Optional.ofNullable(keys.get(key));
        KeyValue stored = KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(ByteString.copyFrom(new byte[valueBytes]))
                .setModRevision(++revision).setVersion(previous.map(KeyValue::getVersion).orElse(0L) + 1).build();
        keys.put(key, stored);
        Event.Builder event = Event.newBuilder().setKv(stored);
        previous.ifPresent(event::setPrevKv);
        history.add(event.build());
        return revision;
    }

    void delete(String key) {
        KeyValue previous = keys.remove(key);
        history.add(Event.newBuilder().setType(Event.EventType.DELETE).setKv(KeyValue.newBuilder().setKey(previous.getKey()).setModRevision(++revision))
                .setPrevKv(previous).build());
    }

    /** As a compaction at the newest revision does. */
    void forgetPreviousValues() {
        history.replaceAll(event -> event.toBuilder().clearPrevKv().build());
    }

    void deliver() {
        watchers.forEach(Watcher::deliver);
    }

    /** One key in each page. */
    private final class Pages implements RangePages {
        private final Iterator<ByteString> rest;
        private final ResponseHeader header = header();

        Pages(String prefix) {
            openPages++;
            rest = keys.values().stream().filter(stored -> stored.getKey().toStringUtf8().startsWith(prefix)).map(KeyValue::toByteString).toList().iterator();
        }

        @Override
        public void next(Reply<Page> reply) {
            reply.accept(rest.hasNext() ? new Page.Part(List.of(rest.next())) : new Page.End(List.of(), header, false, 0));
        }

        @Override
        public void close() {
            openPages--;
        }
    }

    final class Watcher implements WatchStream {
        private final WatchSink sink;
        private ByteString prefix = ByteString.EMPTY;
        private long nextRevision;
        private boolean wantsProgress;

        Watcher(WatchSink sink) {
            this.sink = sink;
        }

        private void deliver() {
            List<ByteString> events = history.stream().filter(event -> event.getKv().getModRevision() >= nextRevision)
                    .filter(event -> event.getKv().getKey().startsWith(prefix)).map(Event::toByteString).toList();
            nextRevision = revision + 1;
            if (!events.isEmpty()) {
                sink.send(new WatchReply(header(), 0, WatchReply.Kind.EVENTS, 0, "", events, false));
            }
            if (wantsProgress) {
                wantsProgress = false;
                sink.send(new WatchReply(header(), -1, WatchReply.Kind.PROGRESS, 0, "", List.of(), false));
            }
        }

        /** Sends the next event as if its revision had more. */
        void deliverFragment() {
            long sent = nextRevision++;
            List<ByteString> events = history.stream().filter(event -> event.getKv().getModRevision() == sent).map(Event::toByteString).toList();
            sink.send(new WatchReply(header(), 0, WatchReply.Kind.EVENTS, 0, "", events, false, true));
        }

        void compact() {
            sink.send(new WatchReply(header(), 0, WatchReply.Kind.CANCELED, revision, "", List.of(), false));
        }

        @Override
        public void create(WatchCreateRequest request) {
            prefix = request.getKey();
            nextRevision = request.getStartRevision();
            watchers.add(this);
        }

        @Override
        public void cancel(WatchCancelRequest request) {
            throw new AssertionError("the stream is closed instead");
        }

        @Override
        public void requestProgress() {
            wantsProgress = true;
        }

        @Override
        public void writable() {
            throw new AssertionError("the sink takes everything");
        }

        @Override
        public void close() {
            watchers.remove(this);
        }
    }
}
