package io.tenon.kubernetes;

import com.google.protobuf.ByteString;
import io.tenon.api.history.RestoreItem;
import io.tenon.kubernetes.object.Fields;
import io.tenon.kubernetes.object.Network;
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
    private static final String WITHOUT_ADDRESS = "apply the output of history --yaml without clusterIP, clusterIPs and nodePort";
    /** Current versions of Kubernetes record IPs in IPAddress objects, and leave the last two bitmaps empty. */
    private static final List<String> BITMAPS = List.of("servicenodeports", "serviceips", "secondaryserviceips");
    private static final String SERVICE_CIDRS = "servicecidrs";

    private final PlanContext plan;
    private final KeyReader keys;
    /** The Service of this plan that gets each IP and port. Two deleted ones may have had the same, one after the other. */
    private final Map<String, ObjectKey> planned = new HashMap<>();
    /** Read before the Services, so that an address that is given out later changes one of them. */
    private final List<KeyValue> bitmaps = new ArrayList<>();
    /** Those of the ServiceCIDRs; empty until an IP is checked. */
    private Optional<List<Network>> networks = Optional.empty();
    /** The Service that has each IP and port now; empty until a Service is checked. */
    private Optional<Map<String, ObjectKey>> holders = Optional.empty();

    ServiceAddresses(PlanContext plan) {
        this.plan = plan;
        keys = plan.keys();
    }

    private Map<String, ObjectKey> holders() {
        if (holders.isEmpty()) {
            BITMAPS.forEach(name -> keys.get(ObjectKey.clusterWide("ranges", name).bytes()).ifPresent(bitmaps::add));
            Map<String, ObjectKey> found = new HashMap<>();
            keys.scan(ObjectKey.folder(ObjectKey.SERVICES), stored -> ObjectFacts.of(stored.getKey(), stored.getValue())
                    .ifPresent(service -> service.addresses().forEach(address -> found.put(address, service.key()))));
            holders = Optional.of(found);
        }
        return holders.get();
    }

    /** Makes a Service a conflict if one of its addresses is taken, or is no longer one of the cluster. */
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
                service.conflict((isPort ? "its node port " : "its cluster IP ") + address + " belongs to Service " + other.get().path()
                        + " now; delete that Service, or " + WITHOUT_ADDRESS);
                return;
            }
            Optional<String> obstacle = planned.containsKey(address) ? Optional.of("goes to Service " + planned.get(address).path())
                    : holders().containsKey(address) ? Optional.empty() : isPort ? outsideOf("servicenodeports", address) : outsideOfNetworks(address);
            if (obstacle.isPresent()) {
                service.conflict((isPort ? "its node port " : "its cluster IP ") + address + " " + obstacle.get());
                return;
            }
            // kube-apiserver may be creating its own Service again at any moment, and writes the IPAddress first.
            if (!isPort && recorded.isEmpty() && !holders().containsKey(address) && !service.key().equals(ObjectKey.API_SERVER_SERVICE)) {
                service.requireAbsent(record);
            }
        }
        service.facts().addresses().forEach(address -> planned.put(address, service.key()));
    }

    private Optional<String> outsideOf(String bitmap, String address) {
        return keys.get(ObjectKey.clusterWide("ranges", bitmap).bytes()).flatMap(stored -> RangeAllocation.rangeWithout(stored.getValue(), address))
                .map(range -> "is outside of the cluster's range " + range + "; " + WITHOUT_ADDRESS);
    }

    /** Kubernetes before 1.33 has no ServiceCIDRs, but a bitmap for each family of addresses. */
    private Optional<String> outsideOfNetworks(String address) {
        Optional<Network> ip = Network.of(address);
        if (ip.isEmpty()) {
            return Optional.empty();
        }
        if (networks.isEmpty()) {
            networks = Optional.of(readNetworks());
        }
        if (networks.get().isEmpty()) {
            return outsideOf("serviceips", address).filter(_ -> outsideOf("secondaryserviceips", address).isPresent()
                    || keys.get(ObjectKey.clusterWide("ranges", "secondaryserviceips").bytes()).isEmpty());
        }
        return networks.get().stream().anyMatch(ip.get()::overlaps) ? Optional.empty()
                : Optional.of("is in no ServiceCIDR of the cluster; restore or create that first");
    }

    /** A ServiceCIDR that is being deleted gives out no addresses. The list is empty if one cannot be read. */
    private List<Network> readNetworks() {
        List<Fields> all = new ArrayList<>();
        keys.scan(ObjectKey.folder(SERVICE_CIDRS), stored -> all.add(Fields.of(stored.getValue())));
        List<PlannedObject> restored = plan.objects().stream().filter(object -> object.key().is(SERVICE_CIDRS)).toList();
        restored.forEach(plan::decide);
        restored.stream().filter(PlannedObject::isWritten).forEach(object -> all.add(Fields.of(object.value().get())));
        return all.stream().anyMatch(one -> one.list("spec.cidrs").isEmpty()) ? List.of()
                : all.stream().filter(one -> one.text("metadata.deletionTimestamp").isEmpty()).flatMap(one -> one.list("spec.cidrs").stream())
                .flatMap(cidr -> Network.of(cidr.text()).stream()).toList();
    }

    /** The writes that mark the addresses of restored Services as used. kube-apiserver would do that only minutes later. */
    List<RestorePlan.Write> allocate(List<PlannedObject> written) {
        List<String> wanted = written.stream().flatMap(object -> object.facts().addresses().stream()).toList();
        List<RestorePlan.Write> writes = new ArrayList<>();
        for (KeyValue stored : bitmaps) {
            RangeAllocation.with(stored.getValue(), wanted).ifPresent(value -> writes.add(new RestorePlan.Write(reservation(stored), () -> value,
                    stored.getModRevision(), Optional.empty(), RestorePlan.Role.TRANSIENT).replannedBy(present -> replan(stored, present, wanted))));
        }
        return writes;
    }

    private static RestoreItem reservation(KeyValue bitmap) {
        return new RestoreItem(bitmap.getKey(), "RangeAllocation", RestoreItem.Outcome.OVERWRITE, "reserves the addresses of restored Services");
    }

    /** kube-apiserver has given out addresses since the plan was made. */
    private static RestorePlan.Replanned replan(KeyValue seen, KeyValue present, List<String> wanted) {
        Optional<ByteString> value = RangeAllocation.with(present.getValue(), wanted);
        List<String> taken = RangeAllocation.takenBetween(seen.getValue(), present.getValue(), wanted);
        if (!taken.isEmpty()) {
            return new RestorePlan.Replanned(new RestoreItem(seen.getKey(), "RangeAllocation", RestoreItem.Outcome.CONFLICT, "a new Service has got "
                    + String.join(", ", taken) + " during the restore, and shares it with a restored one; create the new Service again"), value);
        }
        return new RestorePlan.Replanned(value.isPresent() ? reservation(seen)
                : new RestoreItem(seen.getKey(), "RangeAllocation", RestoreItem.Outcome.UNCHANGED, "it has the addresses of restored Services"), value);
    }
}
