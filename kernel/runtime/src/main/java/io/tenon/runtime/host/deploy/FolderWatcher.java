package io.tenon.runtime.host.deploy;

import io.tenon.api.deploy.DeployOutcome;
import io.tenon.api.deploy.DeployedFile;
import io.tenon.api.deploy.DeployedFile.State;
import io.tenon.api.deploy.FileMetadata;
import io.tenon.api.deploy.FolderFingerprint;
import io.tenon.api.deploy.TrustPolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the running bundles in line with the jars of the folder {@code deploy}. A file is checked once two scans find it unchanged, and
 * counts as removed once two scans do not find it. The outcome for a file is logged once, in one line. Used by the deploy thread.
 */
final class FolderWatcher {
    private static final Logger LOG = LoggerFactory.getLogger(FolderWatcher.class);
    private static final String JAR = ".jar";
    private static final int SCANS_UNTIL_GONE = 2;
    /** Writes wait during each attempt to hand leadership over, so the interval between two attempts doubles. */
    private static final int MIN_RETRY_STEPS = 10;
    private static final int MAX_RETRY_STEPS = 640;

    private final Path folder;
    private final TrustPolicy policy;
    private final JarStore copies;
    private final Deployer deployer;
    private final Map<String, WatchedFile> found = new TreeMap<>();
    /** Digests of the running bundles that came from this folder, by symbolic name. */
    private final Map<String, String> deployed = new TreeMap<>();
    /** Bundles to remove that cannot be removed yet. */
    private final Set<String> pendingRemovals = new HashSet<>();
    /** Changes that wait for a handover of leadership, by symbolic name. */
    private final Map<String, Retry> retries = new HashMap<>();
    private long steps;
    private final FolderFingerprint folderFingerprint = new FolderFingerprint();
    /** The running bundles have changed since the folder was last processed. */
    private boolean bundlesChanged;
    private String folderProblem = "";
    private volatile List<DeployedFile> files = List.of();

    /** Deploys and removes bundles for the folder. */
    interface Deployer {

        DeployOutcome deploy(BundleJar jar, Path file);

        /** The last file with this bundle is gone. */
        DeployOutcome withdraw(String symbolicName);
    }

    private record Retry(long atStep, int intervalSteps) {
    }

    /** A file of the folder, and its state. */
    private static final class WatchedFile {
        private final String name;
        private FileMetadata metadata;
        /** The last two scans found the file unchanged. */
        private boolean unchanged;
        private boolean checked;
        private int scansMissed;
        /** The jar was accepted, and is being deployed or runs. */
        private boolean candidate;
        /** The jar lacked something that may still be deployed. */
        private boolean incompatible;
        /** Its content when it was last accepted. */
        private Optional<BundleJar> jar = Optional.empty();
        /** The current content was refused, so {@link #jar} is the previous one. */
        private boolean outdated;
        private State state = State.WAITING;
        private String text = "";

        WatchedFile(String name, FileMetadata metadata) {
            this.name = name;
            this.metadata = metadata;
        }
    }

    FolderWatcher(Path folder, TrustPolicy policy, JarStore copies, Deployer deployer) {
        this.folder = folder;
        this.policy = policy;
        this.copies = copies;
        this.deployer = deployer;
    }

    /** Scans the folder and deploys the changes. False if nothing has changed since everything was processed. */
    boolean step() {
        steps++;
        if (folderFingerprint.isUnchanged(folder, found.keySet()) && isSettled()) {
            return false;
        }
        bundlesChanged = false;
        if (scan()) {
            found.values().forEach(file -> {
                if (!file.checked && file.scansMissed == 0) {
                    check(file);
                }
            });
            deployAll();
        }
        return true;
    }

    private boolean isSettled() {
        return !bundlesChanged && pendingRemovals.isEmpty() && retries.values().stream().noneMatch(retry -> retry.atStep == steps)
                && found.values().stream().allMatch(file -> file.checked && file.scansMissed == 0);
    }

    /** The first step, at the start. It does not wait for a later scan, since these files are older than the process. */
    void firstStep() {
        scan();
        step();
    }

    /** A bundle that was installed in the first step has been started. */
    void started(String symbolicName, DeployOutcome outcome) {
        found.values().stream().filter(file -> file.state == State.DEPLOYED && file.jar.filter(jar -> jar.symbolicName().equals(symbolicName)).isPresent())
                .forEach(file -> conclude(file, outcome));
        bundlesChanged = true;
        publish();
    }

