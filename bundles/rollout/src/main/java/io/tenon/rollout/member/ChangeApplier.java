package io.tenon.rollout.member;

import static io.tenon.rollout.member.ChangeFailedException.requireDone;

import io.tenon.api.deploy.BundleChoices;
import io.tenon.api.deploy.ChoiceStatus;
import io.tenon.rollout.code.CodeRefusedException;
import io.tenon.rollout.code.SignedJars;
import io.tenon.rollout.record.ChoiceEdit;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ChoiceSubject.Kind;
import io.tenon.rollout.record.ClusterChoices;
import io.tenon.rollout.record.ClusterRecord;
import io.tenon.rollout.record.JarValue;
import io.tenon.rollout.rules.MemberTask;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Hands the cluster's choices to the kernel (ADR 101): on trial until the next start, and for good once the cluster has accepted them. Jars come first, then
 * the settings together, the states, and the engine. The methods block. Used by one thread.
 */
final class ChangeApplier {
    private final MemberParts member;
    private final MemberValues values;
    private final BundleChoices choices;

    ChangeApplier(MemberParts member) {
        this.member = member;
        values = member.values();
        choices = values.choices();
    }

    /**
     * Ends at the first failure. The caller has checked the change.
     *
     * @param target the cluster's choices with the change
     */
    void tryOut(SortedMap<ChoiceSubject, Optional<String>> change, ClusterChoices target, BooleanSupplier isWanted)
            throws ChangeFailedException, InterruptedException {
        var translation = new ChoiceTranslation(target, values.config().name());
        for (ChoiceSubject jar : subjects(Kind.JAR, change)) {
            try {
                requireDone(choices.tryOut(translation.ofJar(jar, member.fileFor(jar.name(), change.get(jar)))));
            } catch (CodeRefusedException | IOException refused) {
                throw new ChangeFailedException(refused);
            }
        }
        requireDone(choices.tryOut(subjects(Kind.SETTING, change).stream().flatMap(flag -> translation.of(flag).stream()).toList()));
        for (ChoiceSubject state : subjects(Kind.STATE, change)) {
            requireDone(choices.tryOut(translation.of(state)));
        }
        for (String engine : valueOf(ChoiceSubject.ENGINE, change)) {
            member.engine().swap(engine, isWanted);
        }
    }

    /** Removals come first, because the successor of a bundle may need its flags or its port. */
    private static List<ChoiceSubject> subjects(Kind kind, SortedMap<ChoiceSubject, Optional<String>> change) {
        return change.keySet().stream().filter(subject -> subject.withoutSwitch().kind() == kind)
                .sorted(Comparator.comparing(subject -> change.get(subject).isPresent())).toList();
    }

    private static List<String> valueOf(ChoiceSubject subject, Map<ChoiceSubject, Optional<String>> change) {
        return change.getOrDefault(subject, Optional.empty()).stream().toList();
    }

    void revert(MemberTask.Revert task) throws ChangeFailedException, InterruptedException {
        if (task.subjects().contains(ChoiceSubject.ENGINE) && !task.formerEngine().isEmpty()) {
            member.engine().goBack(task.formerEngine());
        }
        requireDone(choices.endTrial(task.subjects().stream().flatMap(subject -> ChoiceTranslation.subject(subject).stream()).collect(Collectors.toSet())));
    }

