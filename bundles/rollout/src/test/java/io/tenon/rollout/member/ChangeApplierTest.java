package io.tenon.rollout.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.Flags;
import io.tenon.api.deploy.BundleChoices;
import io.tenon.api.deploy.DeployOutcome;
import io.tenon.api.deploy.RolledOutChoice;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ClusterChoices;
import io.tenon.rollout.record.ClusterRecord;
import io.tenon.rollout.rules.MemberTask;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The adoption of settings by a kernel that refuses one value. */
class ChangeApplierTest {
    /** The values of each change that the kernel has made. */
    private final List<List<String>> adopted = new ArrayList<>();

    private DeployOutcome adopt(List<?> change) {
        List<String> values = change.stream().flatMap(choice -> ((RolledOutChoice) choice).value().stream()).toList();
        if (values.contains("invalid")) {
            return new DeployOutcome.Refused("it is invalid");
        }
        adopted.add(values);
        return new DeployOutcome.Done("done", Duration.ZERO);
    }

    private MemberTask.Kept keep(Map<String, String> settings) throws InterruptedException {
        var kernel = (BundleChoices) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {BundleChoices.class},
                (_, _, arguments) -> adopt((List<?>) arguments[0]));
        var member = new MemberParts(new MemberValues(Flags.parse(Map.of()), kernel, null, null), new MemberPolicy(Set.of(), false), null, null);
        SortedMap<ChoiceSubject, Optional<String>> change = new TreeMap<>();
        settings.forEach((flag, value) -> change.put(ChoiceSubject.setting(flag), Optional.of(value)));
        var accepted = new ClusterChoices(change.keySet().stream().map(flag -> new ClusterChoices.Entry(flag, "", settings.get(flag.name()))).toList());
        return new ChangeApplier(member).keep(change, new ClusterRecord(new ClusterRecord.Version(1, 1), accepted, Optional.empty(), List.of()), Map.of());
    }

    @Test
    void retentionKeepsItsModeBesideAnInvalidValue() throws InterruptedException {
        MemberTask.Kept kept = keep(Map.of("auto-compaction-mode", "periodic", "auto-compaction-retention", "24", "max-txn-ops", "invalid"));
        assertEquals(Set.of(ChoiceSubject.setting("max-txn-ops")), kept.failed().keySet());
        assertEquals(Set.of(List.of("periodic", "24")), Set.copyOf(adopted));
    }

    @Test
    void switchOfTheFormerReleaseMayBeANumber() throws InterruptedException {
        List<BundleFlags> declared = List.copyOf(DeclaredFlags.bundles());
        DeclaredFlags.replace(List.of(BundleFlags.parse("raft-prevote", "switch = pre-vote")));
        try {
            keep(Map.of("pre-vote", "1"));
            assertEquals(List.of(List.of("RUNNING")), adopted);
        } finally {
            DeclaredFlags.replace(declared);
        }
    }
}
