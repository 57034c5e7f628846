package io.tenon.shell.command;

import io.tenon.api.deploy.PlannedBundle;
import io.tenon.api.deploy.PlannedBundle.Decision;
import io.tenon.api.deploy.PlannedBundle.JarSource;
import io.tenon.api.deploy.PlannedBundle.RunState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;

/** The kernel's plan at one instant, in the words of operators. Immutable. */
record BundlePlan(List<PlannedBundle> bundles) {
    static final String CONSENSUS = "Consensus and log";
    static final String PEERS = "Peers";
    static final String KERNEL = "Kernel";
    static final String LIBRARIES = "Libraries";
    /** The values of {@code Bundle-Category}, in the order in which they are listed. */
    static final List<String> ROLES = List.of("Client APIs", "Replicated state", "Protection", "Administration", CONSENSUS, PEERS, "Storage engines",
            "Undo and backup", "Other", KERNEL, LIBRARIES);

    Optional<PlannedBundle> find(String symbolicName) {
        return bundles.stream().filter(bundle -> bundle.name().symbolicName().equals(symbolicName)).findFirst();
    }

    /** Empty for the framework itself, and for a bundle that another bundle has installed. */
    Optional<PlannedBundle> of(Bundle bundle) {
        return find(BundleInfo.symbolicName(bundle));
    }

    /** The bundles that have a jar, and are not installed in the framework. */
    List<PlannedBundle> available() {
        return bundles.stream().filter(bundle -> bundle.now().state() == RunState.ABSENT).toList();
    }

    /** Whether a flag or a kept choice stops the bundle, so that it is not missing. */
    boolean staysStopped(Bundle bundle) {
        return of(bundle).filter(planned -> planned.now().state() != RunState.RUNNING && planned.afterRestart().state() != RunState.RUNNING).isPresent();
    }

    /** The kernel refuses to uninstall such a bundle or to keep its stop, so no question is needed before either. */
    boolean isEssential(Bundle bundle) {
        return of(bundle).filter(planned -> planned.importance() == PlannedBundle.Importance.ESSENTIAL).isPresent();
    }

    String role(Bundle bundle) {
        return of(bundle).map(BundlePlan::role).orElse(bundle.getBundleId() == 0 ? KERNEL : "Other");
    }

    static String role(PlannedBundle bundle) {
        String category = bundle.headers().getOrDefault(Constants.BUNDLE_CATEGORY, "");
        return ROLES.contains(category) ? category : bundle.now().source() == JarSource.INSTALLATION ? LIBRARIES : "Other";
    }

    /** One word, so that the columns of a row can be counted. */
    static String source(Decision decision) {
        return switch (decision.source()) {
            case INSTALLATION -> "shipped";
            case FOLDER -> "deployed";
            case COPY -> "copy";
            case KEPT -> "kept";
            case TEMPORARY -> "temporary";
        };
    }

    static boolean restartChangesState(PlannedBundle bundle) {
        return (bundle.now().state() == RunState.RUNNING) != (bundle.afterRestart().state() == RunState.RUNNING);
    }

    /** The node's copy of a jar is the same jar. */
    static boolean restartChangesJar(PlannedBundle bundle) {
        Decision now = bundle.now();
        Decision next = bundle.afterRestart();
        return !now.version().equals(next.version()) || (now.source() != next.source() && next.source() != JarSource.COPY && !now.file().equals(next.file()));
    }

    static boolean restartRemoves(PlannedBundle bundle) {
        return bundle.now().state() != RunState.ABSENT && bundle.afterRestart().state() == RunState.ABSENT;
    }

    /** The change that a restart would make, as words that follow the bundle's name; empty if there is none. */
    static String afterRestart(PlannedBundle bundle) {
        Decision next = bundle.afterRestart();
        if (next.state() == RunState.ABSENT) {
            return restartRemoves(bundle) ? "is not installed" : "";
        }
        List<String> changes = new ArrayList<>();
        if (bundle.now().state() != next.state()) {
            changes.add((next.state() == RunState.RUNNING ? "runs" : "is stopped") + " (" + next.reason() + ")");
        }
        if (restartChangesJar(bundle)) {
            changes.add("has version " + next.version() + " (" + source(next) + ")");
        }
        return String.join(", and ", changes);
    }
}