    private void conclude(WatchedFile file, DeployOutcome outcome) {
        if (outcome.isDone()) {
            report(file, State.DEPLOYED, outcome.text());
        } else {
            file.candidate = false;
            deployed.remove(file.jar.orElseThrow().symbolicName());
            report(file, State.FAILED, outcome.text());
        }
    }

    private void publish() {
        files = found.values().stream().filter(file -> !file.text.isEmpty()).map(file -> new DeployedFile(file.name, file.state, file.text)).toList();
    }

    /** By name. Thread-safe. */
    List<DeployedFile> files() {
        return files;
    }

    /** Jars that may still be deployed. */
    Set<BundleJar> candidates() {
        return Set.copyOf(found.values().stream().flatMap(file -> file.jar.stream()).toList());
    }

    /** False if the folder cannot be used; then nothing changes. */
    private boolean scan() {
        Map<String, FileMetadata> seen = new HashMap<>();
        try {
            Path real = folder.toRealPath();
            Optional<String> complaint = policy.complaintAboutFolder(FileMetadata.of(real));
            if (complaint.isPresent()) {
                reportFolder(complaint.get());
                return false;
            }
            try (Stream<Path> all = Files.list(real)) {
                for (Path file : all.filter(file -> file.getFileName().toString().endsWith(JAR)).sorted().toList()) {
                    metadataOf(file).ifPresent(metadata -> seen.put(file.getFileName().toString(), metadata));
                }
            }
        } catch (NoSuchFileException missing) {
            reportFolder("is not there");
            return false;
        } catch (IOException unreadable) {
            reportFolder("cannot be read: " + unreadable.getMessage());
            return false;
        }
        folderProblem = "";
        compare(seen);
        return true;
    }

    private static Optional<FileMetadata> metadataOf(Path file) throws IOException {
        try {
            return Optional.of(FileMetadata.of(file));
        } catch (NoSuchFileException gone) {
            return Optional.empty();
        }
    }

    private void reportFolder(String text) {
        if (!text.equals(folderProblem)) {
            folderProblem = text;
            LOG.warn("deploy folder is not used, running bundles stay folder=\"{}\" reason=\"{}\"", folder, text);
        }
    }

    private void compare(Map<String, FileMetadata> seen) {
        for (WatchedFile file : found.values()) {
            file.scansMissed = seen.containsKey(file.name) ? 0 : file.scansMissed + 1;
        }
        found.values().removeIf(file -> file.scansMissed >= SCANS_UNTIL_GONE);
        seen.forEach((name, metadata) -> {
            WatchedFile file = found.get(name);
            if (file == null) {
                found.put(name, new WatchedFile(name, metadata));
            } else if (file.metadata.equals(metadata)) {
                file.unchanged = true;
            } else {
                file.metadata = metadata;
                file.unchanged = false;
                file.checked = false;
                file.incompatible = false;
            }
        });
    }

    private void check(WatchedFile file) {
        if (!file.unchanged) {
            return;
        }
        file.checked = true;
        file.outdated = true;
        Optional<String> complaint = policy.complaintAboutFile(file.metadata);
        if (complaint.isPresent()) {
            report(file, State.REFUSED, complaint.get());
            return;
        }
        try {
            BundleJar jar = copies.take(folder.toRealPath().resolve(file.name), file.metadata);
            file.jar = Optional.of(jar);
            file.outdated = false;
            file.candidate = true;
            retries.remove(jar.symbolicName());
        } catch (InvalidJarException invalid) {
            report(file, invalid.mayChange() ? State.WAITING : State.REFUSED, invalid.getMessage());
        } catch (IOException unreadable) {
            report(file, State.REFUSED, "cannot be read: " + unreadable.getMessage());
        }
    }

    /** Deploys and removes bundles as the files require. A jar that lacked something is tried again whenever another bundle was deployed. */
    private void deployAll() {
        boolean again = true;
        while (again) {
            withdrawMissing();
            again = deployCandidates();
            if (again) {
                found.values().stream().filter(file -> file.incompatible).forEach(file -> file.candidate = true);
            }
        }
        publish();
    }

