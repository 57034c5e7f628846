package io.tenon.blackbox.update;

import static io.tenon.blackbox.update.OperatedBundle.DELETE_LIMIT;
import static io.tenon.blackbox.update.OperatedBundle.LEASE;
import static io.tenon.blackbox.update.OperatedBundle.ROCKSDB;
import static io.tenon.blackbox.update.OperatedBundle.TOP;
import static io.tenon.blackbox.update.OperatedBundle.WAL;

import io.tenon.api.deploy.ChoiceStatus.Scope;
import io.tenon.blackbox.update.OperatorJars.JarVariant;
import io.tenon.blackbox.update.OperatorStep.BundleStep;
import io.tenon.blackbox.update.OperatorStep.RemoveJar;
import io.tenon.blackbox.update.OperatorStep.RenameJar;
import io.tenon.blackbox.update.OperatorStep.ResetBundle;
import io.tenon.blackbox.update.OperatorStep.StartBundle;
import io.tenon.blackbox.update.OperatorStep.StopBundle;
import io.tenon.blackbox.update.OperatorStep.UpdateBundle;
import io.tenon.blackbox.update.OperatorStep.UseFlags;
import io.tenon.blackbox.update.OperatorStep.WriteJar;
import io.tenon.harness.TestedBuild;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.osgi.framework.Version;

/**
 * The manual's promises about one bundle, derived from the operator's steps alone. Where the result depends on timing, or on whether the node has tried a
 * broken jar, several outcomes are allowed; {@link OperatorRun} still requires that a restart keeps the one that it has seen. Used by one thread.
 */
final class ExpectedBundle {
    /** The outcome of a bundle that does not run. */
    static final Version OFF = Version.emptyVersion;

    private final OperatedBundle bundle;
    private final Map<String, JarVariant> files = new TreeMap<>();
    /** Versions whose file has given way to a broken one, so that the node may run its own copy. */
    private final Set<Version> copies = new TreeSet<>();
    /** The versions that may have had the data before the last step; empty unless this is the engine in use. */
    private Set<Version> withData = Set.of();
    private Version installed;
    private Optional<Version> keptJar = Optional.empty();
    private boolean keptJarHasYielded;
    /** True if an update has replaced a running jar of the folder, and the folder is unchanged since. */
    private boolean folderJarHasRun;
    private Optional<Version> temporaryJar = Optional.empty();
    private boolean temporaryJarMayHaveEnded;
    /** True if a temporary update found the bundle running. It has then selected only the version, and is no reason for the bundle to run. */
    private boolean ranBeforeUpdate;
    private Optional<Boolean> keptState = Optional.empty();
    private Optional<Boolean> temporaryState = Optional.empty();
    private boolean flaggedWhenKept;
    private boolean flagged;
    private boolean inProfile;

    ExpectedBundle(OperatedBundle bundle) {
        this.bundle = bundle;
        installed = bundle.isShipped() ? Version.parseVersion(TestedBuild.VERSION.replace('-', '.')) : OFF;
    }

    /** The versions that may run, with {@link #OFF} if the bundle need not run. */
    Set<Version> outcomes() {
        Set<Version> outcomes = versions();
        if (!withData.isEmpty()) {
            if (outcomes.remove(OFF)) {
                outcomes.addAll(withData);
            }
            return outcomes;
        }
        Optional<Boolean> runs = temporaryState.or(this::lastingState);
        if (runs.isEmpty()) {
            outcomes.add(OFF);
        }
        return runs.orElse(true) ? outcomes : Set.of(OFF);
    }

    private Set<Version> versions() {
        Set<Version> versions = new TreeSet<>();
        temporaryJar.ifPresent(versions::add);
        if (temporaryJar.isEmpty() || temporaryJarMayHaveEnded) {
            versions.add(lastingJar());
            copies.stream().filter(copy -> keptJar.isEmpty() && copy.compareTo(deployedJar().orElse(OFF)) > 0).forEach(versions::add);
        }
        return versions;
    }

    Version lastingJar() {
        return keptJar.or(this::deployedJar).orElse(installed);
    }

    Optional<Version> deployedJar() {
        return files.values().stream().filter(JarVariant::works).map(JarVariant::version).max(Comparator.naturalOrder());
    }

    /** Whether the bundle runs; empty if both are allowed. A flag that was set after a choice counts over it, and a removed one is no change. */
    private Optional<Boolean> lastingState() {
        return keptState.isEmpty() || (flagged && !flaggedWhenKept) ? configuredState() : keptState;
    }

