package io.tenon.rollout.member;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.Flags;
import io.tenon.api.deploy.ChoiceEffect;
import io.tenon.api.deploy.PlannedBundle.RunState;
import io.tenon.api.deploy.RolledOutChoice;
import io.tenon.rollout.code.CodeRefusedException;
import io.tenon.rollout.record.ChangeImpact;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ChoiceSubject.Kind;
import io.tenon.rollout.record.ClusterChoices;
import io.tenon.rollout.record.JarValue;
import io.tenon.rollout.record.MemberCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds out what one change would do to this member. It fetches the jars, and changes nothing else. Blocks. */
final class ChangeChecker {
    private static final String QUOTA = "quota-backend-bytes";

    private final MemberParts member;
    private final MemberValues values;
    private final Map<ChoiceSubject, Optional<String>> change;
    private final ChoiceTranslation translation;
    private final List<RolledOutChoice> choices = new ArrayList<>();
    /** By the name of a bundle. */
    private final Map<String, String> signers = new HashMap<>();
    private final Map<ChoiceSubject, String> replaced = new HashMap<>();
    private final List<String> steps = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private ChangeImpact impact = ChangeImpact.NONE;

    private ChangeChecker(MemberParts member, Map<ChoiceSubject, Optional<String>> change, ClusterChoices target) {
        this.member = member;
        this.values = member.values();
        this.change = change;
        translation = new ChoiceTranslation(target, values.config().name());
    }

    /** @param target the cluster's choices with the change */
    static MemberCheck check(MemberParts member, Map<ChoiceSubject, Optional<String>> change, ClusterChoices target) {
        ChangeChecker checker = new ChangeChecker(member, change, target);
        change.forEach((subject, value) -> member.policy().refusal(subject, value).ifPresentOrElse(checker.problems::add, () -> checker.check(subject, value)));
        if (checker.problems.isEmpty()) {
            checker.checkEffect();
        }
        if (checker.impact == ChangeImpact.CODE && checker.values.bundle("corruption").filter(bundle -> bundle.now().state() == RunState.RUNNING).isEmpty()) {
            checker.problems.add("the trial of a jar or an engine needs the bundle corruption to compare the data; run: rollout start corruption");
        }
        return new MemberCheck(checker.impact, checker.steps, checker.problems.stream().distinct().toList(), checker.replaced);
    }

    private void check(ChoiceSubject subject, Optional<String> value) {
        try {
            switch (subject.kind()) {
                case JAR -> checkJar(subject, value);
                case SETTING, STATE -> {
                    if (subject.kind() == Kind.SETTING && value.isPresent() && bringsCode() && !values.config().flags().containsKey(subject.name())) {
                        step(ChangeImpact.BUNDLE, "sets --" + subject.name() + " to '" + value.get() + "'");
                    } else {
                        choices.addAll(translation.of(subject));
                    }
                }
                case ENGINE -> checkEngine(value);
                case RELEASE -> value.ifPresent(version -> steps.add("reports the version " + version));
            }
        } catch (ChangeFailedException | CodeRefusedException | IOException refused) {
            problems.add(refused.getMessage());
        }
    }

    private void step(ChangeImpact of, String text) {
        impact = impact.max(of);
        steps.add(text);
    }

    /** True if the change has a jar, which may bring flags, bundles and engines that the member does not know yet. */
    private boolean bringsCode() {
        return change.entrySet().stream().anyMatch(entry -> entry.getKey().kind() == Kind.JAR && entry.getValue().isPresent());
    }

    private void checkJar(ChoiceSubject subject, Optional<String> value) throws CodeRefusedException, IOException {
        String name = subject.name();
        Optional<Path> file = member.fileFor(name, value);
        choices.addAll(translation.ofJar(subject, file));
        Optional<JarValue> jar = value.map(JarValue::parse);
        if (jar.isPresent() && file.isEmpty()) {
            steps.add("keeps the installation's " + name + ", which is not older than " + jar.get().version());
        } else if (jar.isPresent() && values.keptFile(name, jar.get()).isEmpty()) {
            boolean runs = values.bundle(name).filter(known -> known.now().state() != RunState.RUNNING).isEmpty();
            signers.put(name, ", signed by " + member.obtain(name, jar.get()).signer()
                    + (runs || change.containsKey(ChoiceSubject.state(name)) ? "" : "; it stays stopped"));
        }
    }

    private void checkEngine(Optional<String> engine) throws ChangeFailedException {
        if (engine.isPresent() && !values.engine().equals(engine)) {
            step(ChangeImpact.CODE, bringsCode() && !member.engine().swaps().engines().contains(engine.get()) ? "swaps the storage engine to " + engine.get()
                    : member.engine().check(engine.get()));
        }
    }

    private void checkEffect() {
        try {
            ChoiceEffect effect = values.choices().check(choices);
            effect.steps().forEach(step -> step(switch (step.action()) {
                case SET -> ChangeImpact.SETTING;
                case RESTART, START, STOP -> ChangeImpact.BUNDLE;
                case UPDATE -> ChangeImpact.CODE;
            }, step.text() + (step.action() == ChoiceEffect.Action.UPDATE ? signers.getOrDefault(step.name(), "") : "")));
            steps.addAll(effect.notes());
            problems.addAll(effect.refusals());
            Optional.ofNullable(effect.values().get(QUOTA)).flatMap(this::refusalOfQuota).ifPresent(problems::add);
            change.keySet().forEach(subject -> ChoiceTranslation.subject(subject).map(effect.replaced()::get).ifPresent(flag -> replaced.put(subject, flag)));
        } catch (BadFlagException refused) {
            problems.add(refused.getMessage());
        }
    }

    /** A trial of such a quota would stop the writes of the whole cluster until it has failed. */
    private Optional<String> refusalOfQuota(String value) {
        // The quota 0 stands for the default.
        long limitBytes = Flags.parse(Map.of(QUOTA, value)).storage().quotaBytes();
        long neededBytes = values.board().read().running().map(running -> running.storage().inUseBytes()).orElse(0L);
        return Optional.of("--" + QUOTA + "=" + value + " would refuse the writes of clients; it has to be above " + neededBytes + " bytes")
                .filter(_ -> limitBytes > 0 && limitBytes <= neededBytes && !value.equals(values.config().flags().get(QUOTA)));
    }
}
