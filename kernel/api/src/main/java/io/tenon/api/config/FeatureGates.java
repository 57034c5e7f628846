package io.tenon.api.config;

import io.tenon.api.config.FeatureGate.Stage;
import io.tenon.api.config.FlagKind.Malformed;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** {@code --feature-gates}: since etcd 3.6 they replace the experimental booleans, whose flags still work. A node accepts the gates of all versions. */
final class FeatureGates {

    static final String LEASE_CHECKPOINT = "LeaseCheckpoint";
    static final String LEASE_CHECKPOINT_PERSIST = "LeaseCheckpointPersist";
    static final String INITIAL_CORRUPT_CHECK = "InitialCorruptCheck";
    static final String COMPACT_HASH_CHECK = "CompactHashCheck";
    static final String STOP_ON_DEFRAG = "StopGRPCServiceOnDefrag";
    private static final String SHARED_BUFFER = "TxnModeWriteWithSharedBuffer";

    static final List<String> TURNABLE =
            List.of(INITIAL_CORRUPT_CHECK, COMPACT_HASH_CHECK, LEASE_CHECKPOINT, LEASE_CHECKPOINT_PERSIST, STOP_ON_DEFRAG);
    /** Flags that are equivalent to a gate. */
    private static final Map<String, String> TWINS = Map.of("experimental-initial-corrupt-check", INITIAL_CORRUPT_CHECK,
            "experimental-compact-hash-check-enabled", COMPACT_HASH_CHECK, "experimental-enable-lease-checkpoint", LEASE_CHECKPOINT,
            "experimental-enable-lease-checkpoint-persist", LEASE_CHECKPOINT_PERSIST, "experimental-stop-grpc-service-on-defrag", STOP_ON_DEFRAG,
            "experimental-txn-mode-write-with-shared-buffer", SHARED_BUFFER);
    /** Gates that cannot be changed: their value, and the reason. */
    private static final Map<String, Fixed> FIXED = Map.of(
            "SetMemberLocalAddr", new Fixed(false, "the system chooses the address that a member connects from; a route with a source address changes that"),
            "FastLeaseKeepAlive", new Fixed(true, "the leader always answers for a lease that it knows without waiting"),
            "PriorityRequest", new Fixed(false, "no request goes before others"),
            "AllAlpha", new Fixed(false, "name each gate"),
            "AllBeta", new Fixed(false, "name each gate"));

    static final Map<String, Stage> STAGES = Map.ofEntries(Map.entry("AllAlpha", Stage.ALPHA), Map.entry("AllBeta", Stage.BETA),
            Map.entry(COMPACT_HASH_CHECK, Stage.ALPHA), Map.entry("FastLeaseKeepAlive", Stage.BETA), Map.entry(INITIAL_CORRUPT_CHECK, Stage.ALPHA),
            Map.entry(LEASE_CHECKPOINT, Stage.ALPHA), Map.entry(LEASE_CHECKPOINT_PERSIST, Stage.ALPHA), Map.entry("PriorityRequest", Stage.ALPHA),
            Map.entry("SetMemberLocalAddr", Stage.ALPHA), Map.entry(STOP_ON_DEFRAG, Stage.ALPHA), Map.entry(SHARED_BUFFER, Stage.BETA));
    static final Set<String> SINCE_37 = Set.of("FastLeaseKeepAlive", "PriorityRequest");

    /** Fixed gates that only affect latency, so that another value gets a warning and does not end the start. */
    private static final Set<String> TUNING = Set.of("FastLeaseKeepAlive", "PriorityRequest");

    private record Fixed(boolean value, String reason) {
    }

    private FeatureGates() {
    }

    /** Reads {@link NodeConfig#flags()}. */
    static Map<String, Boolean> of(Map<String, String> flags) {
        return parse(flags.getOrDefault("feature-gates", ""));
    }

    /** The gates that are named, with their values. */
    static Map<String, Boolean> parse(String text) {
        var gates = new HashMap<String, Boolean>();
        Arrays.stream(text.split(",")).map(String::strip).filter(each -> !each.isEmpty()).forEach(each -> turn(gates, each));
        return gates;
    }

    /** Whether a gate is on, by its name or by the flag that is equivalent to it. */
    static boolean isOn(String gate, Map<String, String> flags) {
        Fixed fixed = FIXED.get(gate);
        return fixed != null ? fixed.value : of(flags).getOrDefault(gate, false)
                || TWINS.entrySet().stream().anyMatch(twin -> twin.getValue().equals(gate) && FlagKind.isOn(flags, twin.getKey()));
    }

    /** Warnings about the gates whose given value is ignored, in the order of their names. */
    static List<String> warnings(Map<String, String> flags) {
        Map<String, Boolean> gates = of(flags);
        return TUNING.stream().sorted().filter(name -> gates.containsKey(name) && gates.get(name) != FIXED.get(name).value)
                .map(name -> "feature gate " + name + " has no effect in Tenon: " + FIXED.get(name).reason).toList();
    }

    /** The gate that is equivalent to a flag; empty text if there is none. */
    static String twinOf(String flag) {
        return TWINS.getOrDefault(flag, "");
    }

    private static void turn(Map<String, Boolean> gates, String text) {
        int equals = text.indexOf('=');
        if (equals < 0) {
            throw BadFlagException.refused("missing bool value for " + text);
        }
        String name = text.substring(0, equals).strip();
        Fixed fixed = FIXED.get(name);
        if (fixed == null && !TURNABLE.contains(name) && !name.equals(SHARED_BUFFER)) {
            throw BadFlagException.refused("unrecognized feature gate: " + name);
        }
        boolean on = value(name, text.substring(equals + 1).strip());
        if (fixed != null && on != fixed.value && !TUNING.contains(name)) {
            throw BadFlagException.refused("--feature-gates=" + text + " is not available in this version of Tenon: " + fixed.reason);
        }
        gates.put(name, on);
    }

    private static boolean value(String name, String value) {
        try {
            return FlagKind.bool(value);
        } catch (Malformed e) {
            throw BadFlagException.refused("invalid value of " + name + "=" + value + ", err: strconv.ParseBool: parsing \"" + value
                    + "\": invalid syntax");
        }
    }
}
