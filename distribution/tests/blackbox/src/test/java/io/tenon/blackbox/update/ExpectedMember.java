package io.tenon.blackbox.update;

import static io.tenon.blackbox.update.OperatedBundle.DELETE_LIMIT;
import static io.tenon.blackbox.update.OperatedBundle.MVSTORE;
import static io.tenon.blackbox.update.OperatedBundle.ROCKSDB;
import static io.tenon.blackbox.update.OperatedBundle.RULES;
import static io.tenon.blackbox.update.OperatedBundle.V2;

import io.tenon.api.deploy.ChoiceStatus.Scope;
import io.tenon.blackbox.update.OperatorStep.BundleStep;
import io.tenon.blackbox.update.OperatorStep.FailedStart;
import io.tenon.blackbox.update.OperatorStep.KillDuring;
import io.tenon.blackbox.update.OperatorStep.ResetSetting;
import io.tenon.blackbox.update.OperatorStep.SetSetting;
import io.tenon.blackbox.update.OperatorStep.StartMember;
import io.tenon.blackbox.update.OperatorStep.StopMember;
import io.tenon.blackbox.update.OperatorStep.SwapEngine;
import io.tenon.blackbox.update.OperatorStep.UpgradeInstallation;
import io.tenon.blackbox.update.OperatorStep.UseFlags;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The state that a list of steps has to leave a member in. It shares no code with the kernel's plan. Not changed after its construction. */
final class ExpectedMember {
    private final Map<OperatedBundle, ExpectedBundle> bundles = new EnumMap<>(OperatedBundle.class);
    private UseFlags flags;
    private OperatedBundle engine;
    private boolean isStopped;
    private Optional<String> keptSetting = Optional.empty();
    private Optional<String> temporarySetting = Optional.empty();

    /** @param steps the first one is {@link UseFlags}. A step that a kill has interrupted counts as done */
    ExpectedMember(List<OperatorStep> steps) {
        Stream.of(OperatedBundle.values()).forEach(bundle -> bundles.put(bundle, new ExpectedBundle(bundle)));
        flags = (UseFlags) steps.getFirst();
        engine = flags.flagged().contains(ROCKSDB) ? ROCKSDB : MVSTORE;
        steps.forEach(this::apply);
    }

    private void apply(OperatorStep step) {
        switch (step) {
            case BundleStep change -> of(change.bundle()).apply(change);
            case SetSetting set -> {
                temporarySetting = Optional.of(set.value());
                keptSetting = set.lifetime() == Scope.KEPT ? temporarySetting : keptSetting;
            }
            case ResetSetting _ -> {
                keptSetting = Optional.empty();
                temporarySetting = Optional.empty();
            }
            case SwapEngine swap -> engine = swap.engine();
            case UpgradeInstallation upgrade -> upgrade.bundles().forEach(bundle -> of(bundle).upgrade(upgrade.version()));
            case UseFlags next -> {
                keptSetting = keptSetting.filter(_ -> next.setting().equals(flags.setting()));
                flags = next;
                bundles.values().forEach(bundle -> bundle.use(next));
            }
            case KillDuring kill -> {
                apply(kill.step());
                apply(new StopMember());
            }
            case StopMember _, StartMember _, FailedStart _ -> {
                temporarySetting = Optional.empty();
                bundles.values().forEach(ExpectedBundle::endTemporaryChoices);
            }
        }
        isStopped = step instanceof StopMember || (isStopped && !(step instanceof StartMember));
        if (isStopped) {
            of(engine).noteStepOfStoppedMember();
        } else {
            bundles.values().forEach(bundle -> bundle.noteEngine(engine));
        }
    }

    ExpectedBundle of(OperatedBundle bundle) {
        return bundles.get(bundle);
    }

    UseFlags flags() {
        return flags;
    }

    OperatedBundle engine() {
        return engine;
    }

    boolean hasKeptSetting() {
        return keptSetting.isPresent();
    }

    String setting() {
        return temporarySetting.or(() -> keptSetting).orElse(flags.setting());
    }

    boolean forbids(GuardedWrite write) {
        return switch (write) {
            case FILTERED_PUT -> of(RULES).mustRun();
            case PROTECTED_DELETE -> of(DELETE_LIMIT).mustRun() && flags.flagged().contains(DELETE_LIMIT);
            case V2_PUT -> of(V2).mustNotRun();
        };
    }
}
