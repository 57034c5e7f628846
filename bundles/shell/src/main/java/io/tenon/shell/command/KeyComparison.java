package io.tenon.shell.command;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.tenon.api.NodeTimeoutException;
import io.tenon.api.RefusedException;
import io.tenon.api.ReplyFuture;
import io.tenon.api.auth.NodeOwner;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.config.UrlAddress;
import io.tenon.api.kv.KeyPrefix;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.kv.RangeResult;
import io.tenon.api.memory.HeapBudget;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Finds the keys in which another member differs from this one. The peer protocol has only hashes, so it reads the other member's keys through the JSON gateway
 * of its client port, which members of Go etcd have too. Used once, by one thread; blocks.
 */
final class KeyComparison {
    static final int MAX_DIFFERENCES = 50;
    /** A page is read whole, and copied several times. Any key may have a value of 1.5 MiB. */
    private static final int PAGE_KEYS = Math.clamp(HeapBudget.TASK.bytes() >> 23, 4, 30);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
    private static final int OK = 200;
    private static final int MAX_ERROR_BYTES = 200;

    private final KeyValues keys;
    private final PeerCalls calls;
    private final ClusterMember other;
    private final List<Difference> differences = new ArrayList<>();

    /** @param how as a part of a sentence */
    record Difference(ByteString key, String how) {
    }

    /** @param incomplete why not all keys were compared */
    record Outcome(List<Difference> differences, Optional<String> incomplete) {
    }

    /** Keys from one on, and the revision of their member. */
    private record Page(List<KeyValue> kvs, boolean more, long revision) {
    }

    private interface Pages {
        /** @param revision 0 for the newest */
        Page read(ByteString from, int limit, long revision) throws IOException, InterruptedException;
    }

    KeyComparison(KeyValues keys, PeerCalls calls, ClusterMember other) {
        this.keys = keys;
        this.calls = calls;
        this.other = other;
    }

    /** @param time after which it ends with the differences so far */
    Outcome run(Duration time) throws InterruptedException {
        long startNanos = System.nanoTime();
        try {
            long revision = Math.min(readOther(KeyPrefix.UNBOUNDED, 1, 0).revision, readOwn(KeyPrefix.UNBOUNDED, 1, 0).revision);
            Cursor own = new Cursor(this::readOwn, revision);
            Cursor theirs = new Cursor(this::readOther, revision);
            while (own.peek().isPresent() || theirs.peek().isPresent()) {
                if (differences.size() == MAX_DIFFERENCES || System.nanoTime() - startNanos > time.toNanos()) {
                    return new Outcome(differences, Optional.of(differences.size() == MAX_DIFFERENCES ? "these are the first " + MAX_DIFFERENCES
                            : "not all keys were read in " + time.toSeconds() + " s; " + CompareCommand.ALL_KEYS + " reads all"));
                }
                compareNext(own, theirs);
            }
            return new Outcome(differences, Optional.empty());
        } catch (IOException | RefusedException | NodeTimeoutException failure) {
            return new Outcome(differences, Optional.of("the keys cannot be compared: " + failure.getMessage()));
        }
    }

    private void compareNext(Cursor own, Cursor theirs) throws IOException, InterruptedException {
        int order = own.peek().isEmpty() ? 1 : theirs.peek().isEmpty() ? -1
                : ByteString.unsignedLexicographicalComparator().compare(own.peek().orElseThrow().getKey(), theirs.peek().orElseThrow().getKey());
        if (order != 0) {
            add((order < 0 ? own : theirs).take(), order < 0 ? "only this member has it" : "only the other member has it");
            return;
        }
        KeyValue one = own.take();
        KeyValue another = theirs.take();
        if (one.getModRevision() != another.getModRevision()) {
            add(one, "written in revision " + one.getModRevision() + " here, and in " + another.getModRevision() + " there");
        } else if (!one.equals(another)) {
            add(one, one.getValue().equals(another.getValue()) ? "its lease, version or revision of creation differs" : "its value differs");
        }
    }

    private void add(KeyValue kv, String how) {
        differences.add(new Difference(ByteString.copyFrom(kv.getKey().toByteArray()), how));
    }

