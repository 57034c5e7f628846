package io.tenon.rollout.member;

import static io.tenon.rollout.member.ChangeFailedException.requireDone;

import io.tenon.api.deploy.BundleChoices;
import io.tenon.api.deploy.BundleChoices.Lifetime;
import io.tenon.api.deploy.PlannedBundle;
import io.tenon.api.deploy.PlannedBundle.RunState;
import io.tenon.rollout.code.CodeRefusedException;
import io.tenon.rollout.code.SignedJars;
import io.tenon.rollout.record.ChoiceEdit;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ChoiceSubject.Kind;
import io.tenon.rollout.record.ClusterRecord;
import io.tenon.rollout.record.JarValue;
import io.tenon.rollout.rules.MemberTask;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes this member through its plan of bundles (ADR 17): for a trial until the next start, and as a kept choice once the cluster has accepted it. Removals
 * come first, in the reverse order of the kinds, and then the new values. The methods block. Used by one thread.
 */
final class ChangeApplier {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeApplier.class);

    private final MemberParts member;
    private final MemberValues values;
    private final BundleChoices choices;

    ChangeApplier(MemberParts member) {
        this.member = member;
        values = member.values();
        choices = values.choices();
    }

    /** Ends at the first failure. The caller has checked the change. */
    void tryOut(SortedMap<ChoiceSubject, Optional<String>> change, BooleanSupplier isWanted) throws ChangeFailedException, InterruptedException {
        for (ChoiceSubject subject : removals(change)) {
            remove(subject);
        }
        for (var jar : valuesOf(Kind.JAR, change).entrySet()) {
            tryJar(jar.getKey(), JarValue.parse(jar.getValue()), change);
        }
        if (!valuesOf(Kind.SETTING, change).isEmpty()) {
            requireDone(choices.set(valuesOf(Kind.SETTING, change), Lifetime.UNTIL_RESTART));
        }
        for (var state : valuesOf(Kind.STATE, change).entrySet()) {
            setState(state.getKey(), state.getValue(), Lifetime.UNTIL_RESTART);
        }
        for (String engine : valuesOf(Kind.ENGINE, change).values()) {
            member.engine().swap(engine, isWanted);
        }
    }

    private static List<ChoiceSubject> removals(SortedMap<ChoiceSubject, Optional<String>> change) {
        return change.keySet().stream().filter(subject -> change.get(subject).isEmpty()).toList().reversed();
    }

    /** By the names of their subjects. */
    private static Map<String, String> valuesOf(Kind kind, Map<ChoiceSubject, Optional<String>> change) {
        Map<String, String> ofKind = new TreeMap<>();
        change.forEach((subject, value) -> value.filter(_ -> subject.kind() == kind).ifPresent(text -> ofKind.put(subject.name(), text)));
        return ofKind;
    }

    private void remove(ChoiceSubject subject) throws ChangeFailedException {
        Optional<BundleChoices.KeptChoice> kept = values.kept(subject);
        if (kept.isPresent()) {
            requireDone(choices.reset(kept.get()));
        }
    }

    private void tryJar(String name, JarValue value, Map<ChoiceSubject, Optional<String>> change) throws ChangeFailedException {
        Optional<PlannedBundle> bundle = values.bundle(name);
        if (bundle.flatMap(values::jar).equals(Optional.of(value)) || member.isSuperseded(name, value)) {
            return;
        }
        // An update until the next start would turn an absent bundle on.
        boolean staysOff = bundle.filter(known -> known.now().state() == RunState.ABSENT).isPresent()
                && !change.getOrDefault(ChoiceSubject.state(name), Optional.empty()).equals(Optional.of(ChoiceSubject.RUNNING));
        try {
            SignedJars.Jar jar = member.obtain(name, value);
            if (!staysOff) {
                requireDone(choices.update(jar.name().symbolicName(), jar.file(), Lifetime.UNTIL_RESTART));
            }
        } catch (CodeRefusedException | IOException refused) {
            throw new ChangeFailedException(refused);
        }
    }

    private void setState(String name, String state, Lifetime lifetime) throws ChangeFailedException {
        PlannedBundle bundle = values.bundle(name).orElseThrow(() -> new ChangeFailedException("there is no bundle " + name));
        if (lifetime == Lifetime.KEPT || !MemberValues.state(bundle).equals(state)) {
            String symbolicName = bundle.name().symbolicName();
            requireDone(state.equals(ChoiceSubject.RUNNING) ? choices.start(symbolicName, lifetime) : choices.stop(symbolicName, lifetime));
        }
    }

    /** @param adopted the choices that the member had before the trial, which may have removed some of them */
    void revert(MemberTask.Revert task, Map<ChoiceSubject, String> adopted, ClusterRecord record) throws ChangeFailedException, InterruptedException {
        SortedMap<ChoiceSubject, Optional<String>> removed = new TreeMap<>();
        task.subjects().stream().filter(subject -> adopted.containsKey(subject) && !subject.name().isEmpty() && values.kept(subject).isEmpty())
                .forEach(subject -> removed.put(subject, Optional.of(adopted.get(subject))));
        Optional<String> failure = keep(removed, record).failed().values().stream().findFirst();
        if (task.subjects().contains(ChoiceSubject.ENGINE) && !task.formerEngine().isEmpty()) {
            member.engine().goBack(task.formerEngine());
        }
        requireDone(choices.revert(kernelNames(task.subjects())));
        if (failure.isPresent()) {
            throw new ChangeFailedException(failure.get());
        }
    }

    private Set<String> kernelNames(Set<ChoiceSubject> subjects) {
        Set<String> names = new HashSet<>();
        for (ChoiceSubject subject : subjects) {
            switch (subject.kind()) {
                case SETTING -> names.add(subject.name());
                case JAR, STATE -> values.bundle(subject.name()).ifPresent(bundle -> names.add(bundle.name().symbolicName()));
                case ENGINE, RELEASE -> { }
            }
        }
        return names;
    }

    /** Keeps as much of the change as it can. */
    MemberTask.Kept keep(SortedMap<ChoiceSubject, Optional<String>> change, ClusterRecord record) throws InterruptedException {
        Keeping keeping = new Keeping();
        SortedMap<ChoiceSubject, Optional<String>> allowed = new TreeMap<>(change);
        change.forEach((subject, value) -> member.policy().refusal(subject, value).ifPresent(reason -> keeping.refused.put(subject, reason)));
        // Only a lock says that this member shall run without a jar. A missing key is an omission, which keepJar reports.
        keeping.refused.keySet().removeIf(subject -> subject.kind() == Kind.JAR && !member.policy().isLocked(subject));
        allowed.keySet().removeAll(keeping.refused.keySet());
        for (ChoiceSubject subject : removals(allowed)) {
            keeping.attempt(subject, () -> remove(subject));
        }
        for (var jar : valuesOf(Kind.JAR, allowed).entrySet()) {
            keeping.attempt(ChoiceSubject.jar(jar.getKey()), () -> keepJar(jar.getKey(), JarValue.parse(jar.getValue()), record));
        }
        Map<String, String> settings = valuesOf(Kind.SETTING, allowed);
        settings.forEach((flag, value) -> values.kept(ChoiceSubject.setting(flag)).filter(own -> !own.choice().equals("set " + value)
                && !value.equals(values.config().flags().get(flag))).ifPresent(own ->
                LOG.warn("the cluster's choice replaces a kept value of this member flag={} kept=\"{}\" choice=\"{}\"", flag, own.choice(), value)));
        // Some values are valid only together. If one is at fault, the others are kept without it.
        if (!settings.isEmpty() && !choices.set(settings, Lifetime.KEPT).isDone()) {
            for (var flag : settings.entrySet()) {
                keeping.attempt(ChoiceSubject.setting(flag.getKey()), () -> requireDone(choices.set(Map.ofEntries(flag), Lifetime.KEPT)));
            }
        }
        for (var state : valuesOf(Kind.STATE, allowed).entrySet()) {
            keeping.attempt(ChoiceSubject.state(state.getKey()), () -> setState(state.getKey(), state.getValue(), Lifetime.KEPT));
            keeping.addReasonOfJar(state.getKey());
        }
        for (String engine : valuesOf(Kind.ENGINE, allowed).values()) {
            keeping.attempt(ChoiceSubject.ENGINE, () -> member.engine().swap(engine, () -> true));
        }
        for (String release : valuesOf(Kind.RELEASE, allowed).values()) {
            record.accepted().of(values.config().name()).entrySet().stream()
                    .filter(jar -> jar.getKey().kind() == Kind.JAR && jar.getValue().startsWith(release + " "))
                    .filter(jar -> !hasJar(jar.getKey().name(), JarValue.parse(jar.getValue()))).findFirst()
                    .ifPresent(jar -> keeping.refused.put(ChoiceSubject.RELEASE, "it lacks the " + jar.getKey()));
        }
        return new MemberTask.Kept(keeping.refused, keeping.failed);
    }

    private boolean hasJar(String name, JarValue value) {
        return values.bundle(name).filter(bundle -> bundle.now().source() == PlannedBundle.JarSource.KEPT).flatMap(values::jar).equals(Optional.of(value))
                || member.isSuperseded(name, value);
    }

    /** The version in a record is only a peer's claim, until the signed jar with that digest confirms it. */
    private boolean isGenuine(String name, JarValue value) {
        try {
            member.obtain(name, value);
            return true;
        } catch (CodeRefusedException | IOException unconfirmed) {
            return false;
        }
    }

    private void keepJar(String name, JarValue value, ClusterRecord record) throws ChangeFailedException, CodeRefusedException, IOException {
        // The signature was checked when the jar was kept. Its key may have been withdrawn since.
        if (hasJar(name, value)) {
            return;
        }
        SignedJars.Jar jar = member.requireUsable(name, value, fetch(value));
        Optional<JarValue> predecessor = record.history().reversed().stream().filter(rollout -> rollout.failure().isEmpty())
                .flatMap(rollout -> rollout.request().edits().stream()).filter(edit -> edit.subject().equals(ChoiceSubject.jar(name))
                        && edit.after().equals(Optional.of(value.toString())) && !edit.before().equals(edit.after()))
                .findFirst().flatMap(ChoiceEdit::before).map(JarValue::parse).filter(before -> isGenuine(name, before));
        values.jars().recordAdopted(jar, predecessor);
        requireDone(choices.update(jar.name().symbolicName(), jar.file(), Lifetime.KEPT));
    }

    /** A jar that this member cannot verify may be a fix of a shipped bundle, so that is a failure, which holds the start. */
    private SignedJars.Jar fetch(JarValue value) throws ChangeFailedException, IOException {
        try {
            return member.fetch(value);
        } catch (CodeRefusedException unverified) {
            throw new ChangeFailedException(unverified);
        }
    }

    /** The subjects of one {@link #keep} that were not kept. */
    private static final class Keeping {
        final Map<ChoiceSubject, String> refused = new TreeMap<>();
        final Map<ChoiceSubject, String> failed = new TreeMap<>();

        interface Step {
            void run() throws ChangeFailedException, CodeRefusedException, IOException, InterruptedException;
        }

        void attempt(ChoiceSubject subject, Step step) throws InterruptedException {
            try {
                step.run();
            } catch (CodeRefusedException refusal) {
                (refusal.getCause() instanceof IOException ? failed : refused).put(subject, refusal.getMessage());
            } catch (ChangeFailedException | IOException failure) {
                failed.put(subject, failure.getMessage());
            }
        }

        /** An added bundle cannot run without its jar, so the reason for the missing jar is what the operator has to correct. */
        void addReasonOfJar(String name) {
            String cause = refused.getOrDefault(ChoiceSubject.jar(name), failed.get(ChoiceSubject.jar(name)));
            if (cause != null) {
                failed.computeIfPresent(ChoiceSubject.state(name), (_, reason) -> reason + ", and its jar was not adopted: " + cause);
            }
        }
    }
}
