package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.StatusCode;
import io.tenon.spi.history.RestorePlan.Candidate;
import io.tenon.spi.history.RestorePlan.Purpose;
import io.tenon.spi.history.RestorePlan.Version;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Collects the objects of a restore for their interpreter, with their earlier versions if a deletion is undone. Used once, by one thread. */
final class Candidates {
    /** Of the heap for each object, beside its key, here and in the plan. */
    private static final int OBJECT_BYTES = 1 << 10;
    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 4;

    private final EarlierVersions earlier;
    private final ValueSpool spool;
    private final Purpose purpose;
    private final Map<ByteString, Collected> byKey = new LinkedHashMap<>();
    private long heapBytes;

    private record Collected(String kind, long createRevision, List<Version> versions) {
    }

    Candidates(EarlierVersions earlier, ValueSpool spool, Purpose purpose) {
        this.earlier = earlier;
        this.spool = spool;
        this.purpose = purpose;
    }

    /** @throws io.tenon.api.RefusedException there are too many objects for the heap */
    void add(KeyValue last, String kind) {
        heapBytes += OBJECT_BYTES + 3L * last.getKey().size();
        if (heapBytes > MAX_BYTES) {
            throw Refusal.of(StatusCode.RESOURCE_EXHAUSTED, "more than " + byKey.size() + " objects are too many for the heap; restore them in parts with "
                    + "--only, or start this member with a larger TENON_HEAP").asException();
        }
        byKey.put(ByteString.copyFrom(last.getKey().toByteArray()), new Collected(kind, last.getCreateRevision(), new ArrayList<>(1)));
        addVersion(last, Long.MAX_VALUE);
        if (purpose == Purpose.UNDO_DELETION) {
            earlier.inKeyspace(last, this::addVersion);
        }
    }

    private void addVersion(KeyValue version, long replacedRevision) {
        Collected object = byKey.get(version.getKey());
        if (object != null && object.createRevision == version.getCreateRevision()
                && object.versions.stream().noneMatch(known -> known.revision() == version.getModRevision())) {
            object.versions.add(new Version(version.getModRevision(), replacedRevision, spool.add(version.getValue())));
        }
    }

    /** After the last {@link #add}. */
    List<Candidate> toList() throws IOException {
        if (purpose == Purpose.UNDO_DELETION && !byKey.isEmpty()) {
            earlier.inBin(this::addVersion);
        }
        return byKey.entrySet().stream().map(one -> new Candidate(one.getKey(), one.getValue().kind,
                one.getValue().versions.stream().sorted(Comparator.comparingLong(Version::revision).reversed()).toList())).toList();
    }
}
