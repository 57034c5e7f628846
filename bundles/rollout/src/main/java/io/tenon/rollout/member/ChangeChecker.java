package io.tenon.rollout.member;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.Flags;
import io.tenon.api.deploy.BundleChoices.SettingsEffect;
import io.tenon.api.deploy.PlannedBundle;
import io.tenon.api.deploy.PlannedBundle.RunState;
import io.tenon.rollout.code.CodeRefusedException;
import io.tenon.rollout.code.SignedJars;
import io.tenon.rollout.record.ChangeImpact;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ChoiceSubject.Kind;
import io.tenon.rollout.record.JarValue;
import io.tenon.rollout.record.MemberCheck;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Finds out what one change would do to this member. It fetches the jars, and changes nothing else. Blocks. */
final class ChangeChecker {
    private static final String QUOTA = "quota-backend-bytes";

    private final MemberParts member;
    private final MemberValues values;
    private final Map<ChoiceSubject, Optional<String>> change;
    private final Map<String, String> settings = new TreeMap<>();
    private final List<String> steps = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private ChangeImpact impact = ChangeImpact.NONE;

    private ChangeChecker(MemberParts member, Map<ChoiceSubject, Optional<String>> change) {
        this.member = member;
        this.values = member.values();
        this.change = change;
    }

    static MemberCheck check(MemberParts member, Map<ChoiceSubject, Optional<String>> change) {
        ChangeChecker checker = new ChangeChecker(member, change);
        change.forEach((subject, value) -> member.policy().refusal(subject, value).ifPresentOrElse(checker.problems::add, () -> checker.check(subject, value)));
        checker.checkSettings();
        if (checker.impact == ChangeImpact.CODE && checker.values.bundle("corruption").filter(bundle -> bundle.now().state() == RunState.RUNNING).isEmpty()) {
            checker.problems.add("the trial of a jar or an engine needs the bundle corruption to compare the data; run: rollout start corruption");
        }
        return new MemberCheck(checker.impact, checker.steps, checker.problems.stream().distinct().toList());
    }

    private void check(ChoiceSubject subject, Optional<String> value) {
        try {
            if (value.isEmpty()) {
                checkRemoval(subject);
                return;
            }
            switch (subject.kind()) {
                case JAR -> checkJar(subject.name(), JarValue.parse(value.get()));
                case SETTING -> settings.put(subject.name(), value.get());
                case STATE -> checkState(subject.name(), value.get());
                case ENGINE -> checkEngine(value.get());
                case RELEASE -> steps.add("reports the version " + value.get());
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

    private void checkRemoval(ChoiceSubject subject) {
        if (values.kept(subject).isPresent()) {
            boolean isPlain = subject.kind() == Kind.SETTING && DeclaredFlags.owner(subject.name()).isEmpty();
            step(subject.kind() == Kind.JAR ? ChangeImpact.CODE : isPlain ? ChangeImpact.SETTING : ChangeImpact.BUNDLE,
                    "drops the choice for " + subject + ", so its own configuration applies");
            values.configured().apply(subject.name()).filter(_ -> subject.kind() == Kind.SETTING).flatMap(value -> refusalOfWrites(subject.name(), value))
                    .ifPresent(problems::add);
        }
    }

    private void checkJar(String name, JarValue value) throws CodeRefusedException, IOException {
        Optional<PlannedBundle> bundle = values.bundle(name);
        if (bundle.flatMap(values::jar).equals(Optional.of(value)) && values.kept(ChoiceSubject.jar(name)).isPresent()) {
            return;
        } else if (member.isSuperseded(name, value)) {
            steps.add("keeps the installation's " + name + ", which is not older than " + value.version());
            return;
        }
        SignedJars.Jar jar = member.obtain(name, value);
        boolean runs = bundle.filter(known -> known.now().state() != RunState.RUNNING).isEmpty();
        step(ChangeImpact.CODE, bundle.map(known -> "updates " + name + " from " + known.now().version() + " to ").orElse("installs " + name + " ")
                + value.version() + ", signed by " + jar.signer() + (runs || change.containsKey(ChoiceSubject.state(name)) ? "" : "; it stays stopped"));
    }

    private void checkState(String name, String state) throws ChangeFailedException {
        Optional<PlannedBundle> bundle = values.bundle(name);
        boolean runs = state.equals(ChoiceSubject.RUNNING);
        if (bundle.isEmpty() && change.getOrDefault(ChoiceSubject.jar(name), Optional.empty()).isEmpty()) {
            throw new ChangeFailedException("there is no bundle " + name);
        } else if (bundle.isPresent()) {
            ChangeFailedException.requireDone(values.choices().checkState(bundle.get().name().symbolicName(), runs ? RunState.RUNNING : RunState.STOPPED));
        }
        if (!bundle.map(MemberValues::state).equals(Optional.of(state))) {
            step(ChangeImpact.BUNDLE, (runs ? "starts " : "stops ") + name);
        }
    }

    private void checkEngine(String engine) throws ChangeFailedException {
        if (!values.engine().equals(Optional.of(engine))) {
            step(ChangeImpact.CODE, bringsCode() && !member.engine().swaps().engines().contains(engine) ? "swaps the storage engine to " + engine
                    : member.engine().check(engine));
        }
    }

    /** A trial of such a quota would stop the writes of the whole cluster until it has failed. */
    private Optional<String> refusalOfWrites(String flag, String value) {
        if (!flag.equals(QUOTA) || value.equals(values.config().flags().get(flag))) {
            return Optional.empty();
        }
        // The quota 0 stands for the default.
        long limitBytes = Flags.parse(Map.of(flag, value)).storage().quotaBytes();
        long neededBytes = values.board().read().running().map(running -> running.storage().inUseBytes()).orElse(0L);
        return Optional.of("--" + flag + "=" + value + " would refuse the writes of clients; it has to be above " + neededBytes + " bytes")
                .filter(_ -> limitBytes <= neededBytes);
    }

    private void checkSettings() {
        Map<String, String> now = values.config().flags();
        List<String> ofNewCode = settings.keySet().stream().filter(flag -> bringsCode() && !now.containsKey(flag)).toList();
        ofNewCode.forEach(flag -> step(ChangeImpact.BUNDLE, "sets --" + flag + " to '" + settings.remove(flag) + "'"));
        if (settings.isEmpty()) {
            return;
        }
        try {
            SettingsEffect effect = values.choices().checkSettings(settings);
            effect.values().entrySet().stream().filter(flag -> !flag.getValue().equals(now.get(flag.getKey()))).forEach(flag ->
                    step(ChangeImpact.SETTING, "sets --" + flag.getKey() + " from '" + now.get(flag.getKey()) + "' to '" + flag.getValue() + "'"));
            effect.values().forEach((flag, value) -> refusalOfWrites(flag, value).ifPresent(problems::add));
            effect.unprotected().forEach((bundle, refusal) -> {
                if (!Optional.of(ChoiceSubject.RUNNING).equals(change.get(ChoiceSubject.state(bundle)))) {
                    problems.add(refusal);
                }
            });
            if (!effect.restarts().isEmpty()) {
                step(ChangeImpact.BUNDLE, "starts, stops or restarts " + String.join(", ", effect.restarts()));
            }
            steps.addAll(effect.notes());
        } catch (BadFlagException refused) {
            problems.add(refused.getMessage());
        }
    }
}