    /** All keys of one member at a revision, in their order. */
    private static final class Cursor {
        private final Pages pages;
        private final long revision;
        private final Deque<KeyValue> page = new ArrayDeque<>();
        private Optional<ByteString> from = Optional.of(KeyPrefix.UNBOUNDED);

        Cursor(Pages pages, long revision) {
            this.pages = pages;
            this.revision = revision;
        }

        Optional<KeyValue> peek() throws IOException, InterruptedException {
            if (page.isEmpty() && from.isPresent()) {
                Page next = pages.read(from.get(), PAGE_KEYS, revision);
                page.addAll(next.kvs);
                from = next.more && !page.isEmpty() ? Optional.of(page.getLast().getKey().concat(KeyPrefix.UNBOUNDED)) : Optional.empty();
            }
            return Optional.ofNullable(page.peek());
        }

        KeyValue take() {
            return page.remove();
        }
    }

    private Page readOwn(ByteString from, int limit, long revision) throws InterruptedException, InvalidProtocolBufferException {
        RangeRequest range = RangeRequest.newBuilder().setKey(from).setRangeEnd(KeyPrefix.UNBOUNDED).setLimit(limit).setRevision(revision).setSerializable(true)
                .build();
        RangeResult found = ReplyFuture.of(reply -> keys.range(range, NodeOwner.READER, reply));
        List<KeyValue> kvs = new ArrayList<>();
        for (ByteString encoded : found.kvs()) {
            kvs.add(KeyValue.parseFrom(encoded));
        }
        return new Page(kvs, found.more(), found.header().getRevision());
    }

    private Page readOther(ByteString from, int limit, long revision) throws IOException, InterruptedException {
        String range = "{\"key\":\"" + Base64.getEncoder().encodeToString(from.toByteArray()) + "\",\"range_end\":\"AA==\",\"limit\":" + limit
                + ",\"revision\":" + revision + ",\"serializable\":true}";
        IOException failure = new IOException("it has no client URL");
        for (String url : other.clientUrls()) {
            try {
                URI base = URI.create(UrlAddress.withBareIpv4(url));
                return parse(ReplyFuture.<PeerAnswer>of(reply -> calls.call(base, PeerRequest.post("/v3/kv/range", "application/json",
                        ByteString.copyFromUtf8(range)), CALL_TIMEOUT, reply)));
            } catch (IOException | RefusedException | JsonParseException | IllegalArgumentException unusable) {
                failure = new IOException(url + ": " + unusable.getMessage(), unusable);
            }
        }
        throw failure;
    }

    private Page parse(PeerAnswer answer) throws IOException {
        if (answer.status() != OK) {
            throw new IOException("status " + answer.status() + " "
                    + answer.body().substring(0, Math.min(answer.body().size(), MAX_ERROR_BYTES)).toStringUtf8().strip());
        }
        // A member that advertises localhost is not the one that answers there.
        if (!(JsonParser.parseString(answer.body().toStringUtf8()) instanceof JsonObject page && page.get("header") instanceof JsonObject header)
                || Long.parseUnsignedLong(text(header, "member_id", "0")) != other.id()) {
            throw new IOException("another server answers there");
        }
        List<KeyValue> kvs = new ArrayList<>();
        for (var element : page.get("kvs") instanceof JsonArray array ? array : new JsonArray()) {
            JsonObject kv = element instanceof JsonObject object ? object : new JsonObject();
            kvs.add(KeyValue.newBuilder().setKey(bytes(kv, "key")).setValue(bytes(kv, "value")).setCreateRevision(number(kv, "create_revision"))
                    .setModRevision(number(kv, "mod_revision")).setVersion(number(kv, "version")).setLease(number(kv, "lease")).build());
        }
        return new Page(kvs, text(page, "more", "").equals("true"), number(header, "revision"));
    }

    private static String text(JsonObject object, String name, String otherwise) {
        return object.has(name) && object.get(name).isJsonPrimitive() ? object.get(name).getAsString() : otherwise;
    }

    private static long number(JsonObject object, String name) {
        return Long.parseLong(text(object, name, "0"));
    }

    private static ByteString bytes(JsonObject object, String name) {
        return ByteString.copyFrom(Base64.getDecoder().decode(text(object, name, "")));
    }
}
