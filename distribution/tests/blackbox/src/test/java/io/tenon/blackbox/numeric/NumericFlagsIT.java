package io.tenon.blackbox.numeric;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.EtcdPrograms;
import io.tenon.blackbox.numeric.FlagCase.Extreme;
import io.tenon.blackbox.numeric.Trial.Outcome;
import io.tenon.harness.ServerKind;
import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Gives each numeric flag 0, 1, -1 and its largest value. Tenon refuses the start with a message that names the flag, or it has the {@link #EFFECTS} and no
 * others. etcd 3.5 has the same effects if it has the flag, except for the {@link #EFFECTS_ON_ETCD}. {@code -Dtenon.numeric.cases=REGEX} selects cases.
 *
 * <p>A new flag needs no edit here, unless it tunes a feature that is off by default: {@link Trial#features} turns those on.
 */
class NumericFlagsIT {
    /** A server behaves as with its defaults in all other cases that it accepts. */
    private static final Map<String, Set<Effect>> EFFECTS = Map.of(
            "--max-request-bytes=0", Set.of(Effect.REFUSED_WRITES),
            "--max-request-bytes=1", Set.of(Effect.REFUSED_WRITES),
            "--quota-backend-bytes=1", Set.of(Effect.REFUSED_WRITES),
            "--max-txn-ops=0", Set.of(Effect.REFUSED_TRANSACTIONS),
            "--snapshot-count=1", Set.of(Effect.FREQUENT_SNAPSHOTS),
            "--experimental-watch-progress-notify-interval=1ns", Set.of(Effect.FREQUENT_PROGRESS));
    /** The intended differences, which docs/differences.md lists. */
    private static final Map<String, Set<Effect>> EFFECTS_ON_ETCD = Map.of(
            "--max-txn-ops=18446744073709551615", Set.of(Effect.REFUSED_TRANSACTIONS),
            "--max-request-bytes=18446744073709551615", Set.of(Effect.REFUSED_WRITES),
            "--experimental-watch-progress-notify-interval=9223372036854775807ns", Set.of(Effect.FAULT),
            "--auto-compaction-retention=-1ns", Set.of(Effect.FAULT),
            "--auto-compaction-retention=1ns", Set.of(Effect.FAULT),
            "--experimental-compaction-sleep-interval=-1ns", Set.of(Effect.FAULT),
            "--max-snapshots=18446744073709551615", Set.of(Effect.FAULT));
    /** etcd is not started with these cases: it raises a false alarm CORRUPT in some runs, or never ends a compaction. */
    private static final Set<String> NOT_FOR_ETCD = Set.of("--experimental-corrupt-check-time=1ns", "--experimental-corrupt-check-time=-1ns",
            "--experimental-compaction-batch-limit=-1");
    /** Together with the shortest interval of pings, the shortest timeout rightly closes connections. So it changes groups with the largest timeout. */
    private static final Map<String, Extreme> OTHER_GROUPS = Map.of(
            "--grpc-keepalive-timeout=1ns", Extreme.LARGEST,
            "--grpc-keepalive-timeout=9223372036854775807ns", Extreme.ONE);
    /** These effects hide those of other flags. */
    private static final Set<Effect> HIDING = Set.of(Effect.REFUSED_START, Effect.REFUSED_WRITES, Effect.FAULT);

    @TempDir
    private Path folder;
    private final List<String> faults = new ArrayList<>();

    @Test
    void listedCasesAreGenerated() {
        Set<String> generated = FlagCase.all().stream().map(FlagCase::toString).collect(Collectors.toSet());
        assertTrue(generated.containsAll(EFFECTS.keySet()) && generated.containsAll(EFFECTS_ON_ETCD.keySet()), generated::toString);
        assertTrue(generated.containsAll(NOT_FOR_ETCD) && generated.containsAll(OTHER_GROUPS.keySet()), generated::toString);
        assertTrue(generated.containsAll(Set.of("--auto-compaction-retention=0", "--tenon-backup-keep=-1ns")), generated::toString);
        assertTrue(generated.containsAll(Set.of("--tenon-recycle-bin-age=0", "--tenon-delete-limit=1")), generated::toString);
    }

    @Test
    void refusalsOfTenonNameTheirFlag() {
        for (FlagCase one : casesOfTenon()) {
            one.refusal(tenon().features()).filter(message -> !message.contains(one.shortName())).ifPresent(message -> faults.add(one + ": " + message));
        }
        assertNoFaults();
    }

    @Test
    void acceptedValuesHaveTheirEffectsOnTenon() throws Exception {
        checkInGroups(tenon(), casesOfTenon().stream().filter(one -> one.refusal(tenon().features()).isEmpty()).toList());
    }

    /** A crash of etcd may be noticed only after a timeout, so only the long form tries these cases. */
    @Test
    void valuesHaveTheSameEffectsOnEtcd() throws Exception {
        checkInGroups(etcd(), casesOfEtcd().stream().filter(one -> !expected(etcd(), one).contains(Effect.FAULT)).toList());
    }

    @Test
    @Tag("long")
    void eachCaseAloneHasItsEffectsOnTenon() throws Exception {
        for (FlagCase one : casesOfTenon()) {
            check(tenon(), List.of(one));
        }
        assertNoFaults();
    }

    @Test
    @Tag("long")
    void eachCaseAloneHasItsEffectsOnEtcd() throws Exception {
        for (FlagCase one : casesOfEtcd()) {
            check(etcd(), List.of(one));
        }
        assertNoFaults();
    }

    private Trial tenon() {
        return new Trial(ServerKind.TENON, folder);
    }

    private Trial etcd() {
        return new Trial(ServerKind.ETCD, folder);
    }

    private static List<FlagCase> casesOfTenon() {
        Pattern selected = Pattern.compile(System.getProperty("tenon.numeric.cases", ""));
        return FlagCase.all().stream().filter(one -> selected.matcher(one.toString()).find()).toList();
    }

    private static List<FlagCase> casesOfEtcd() {
        String etcd = EtcdPrograms.program("etcd").toString();
        Map<String, Boolean> known = new HashMap<>();
        return casesOfTenon().stream().filter(one -> !NOT_FOR_ETCD.contains(one.toString())).filter(one -> known.computeIfAbsent(one.flag().name(),
                name -> !CommandResult.of(etcd, "--" + name + "=0", "--version").output().contains("not defined"))).toList();
    }

    private Set<Effect> expected(Trial trial, FlagCase one) {
        if (trial.kind() == ServerKind.ETCD && EFFECTS_ON_ETCD.containsKey(one.toString())) {
            return EFFECTS_ON_ETCD.get(one.toString());
        }
        return one.refusal(tenon().features()).isPresent() ? Set.of(Effect.REFUSED_START) : EFFECTS.getOrDefault(one.toString(), Set.of());
    }

    /** All flags share one start for each of the four values, except for the cases that would disturb the others. */
    private void checkInGroups(Trial trial, List<FlagCase> cases) throws IOException, InterruptedException {
        Map<Extreme, List<FlagCase>> groups = new EnumMap<>(Extreme.class);
        for (FlagCase one : cases) {
            if (expected(trial, one).stream().anyMatch(HIDING::contains)) {
                check(trial, List.of(one));
            } else {
                groups.computeIfAbsent(OTHER_GROUPS.getOrDefault(one.toString(), one.extreme()), _ -> new ArrayList<>()).add(one);
            }
        }
        for (List<FlagCase> group : groups.values()) {
            check(trial, group);
        }
        assertNoFaults();
    }

    /** Splits a group that has other effects than expected, until it has found the cases that cause them. */
    private void check(Trial trial, List<FlagCase> group) throws IOException, InterruptedException {
        Set<Effect> expected = group.stream().flatMap(one -> expected(trial, one).stream()).collect(Collectors.toSet());
        Outcome outcome = trial.of(group, expected);
        if (outcome.effects().equals(expected)) {
            return;
        }
        String fault = trial.kind() + " with " + group + " should have the effects " + expected + ", but has " + outcome;
        System.err.println(fault);
        int known = faults.size();
        if (group.size() > 1) {
            check(trial, group.subList(0, group.size() / 2));
            check(trial, group.subList(group.size() / 2, group.size()));
        }
        if (faults.size() == known) {
            faults.add(fault);
        }
    }

    private void assertNoFaults() {
        assertEquals("", String.join("\n", faults));
    }
}