    /**
     * Keeps as much of the change as it can.
     *
     * @param adopted the choices that the member has had so far
     */
    MemberTask.Kept keep(SortedMap<ChoiceSubject, Optional<String>> change, ClusterRecord record, Map<ChoiceSubject, String> adopted)
            throws InterruptedException {
        Keeping keeping = new Keeping();
        var translation = new ChoiceTranslation(record.accepted(), values.config().name());
        SortedMap<ChoiceSubject, Optional<String>> allowed = new TreeMap<>(change);
        change.forEach((subject, value) -> member.policy().refusal(subject, value).ifPresent(reason -> keeping.refused.put(subject, reason)));
        // Only a lock says that this member shall run without a jar. A missing key is an omission, which fileToKeep reports.
        keeping.refused.keySet().removeIf(subject -> subject.kind() == Kind.JAR && !member.policy().isLocked(subject));
        allowed.keySet().removeAll(keeping.refused.keySet());
        for (ChoiceSubject jar : subjects(Kind.JAR, allowed)) {
            keeping.attempt(jar, () -> requireDone(choices.adopt(translation.ofJar(jar, fileToKeep(jar, record, adopted)))));
        }
        List<ChoiceSubject> settings = subjects(Kind.SETTING, allowed);
        // Some values are valid only together. If one is at fault, the others are kept without it.
        if (!settings.isEmpty() && !choices.adopt(settings.stream().flatMap(flag -> translation.of(flag).stream()).toList()).isDone()) {
            for (ChoiceSubject flag : settings) {
                keeping.attempt(flag, () -> requireDone(choices.adopt(settings.stream().filter(other -> belongTogether(flag, other))
                        .flatMap(part -> translation.of(part).stream()).toList())));
            }
        }
        for (ChoiceSubject state : subjects(Kind.STATE, allowed)) {
            keeping.attempt(state, () -> requireDone(choices.adopt(translation.of(state))));
            keeping.addReasonOfJar(state.name());
        }
        for (ChoiceSubject subject : allowed.keySet().stream().filter(adopted::containsKey).filter(keeping::hasSucceeded).toList()) {
            keeping.attempt(subject, () -> dropFormerCopy(subject, adopted.get(subject)));
        }
        // A swap that the operator has made after the adoption is this member's own choice.
        for (String engine : valueOf(ChoiceSubject.ENGINE, allowed).stream().filter(chosen -> !chosen.equals(adopted.get(ChoiceSubject.ENGINE))).toList()) {
            keeping.attempt(ChoiceSubject.ENGINE, () -> member.engine().swap(engine, () -> true));
        }
        for (String release : valueOf(ChoiceSubject.RELEASE, allowed)) {
            record.accepted().of(values.config().name()).entrySet().stream()
                    .filter(jar -> jar.getKey().kind() == Kind.JAR && jar.getValue().startsWith(release + " "))
                    .filter(jar -> values.keptFile(jar.getKey().name(), JarValue.parse(jar.getValue())).isEmpty())
                    .filter(jar -> !member.isSuperseded(jar.getKey().name(), JarValue.parse(jar.getValue()))).findFirst()
                    .ifPresent(jar -> keeping.refused.put(ChoiceSubject.RELEASE, "it lacks the " + jar.getKey()));
        }
        return new MemberTask.Kept(keeping.refused, keeping.failed);
    }

    /** Without its mode, a retention of 24 hours could become one of 24 revisions. */
    private static boolean belongTogether(ChoiceSubject flag, ChoiceSubject other) {
        return flag.equals(other) || ChoiceSubject.COMPACTION.containsAll(List.of(flag.name(), other.name()));
    }

    /** The release 0.4.0 has stored the cluster's choices as kept ones without an author. They would hide every later rollout. */
    private void dropFormerCopy(ChoiceSubject subject, String adopted) throws ChangeFailedException {
        for (ChoiceStatus kept : choices.choices()) {
            if (kept.scope() == ChoiceStatus.Scope.KEPT && kept.subject().name().equals(subject.name()) && switch (kept.subject().kind()) {
                case JAR -> subject.kind() == Kind.JAR && kept.value().equals(JarValue.parse(adopted).version());
                case SETTING -> subject.kind() == Kind.SETTING && kept.author().isEmpty() && kept.value().equals(adopted);
                case STATE -> subject.kind() == Kind.STATE && kept.author().isEmpty() && kept.value().equals("start") == adopted.equals(ChoiceSubject.RUNNING);
            }) {
                requireDone(choices.reset(kept.subject()));
            }
        }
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

    /** Empty if the member needs no jar for this subject. */
    private Optional<Path> fileToKeep(ChoiceSubject subject, ClusterRecord record, Map<ChoiceSubject, String> adopted)
            throws ChangeFailedException, CodeRefusedException, IOException {
        String name = subject.name();
        Optional<JarValue> chosen = Optional.ofNullable(record.accepted().of(values.config().name()).get(subject)).map(JarValue::parse)
                .filter(value -> !member.isSuperseded(name, value));
        // The signature was checked when the jar was adopted. Its key may have been withdrawn since.
        Optional<Path> known = chosen.filter(value -> value.toString().equals(adopted.get(subject))).flatMap(value -> values.keptFile(name, value));
        if (chosen.isEmpty() || known.isPresent()) {
            return known;
        }
        JarValue value = chosen.get();
        SignedJars.Jar jar = member.requireUsable(name, value, fetch(value));
        Optional<JarValue> predecessor = record.history().reversed().stream().filter(rollout -> rollout.failure().isEmpty())
                .flatMap(rollout -> rollout.request().edits().stream()).filter(edit -> edit.subject().equals(ChoiceSubject.jar(name))
                        && edit.after().equals(Optional.of(value.toString())) && !edit.before().equals(edit.after()))
                .findFirst().flatMap(ChoiceEdit::before).map(JarValue::parse).filter(before -> isGenuine(name, before));
        values.jars().recordAdopted(jar, predecessor);
        return Optional.of(jar.file());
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

        boolean hasSucceeded(ChoiceSubject subject) {
            return !refused.containsKey(subject) && !failed.containsKey(subject);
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
