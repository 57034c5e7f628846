package io.tenon.kubernetes;

import com.google.protobuf.ByteString;
import io.tenon.api.history.RestoreItem;
import io.tenon.kubernetes.object.ObjectFacts;
import io.tenon.kubernetes.object.ObjectKey;
import io.tenon.kubernetes.object.RangeAllocation;
import io.tenon.spi.history.KeyInterpreter.KeyReader;
import io.tenon.spi.history.RestorePlan;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Keeps a restored Service from sharing a cluster IP or a node port with another one, now and later. Used once, by one thread. */
final class ServiceAddresses {
    /** Current versions of Kubernetes record IPs in IPAddress objects, and leave the last two bitmaps empty. */
    private static final List<String> BITMAPS = List.of("servicenodeports", "serviceips", "secondaryserviceips");

    private final KeyReader keys;
    /** The Service that has each IP and port now; empty until a Service is checked. */
    private Optional<Map<String, ObjectKey>> holders = Optional.empty();

    ServiceAddresses(KeyReader keys) {
        this.keys = keys;
    }

    private Map<String, ObjectKey> holders() {
        if (holders.isEmpty()) {
            Map<String, ObjectKey> found = new HashMap<>();
            keys.scan(ObjectKey.folder(ObjectKey.SERVICES), stored -> ObjectFacts.of(stored.getKey(), stored.getValue())
                    .ifPresent(service -> service.addresses().forEach(address -> found.put(address, service.key()))));
            holders = Optional.of(found);
        }
        return holders.get();
    }

    /** Makes a Service a conflict if one of its addresses is taken. */
    void check(PlannedObject service) {
        for (String address : service.facts().addresses()) {
            boolean isPort = address.chars().allMatch(Character::isDigit);
            ObjectKey record = ObjectKey.clusterWide(ObjectKey.IP_ADDRESSES, address);
            Optional<KeyValue> recorded = isPort ? Optional.empty() : keys.get(record.bytes());
            Optional<ObjectKey> other = Optional.ofNullable(holders().get(address))
                    .or(() -> recorded.flatMap(stored -> ObjectFacts.of(stored.getKey(), stored.getValue())).flatMap(ObjectFacts::link)
                    .map(ObjectFacts.Link::key))
                    .filter(holder -> !holder.equals(service.key()));
            if (other.isPresent()) {
                service.conflict((isPort ? "its node port " : "its cluster IP ") + address + " belongs to Service " + other.get().path() + " now");
                return;
            }
            if (!isPort && recorded.isEmpty() && !holders().containsKey(address)) {
                service.requireAbsent(record);
            }
        }
    }

    /** The writes that mark the addresses of restored Services as used. kube-apiserver would do that only minutes later. */
    List<RestorePlan.Write> allocate(List<PlannedObject> written) {
        List<String> wanted = written.stream().flatMap(object -> object.facts().addresses().stream()).toList();
        List<RestorePlan.Write> writes = new ArrayList<>();
        for (String bitmap : BITMAPS) {
            ByteString key = ObjectKey.clusterWide("ranges", bitmap).bytes();
            RestoreItem item = new RestoreItem(key, "RangeAllocation", RestoreItem.Outcome.OVERWRITE, "reserves the addresses of restored Services");
            keys.get(key).ifPresent(stored -> RangeAllocation.with(stored.getValue(), wanted).ifPresent(value ->
                    writes.add(new RestorePlan.Write(item, () -> value, stored.getModRevision(), Optional.empty(), RestorePlan.Role.TRANSIENT))));
        }
        return writes;
    }
}
