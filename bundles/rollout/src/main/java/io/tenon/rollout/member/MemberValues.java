package io.tenon.rollout.member;

import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.deploy.BundleChoices;
import io.tenon.api.deploy.ChoiceStatus;
import io.tenon.api.deploy.PlannedBundle;
import io.tenon.api.deploy.PlannedBundle.JarSource;
import io.tenon.api.deploy.PlannedBundle.RunState;
import io.tenon.api.status.StatusBoard;
import io.tenon.rollout.code.SignedJars;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ClusterChoices;
import io.tenon.rollout.record.JarValue;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.osgi.framework.Version;

/** Reads what this member runs now. Thread-safe. The first look at an added jar blocks on the disk. */
public record MemberValues(NodeConfig config, BundleChoices choices, StatusBoard board, SignedJars jars) {
    private static final Pattern VERSION = Pattern.compile("\\d{1,9}\\.\\d{1,9}\\.\\d{1,9}");

    /**
     * The values for {@link io.tenon.rollout.record.MemberReport.Status}. A chosen jar that an upgrade of the installation has made obsolete counts as met.
     *
     * @param adopted the cluster's choices that this member has kept
     */
    public Map<ChoiceSubject, String> all(Map<ChoiceSubject, String> adopted) {
        Map<ChoiceSubject, String> values = new TreeMap<>();
        config.flags().forEach((flag, value) -> {
            if (TravelRules.isCompared(flag, value) && DeclaredFlags.switchedBy(flag).isEmpty()) {
                values.put(ChoiceSubject.setting(flag), value);
            }
        });
        for (PlannedBundle bundle : choices.bundles()) {
            String name = bundle.name().text();
            // Libraries come and go with the bundles that need them.
            if (bundle.now().source() != JarSource.INSTALLATION || (bundle.name().symbolicName().startsWith("io.tenon.") && !name.startsWith("lib-"))) {
                values.put(ChoiceSubject.state(name), state(bundle));
            }
            jar(bundle).map(JarValue::toString).or(() -> Optional.ofNullable(adopted.get(ChoiceSubject.jar(name)))
                    .filter(chosen -> jars.isSuperseded(name, JarValue.parse(chosen)))).ifPresent(value -> values.put(ChoiceSubject.jar(name), value));
        }
        // A record of the release 0.4.0 may have a choice for a switch, which is met if its bundle has that state.
        adopted.keySet().stream().filter(subject -> !subject.withoutSwitch().equals(subject))
                .forEach(flag -> values.put(flag, flag.valueWithoutSwitch(adopted.get(flag)).equals(values.get(flag.withoutSwitch())) ? adopted.get(flag)
                        : String.valueOf(ChoiceSubject.RUNNING.equals(values.get(flag.withoutSwitch())))));
        engine().ifPresent(engine -> values.put(ChoiceSubject.ENGINE, engine));
        patchRelease(adopted).or(jars::installationVersion).ifPresent(release -> values.put(ChoiceSubject.RELEASE, release));
        return values;
    }

    /** The version of the adopted patch release, unless the installation has reached it. */
    public Optional<String> patchRelease(Map<ChoiceSubject, String> adopted) {
        return Optional.ofNullable(adopted.get(ChoiceSubject.RELEASE)).filter(VERSION.asMatchPredicate()).filter(release -> jars.installationVersion()
                .filter(VERSION.asMatchPredicate())
                .map(installed -> Version.parseVersion(release).compareTo(Version.parseVersion(installed)) > 0).orElse(true));
    }

    Optional<PlannedBundle> bundle(String name) {
        return choices.bundles().stream().filter(bundle -> bundle.name().text().equals(name)).findFirst();
    }

    static String state(PlannedBundle bundle) {
        return bundle.now().state() == RunState.RUNNING ? ChoiceSubject.RUNNING : ChoiceSubject.STOPPED;
    }

    /** Empty for the installation's jar. */
    Optional<JarValue> jar(PlannedBundle bundle) {
        return bundle.now().source() == JarSource.INSTALLATION ? Optional.empty() : jars.identify(bundle.now().file());
    }

    Optional<String> engine() {
        return board.read().running().map(running -> running.storage().engine());
    }

    /** The member's own copy of a jar, if a lasting choice or a trial has selected it. */
    Optional<Path> keptFile(String name, JarValue value) {
        return bundle(name).filter(bundle -> bundle.now().source() == JarSource.KEPT && jar(bundle).equals(Optional.of(value))).map(bundle -> bundle.now().file());
    }

    /** The subjects for which the kernel has a choice of a rollout. */
    public List<ChoiceSubject> copies() {
        return choices.choices().stream().filter(choice -> choice.scope().isRolledOut()).map(choice -> ChoiceTranslation.ofKernel(choice.subject())).toList();
    }

    /** True if a flag of this member was changed after this choice, and so counts over it. */
    public boolean hasChangedFlag(ClusterChoices.Entry entry) {
        ChoiceStatus.Scope scope = entry.member().equals(ClusterChoices.ALL_MEMBERS) ? ChoiceStatus.Scope.CLUSTER : ChoiceStatus.Scope.EXCEPTION;
        return (scope == ChoiceStatus.Scope.CLUSTER || entry.member().equals(config.name())) && choices.choices().stream().anyMatch(choice -> choice.scope() == scope
                && choice.standing() == ChoiceStatus.Standing.FLAG_CHANGED && ChoiceTranslation.subject(entry.subject()).equals(Optional.of(choice.subject())));
    }
}
