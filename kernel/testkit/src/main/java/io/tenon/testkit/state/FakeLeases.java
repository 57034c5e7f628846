package io.tenon.testkit.state;

import com.google.protobuf.ByteString;
import io.tenon.spi.state.LeasePort;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;

/** Leases that the test creates. */
public final class FakeLeases implements LeasePort {
    private final Set<Long> granted = new HashSet<>();
    private final Map<ByteString, Long> attached = new HashMap<>();
    private int listings;

    public void grant(long leaseId) {
        granted.add(leaseId);
    }

    @Override
    public void forEach(LongConsumer visitor) {
        granted.forEach(visitor::accept);
    }

    @Override
    public Optional<ByteString> prefixOf(long leaseId) {
        return attached.entrySet().stream().filter(entry -> entry.getValue() == leaseId).map(Map.Entry::getKey).reduce((one, other) -> {
            int differs = Arrays.mismatch(one.toByteArray(), other.toByteArray());
            return differs < 0 ? one : one.substring(0, differs);
        });
    }

    /** How often the keys of a lease were listed. */
    public int listings() {
        return listings;
    }

    @Override
    public Set<ByteString> keysOf(long leaseId) {
        listings++;
        Set<ByteString> keys = new TreeSet<>(ByteString.unsignedLexicographicalComparator());
        attached.forEach((key, lease) -> {
            if (lease == leaseId) {
                keys.add(key);
            }
        });
        return keys;
    }

    @Override
    public boolean exists(long leaseId) {
        return granted.contains(leaseId);
    }

    @Override
    public long leaseOf(ByteString key) {
        return attached.getOrDefault(key, 0L);
    }

    @Override
    public void attach(long leaseId, ByteString key) {
        if (leaseId == 0) {
            attached.remove(key);
            return;
        }
        if (!exists(leaseId)) {
            throw new IllegalStateException("key attached to lease " + leaseId + " that does not exist");
        }
        attached.put(key, leaseId);
    }

    @Override
    public void detach(ByteString key) {
        attached.remove(key);
    }
}
