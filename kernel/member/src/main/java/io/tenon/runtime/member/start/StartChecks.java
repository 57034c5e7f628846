package io.tenon.runtime.member.start;

import io.tenon.api.backup.ChoiceFiles;
import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.BundleFlags.Setting;
import io.tenon.api.config.CorruptionChecks;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.NodeConfig;
import io.tenon.spi.node.StartCheck;
import java.io.File;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Whether all start checks of bundles have passed. If the configuration requires a check, the node waits a while for its bundle, which may be
 * deployed last, and then stops: it must not serve unchecked. Used by the lifecycle thread.
 */
public final class StartChecks {
    static final long PROVIDER_AWAITED_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final NodeConfig config;
    private final boolean comparesFirst;
    private final Supplier<Map<StartCheck, String>> present;
    private final Progress progress;
    private final Consumer<String> fail;
    /** The bundles that hold the start, each with its flag. An entry ends when its flag is unset, but not when its bundle is uninstalled. */
    private final Map<String, String> holding = new ConcurrentSkipListMap<>();
    private OptionalLong awaitedSinceNanos = OptionalLong.empty();

    /** Whether the gate's slot has a provider, any bundle is starting, and an update or a restart of a bundle may bring a check back. */
    public record Progress(BooleanSupplier hasGate, BooleanSupplier startsBundles, BooleanSupplier replacesBundle) {
    }

    /** @param present the checks that are registered now, each with the name of its bundle; thread-safe */
    public StartChecks(NodeConfig config, Supplier<Map<StartCheck, String>> present, Progress progress, Consumer<String> fail) {
        this.progress = progress;
        this.config = config;
        this.present = present;
        this.fail = fail;
        comparesFirst = CorruptionChecks.of(config.flags()).initial();
        noteHolding();
    }

    private static List<BundleFlags> declaredAsHolding() {
        return DeclaredFlags.bundles().stream().filter(declared -> declared.isOn(Setting.HOLDS_START)).toList();
    }

    private void noteHolding() {
        holding.values().removeIf(flag -> config.flags().containsKey(flag) && !DeclaredFlags.isSet(config, flag));
        declaredAsHolding().forEach(declared -> declared.startedBy(config).ifPresent(flag -> holding.putIfAbsent(declared.bundle(), flag)));
        DeclaredFlags.with(BundleFlags.Trait.ENABLES_AUTH).stream().filter(flag -> DeclaredFlags.isSet(config, flag))
                .forEach(flag -> DeclaredFlags.owner(flag).ifPresent(bundle -> holding.putIfAbsent(bundle, flag)));
    }

    /** The checks of bundles that hold the start come last, so that a member whose data differs from its peers' changes nothing. */
    public boolean passed(long nowNanos) {
        noteHolding();
        boolean wasReplacing = progress.replacesBundle.getAsBoolean();
        Map<StartCheck, String> checks = present.get();
        // A gate without a provider looks like enabled authentication. A replacement brings a check back, and may begin or end while the checks are listed.
        if (!progress.hasGate.getAsBoolean() || wasReplacing || progress.replacesBundle.getAsBoolean()) {
            return false;
        }
        Predicate<String> late = bundle -> holding.containsKey(bundle) || declaredAsHolding().stream().anyMatch(declared -> declared.bundle().equals(bundle));
        Map<Boolean, List<StartCheck>> byLateness = checks.keySet().stream().collect(Collectors.partitioningBy(check -> late.test(checks.get(check))));
        Optional<String> missing = comparesFirst && byLateness.get(false).isEmpty()
                ? Optional.of("the configuration requires an initial corruption check, and no bundle that makes it is deployed") : missingAmong(checks);
        if (missing.isPresent()) {
            await(nowNanos, missing.get());
            return false;
        }
        awaitedSinceNanos = OptionalLong.empty();
        return allPassed(byLateness.get(false)) && allPassed(byLateness.get(true));
    }

    /** All checks start before any is waited for. */
    private static boolean allPassed(List<StartCheck> checks) {
        return checks.stream().filter(check -> !check.passed()).count() == 0;
    }

    private Optional<String> missingAmong(Map<StartCheck, String> checks) {
        Optional<String> unadopted = restoredFiles().filter(file -> !checks.containsValue(file.getParentFile().getName())).findFirst()
                .map(file -> "this member was recovered with choices that need the bundle " + file.getParentFile().getName() + ". Add it to --tenon-bundles. "
                        + "To serve without the choices and their protections, delete " + file);
        if (unadopted.isPresent()) {
            return unadopted;
        }
        return holding.entrySet().stream().filter(bundle -> !checks.containsValue(bundle.getKey())).findFirst()
                .map(bundle -> "--" + bundle.getValue() + " requires the start check of the bundle " + bundle.getKey() + ", which does not run");
    }

    /** A recovery leaves such a file in the folder of the bundle that has to adopt its content. That bundle deletes it. */
    private Stream<File> restoredFiles() {
        return Stream.ofNullable(config.dataDirectory().resolve("member/tenon").toFile().listFiles()).flatMap(Stream::of)
                .map(folder -> new File(folder, ChoiceFiles.RESTORED_NAME)).filter(File::exists);
    }

    private void await(long nowNanos, String missing) {
        if (awaitedSinceNanos.isEmpty() || progress.startsBundles.getAsBoolean()) {
            awaitedSinceNanos = OptionalLong.of(nowNanos);
        }
        if (nowNanos - awaitedSinceNanos.getAsLong() >= PROVIDER_AWAITED_NANOS) {
            fail.accept(missing);
        }
    }

    /** Why the member must not restart by itself. A required check that cannot be asked is such a reason. Thread-safe. */
    public Optional<String> restartRefusal() {
        noteHolding();
        Map<StartCheck, String> checks = present.get();
        return missingAmong(checks).or(() -> checks.keySet().stream().flatMap(check -> check.restartRefusal().stream()).findFirst());
    }
}