    private void withdrawMissing() {
        for (String name : List.copyOf(deployed.keySet())) {
            if (found.values().stream().flatMap(file -> file.jar.stream()).noneMatch(jar -> jar.symbolicName().equals(name))) {
                withdraw(name);
            }
        }
    }

    private void withdraw(String name) {
        if (isWaitingForRetry(name)) {
            return;
        }
        DeployOutcome outcome = deployer.withdraw(name);
        planRetry(name, outcome);
        boolean later = outcome instanceof DeployOutcome.Refused;
        if (!later) {
            deployed.remove(name);
        }
        if (pendingRemovals.add(name) || !later) {
            LOG.info("bundle removed from the deploy folder bundle={} now=\"{}\"", name, outcome.text());
        }
        if (!later) {
            pendingRemovals.remove(name);
        }
    }

    private boolean isWaitingForRetry(String name) {
        return retries.containsKey(name) && steps < retries.get(name).atStep;
    }

    private void planRetry(String name, DeployOutcome outcome) {
        if (BundleUpdater.isPostponed(outcome)) {
            int interval = retries.containsKey(name) ? Math.min(2 * retries.get(name).intervalSteps, MAX_RETRY_STEPS) : MIN_RETRY_STEPS;
            retries.put(name, new Retry(steps + interval, interval));
        } else {
            retries.remove(name);
        }
    }

    /** True if a bundle was deployed. */
    private boolean deployCandidates() {
        boolean deployedAny = false;
        for (List<WatchedFile> rivals : rivals()) {
            WatchedFile best = rivals.getFirst();
            BundleJar jar = best.jar.orElseThrow();
            if (!jar.digest().equals(deployed.get(jar.symbolicName()))) {
                deployedAny |= deploy(best, jar);
            } else if (best.state != State.DEPLOYED && !best.outdated) {
                report(best, State.DEPLOYED, jar.text() + " runs");
            }
            if (best.state == State.DEPLOYED) {
                rivals.stream().skip(1).forEach(other -> report(other, State.REFUSED, "is not deployed: " + best.name + " has " + jar.text()));
            }
        }
        return deployedAny;
    }

    /** Files with the same bundle, the newest version first. */
    private List<List<WatchedFile>> rivals() {
        Map<String, List<WatchedFile>> byBundle = new TreeMap<>();
        found.values().stream().filter(file -> file.candidate)
                .forEach(file -> byBundle.computeIfAbsent(file.jar.orElseThrow().symbolicName(), _ -> new ArrayList<>()).add(file));
        byBundle.values().forEach(files -> files.sort(Comparator.comparing((WatchedFile file) -> file.jar.orElseThrow().version()).reversed()
                .thenComparing(file -> file.name)));
        return List.copyOf(byBundle.values());
    }

    private boolean deploy(WatchedFile file, BundleJar jar) {
        if (isWaitingForRetry(jar.symbolicName())) {
            return false;
        }
        DeployOutcome outcome = deployer.deploy(jar, folder.resolve(file.name));
        planRetry(jar.symbolicName(), outcome);
        switch (outcome) {
            case DeployOutcome.Done done -> {
                deployed.put(jar.symbolicName(), jar.digest());
                report(file, State.DEPLOYED, done.text());
            }
            case DeployOutcome.Refused refused when BundleUpdater.isPostponed(refused) ->
                    report(file, State.WAITING, refused.text() + "; it is tried again later");
            case DeployOutcome.Refused refused -> refuse(file, refused);
            case DeployOutcome.RolledBack back -> {
                file.candidate = false;
                report(file, State.FAILED, back.text());
            }
        }
        return outcome.isDone();
    }

    private void refuse(WatchedFile file, DeployOutcome.Refused refused) {
        file.candidate = false;
        file.incompatible = true;
        report(file, State.REFUSED, refused.text());
    }

    private void report(WatchedFile file, State state, String words) {
        String text = OneLine.of(words);
        if (file.state == state && file.text.equals(text)) {
            return;
        }
        file.state = state;
        file.text = text;
        if (state == State.DEPLOYED) {
            LOG.info("deploy file={} state=deployed text=\"{}\"", file.name, text);
        } else {
            LOG.warn("deploy file={} state={} reason=\"{}\"", file.name, state.name().toLowerCase(java.util.Locale.ROOT), text);
        }
    }
}
