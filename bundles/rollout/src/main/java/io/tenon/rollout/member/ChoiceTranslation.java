package io.tenon.rollout.member;

import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.deploy.ChoiceStatus;
import io.tenon.api.deploy.ChoiceStatus.Scope;
import io.tenon.api.deploy.ChoiceStatus.Subject;
import io.tenon.api.deploy.PlannedBundle.RunState;
import io.tenon.api.deploy.RolledOutChoice;
import io.tenon.rollout.record.ChoiceOrigin;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ChoiceSubject.Kind;
import io.tenon.rollout.record.ClusterChoices;
import io.tenon.rollout.record.ClusterChoices.Entry;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Puts the cluster's choices for one member into the kernel's terms. Each list has a choice or a removal for both scopes of a rollout. */
record ChoiceTranslation(ClusterChoices cluster, String member) {
    /** Empty for the engine and the release, which are no choices of the kernel. */
    static Optional<Subject> subject(ChoiceSubject of) {
        ChoiceSubject subject = of.withoutSwitch();
        return switch (subject.kind()) {
            case JAR -> Optional.of(new Subject(ChoiceStatus.Kind.JAR, subject.name()));
            case SETTING -> Optional.of(new Subject(ChoiceStatus.Kind.SETTING, subject.name()));
            case STATE -> Optional.of(new Subject(ChoiceStatus.Kind.STATE, subject.name()));
            case ENGINE, RELEASE -> Optional.empty();
        };
    }

    /** The opposite of {@link #subject}. */
    static ChoiceSubject ofKernel(Subject subject) {
        return switch (subject.kind()) {
            case JAR -> ChoiceSubject.jar(subject.name());
            case SETTING -> ChoiceSubject.setting(subject.name());
            case STATE -> ChoiceSubject.state(subject.name());
        };
    }

    /** For a setting or a state. The member needs the choice for all beside its exception, because a changed flag may override only one of them. */
    List<RolledOutChoice> of(ChoiceSubject subject) {
        return Stream.of(ClusterChoices.ALL_MEMBERS, member).map(holder -> {
            Optional<Entry> entry = entry(subject.withoutSwitch(), holder);
            return choice(subject, holder, entry.map(ChoiceTranslation::value), entry.map(Entry::origin).orElse(ChoiceOrigin.UNKNOWN));
        }).toList();
    }

    /** @param file of the jar that holds for this member; empty if it needs none */
    List<RolledOutChoice> ofJar(ChoiceSubject subject, Optional<Path> file) {
        Optional<Entry> entry = cluster.entry(subject, member).or(() -> cluster.entry(subject, ClusterChoices.ALL_MEMBERS));
        return Stream.of(ClusterChoices.ALL_MEMBERS, member).map(holder -> choice(subject, holder,
                entry.filter(chosen -> chosen.member().equals(holder)).flatMap(_ -> file).map(Path::toString), entry.map(Entry::origin).orElse(ChoiceOrigin.UNKNOWN)))
                .toList();
    }

    /** A record of the release 0.4.0 may have a choice for the switch of a bundle. One for the bundle itself counts over it. */
    private Optional<Entry> entry(ChoiceSubject subject, String holder) {
        return cluster.entry(subject, holder)
                .or(() -> cluster.entries().stream().filter(entry -> entry.member().equals(holder) && entry.subject().withoutSwitch().equals(subject)).findFirst());
    }

    private static String value(Entry entry) {
        if (entry.subject().kind() == Kind.SETTING && DeclaredFlags.switchedBy(entry.subject().name()).isEmpty()) {
            return entry.value();
        }
        return (entry.subject().valueWithoutSwitch(entry.value()).equals(ChoiceSubject.RUNNING) ? RunState.RUNNING : RunState.STOPPED).name();
    }

    private RolledOutChoice choice(ChoiceSubject subject, String holder, Optional<String> value, ChoiceOrigin origin) {
        return new RolledOutChoice(subject(subject).orElseThrow(), holder.equals(ClusterChoices.ALL_MEMBERS) ? Scope.CLUSTER : Scope.EXCEPTION, value,
                origin.author(), origin.unchangedFor(member));
    }
}