    private Optional<Boolean> configuredState() {
        return switch (bundle) {
            case LEASE, WAL, MVSTORE, EXAMPLE, RULES -> Optional.of(true);
            case V2 -> Optional.of(flagged);
            case CHECK_QUORUM -> Optional.of(!flagged);
            // A standard bundle may work or be refused.
            case FELIX_LOG -> Optional.empty();
            case ROCKSDB, DELETE_LIMIT, TOP -> {
                // A kept update selects only the version. A jar of the folder then adds the bundle only if it has run before.
                boolean selectsOnly = temporaryJar.isPresent() && ranBeforeUpdate && deployedJar().isEmpty();
                boolean added = flagged || inProfile || (keptJar.isPresent() ? folderJarHasRun : !selectsOnly && !versions().contains(installed));
                boolean folderMayAdd = keptJar.isPresent() ? deployedJar().isPresent() || !copies.isEmpty() : hasBrokenFile();
                yield !added && (folderMayAdd || temporaryJar.isPresent() || keptJarHasYielded) ? Optional.empty() : Optional.of(added);
            }
        };
    }

    boolean mustRun() {
        return !outcomes().contains(OFF);
    }

    boolean mustNotRun() {
        return outcomes().equals(Set.of(OFF));
    }

    boolean isEssential() {
        return bundle == LEASE || bundle == WAL || !withData.isEmpty();
    }

    boolean hasBrokenFile() {
        return !files.values().stream().allMatch(JarVariant::works);
    }

    boolean hasTemporaryChoice() {
        return temporaryJar.isPresent() || temporaryState.isPresent();
    }

    boolean hasKeptChoice() {
        return keptJar.isPresent() || keptState.isPresent();
    }

    Map<String, JarVariant> files() {
        return Collections.unmodifiableMap(files);
    }

    /** True if the node has to refuse this command. */
    boolean refuses(BundleStep step) {
        return (step instanceof UpdateBundle update && !update.jar().works())
                || (step instanceof StopBundle stop && stop.lifetime() == Scope.KEPT && (isEssential() || (bundle == DELETE_LIMIT && flagged)));
    }

    void apply(BundleStep step) {
        if (refuses(step)) {
            return;
        }
        switch (step) {
            case WriteJar write -> changeFiles(() -> files.put(write.file(), write.jar()));
            case RenameJar rename -> changeFiles(() -> files.put(rename.to(), files.remove(rename.file())));
            case RemoveJar remove -> changeFiles(() -> files.remove(remove.file()));
            case StartBundle start -> choose(Optional.of(true), start.lifetime());
            case StopBundle stop -> choose(Optional.of(false), stop.lifetime());
            case UpdateBundle update -> {
                folderJarHasRun |= keptJar.isEmpty() && temporaryJar.isEmpty() && deployedJar().isPresent() && mustRun();
                ranBeforeUpdate = temporaryJar.isPresent() ? ranBeforeUpdate : mustRun();
                temporaryJar = Optional.of(update.jar().version());
                temporaryJarMayHaveEnded = false;
                if (update.lifetime() == Scope.KEPT) {
                    keptJar = temporaryJar;
                    temporaryJar = Optional.empty();
                }
            }
            case ResetBundle _ -> {
                keptJar = Optional.empty();
                keptState = Optional.empty();
                endTemporaryChoices();
            }
        }
    }

    private void changeFiles(Runnable change) {
        Version before = lastingJar();
        boolean hadBrokenFile = hasBrokenFile();
        files.values().stream().filter(JarVariant::works).map(JarVariant::version).forEach(copies::add);
        change.run();
        folderJarHasRun = false;
        if (!hasBrokenFile()) {
            copies.clear();
        }
        if (hadBrokenFile || hasBrokenFile()) {
            temporaryJarMayHaveEnded = true;
        } else if (!before.equals(lastingJar())) {
            temporaryJar = Optional.empty();
        }
    }

    private void choose(Optional<Boolean> state, Scope lifetime) {
        temporaryState = state;
        if (lifetime == Scope.KEPT) {
            keptState = state;
            temporaryState = Optional.empty();
            flaggedWhenKept = flagged;
        }
    }

    void use(UseFlags flags) {
        inProfile = (bundle == TOP && !flags.profile().equals("minimal")) || (bundle == ROCKSDB && flags.profile().equals("full"));
        flagged = flags.flagged().contains(bundle);
    }

    void upgrade(Version version) {
        installed = version;
        if (keptJar.filter(kept -> kept.compareTo(version) <= 0).isPresent()) {
            keptJar = Optional.empty();
            keptJarHasYielded = true;
        }
    }

    void endTemporaryChoices() {
        temporaryJar = Optional.empty();
        temporaryState = Optional.empty();
    }

    /** Called after each step of a running member, with the engine that has the data. */
    void noteEngine(OperatedBundle engine) {
        withData = engine == bundle ? outcomes() : Set.of();
    }

    /** A stopped member still has its copy of the engine with the data. It sees a later jar only if it starts, or nearly starts, while that jar is there. */
    void noteStepOfStoppedMember() {
        Set<Version> possible = new TreeSet<>(withData);
        possible.addAll(outcomes());
        withData = possible;
    }
}
