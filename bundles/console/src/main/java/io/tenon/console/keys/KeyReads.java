package io.tenon.console.keys;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.auth.Demand;
import io.tenon.api.history.ChangeAuthors;
import io.tenon.api.history.DecodedValue;
import io.tenon.api.history.KeyRecovery;
import io.tenon.api.history.KeyRecovery.VersionOption;
import io.tenon.api.history.KeyVersion;
import io.tenon.api.kv.KeyValues;
import io.tenon.console.http.ApiException;
import io.tenon.console.http.Caller;
import io.tenon.console.http.Exchange;
import io.tenon.wire.mvccpb.KeyValue;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.eclipse.jetty.http.HttpStatus;

/** One key: its value and its earlier versions. Thread-safe. */
public final class KeyReads {
    /** A larger value is loaded on request. */
    private static final int MOST_INLINE_BYTES = 64 << 10;
    private static final int MOST_VERSIONS = 50;
    /** The text, the JSON with it, and the bytes of that. */
    private static final int COPIES_OF_A_TEXT = 3;

    private final StoredKeys keys;
    private final KeyRecovery recovery;
    /** All values of a key's versions are in memory while they are listed, so one list is made at a time. A search of the bin does not hold up other users. */
    private final Object keyspaceTurn = new Object();
    private final Object binTurn = new Object();

    /** @param base64 the value, unless it is large */
    record Key(ByteString key, int sizeBytes, long createRevision, long modRevision, long version, Optional<String> lease, Optional<String> base64) {
    }

    /**
     * @param sizeBytes empty for a deletion
     * @param change    empty unless the value is an object of Kubernetes
     * @param author    by the audit logs; only for root
     */
    record Version(long revision, Optional<Instant> time, Optional<Integer> sizeBytes, Optional<String> lease, Optional<KeyVersion.ObjectChange> change,
                   Optional<ChangeAuthors.Author> author) {
    }

    record Decoded(Optional<DecodedValue> object) {
    }

    public KeyReads(KeyValues keys, KeyRecovery recovery) {
        this.keys = new StoredKeys(keys);
        this.recovery = recovery;
    }

    /** A key as it is now. */
    public Object key(Exchange exchange) throws Exception {
        ByteString key = exchange.key("key");
        KeyValue kv = exchange.caller().read(StoredKeys.toReadKey(key), () -> keys.get(key, 0)).orElseThrow(KeyReads::missing);
        Optional<String> inline = Optional.of(kv.getValue()).filter(value -> value.size() <= MOST_INLINE_BYTES)
                .map(value -> Base64.getEncoder().encodeToString(value.toByteArray()));
        return new Key(key, kv.getValue().size(), kv.getCreateRevision(), kv.getModRevision(), kv.getVersion(), StoredKeys.lease(kv.getLease()), inline);
    }

    /** Sends the bytes of one version. */
    public void value(Exchange exchange) throws Exception {
        ByteString value = requestedValue(exchange);
        exchange.hold(value.size());
        exchange.sendBytes(value);
    }

    /** One version as text, if a bundle knows its form. */
    public Object decoded(Exchange exchange) throws Exception {
        Optional<DecodedValue> decoded = recovery.decode(requestedValue(exchange));
        decoded.ifPresent(texts -> exchange.hold(COPIES_OF_A_TEXT * (texts.forms().stream().mapToLong(form -> form.text().length()).sum()
                + texts.manifest().map(String::length).orElse(0))));
        return new Decoded(decoded);
    }

    private ByteString requestedValue(Exchange exchange) throws Exception {
        ByteString key = exchange.key("key");
        long revision = exchange.number("revision", 0);
        return exchange.caller().read(StoredKeys.toReadKey(key), () -> value(exchange.caller(), key, revision)).orElseThrow(KeyReads::missing);
    }

    private Optional<ByteString> value(Caller caller, ByteString key, long revision) throws Exception {
        try {
            return keys.get(key, revision).map(KeyValue::getValue);
        } catch (RefusedException refused) {
            if (!refused.refusal().equals(Refusals.COMPACTED)) {
                throw refused;
            }
            // A compaction leaves the version that was current then, and the recycle bin has the last one of a deleted key.
            Optional<ByteString> current = keys.get(key, 0).filter(now -> now.getModRevision() == revision).map(KeyValue::getValue);
            return current.isPresent() ? current
                    : stored(caller, key).stream().filter(version -> version.revision() == revision).findFirst().orElseThrow(() -> refused).value();
        }
    }

    /** The newest versions that this member still has. */
    public Object versions(Exchange exchange) throws Exception {
        ByteString key = exchange.key("key");
        // The values are not kept while the other members are asked.
        List<Version> versions = exchange.caller().read(StoredKeys.toReadKey(key), () -> stored(exchange.caller(), key)).stream().map(one -> new Version(
                one.revision(), one.time(), one.value().map(ByteString::size), StoredKeys.lease(one.lease()), one.objectChange(), Optional.empty())).toList();
        Optional<ChangeAuthors.Found> found = exchange.caller().isRoot() ? recovery.authors(versions.stream().map(Version::revision).toList())
                : Optional.empty();
        return versions.stream().map(one -> new Version(one.revision, one.time, one.sizeBytes, one.lease, one.change,
                found.map(known -> known.authors().get(one.revision)))).toList();
    }

    /** No client can read a compacted value, and the prefix may have belonged to another user then. So only root gets versions from the recycle bin. */
    private List<KeyVersion> stored(Caller caller, ByteString key) throws Exception {
        if (caller.isRoot()) {
            return caller.read(new Demand.Admin(), () -> {
                synchronized (binTurn) {
                    return recovery.versions(key, MOST_VERSIONS, Set.of(VersionOption.RECYCLE_BIN, VersionOption.OBJECT_CHANGE));
                }
            });
        }
        synchronized (keyspaceTurn) {
            return recovery.versions(key, MOST_VERSIONS, Set.of(VersionOption.OBJECT_CHANGE));
        }
    }

    private static ApiException missing() {
        return new ApiException(HttpStatus.NOT_FOUND_404, "there is no such key");
    }
}
