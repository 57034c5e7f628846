package io.tenon.runtime.plan;

import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.deploy.ChoiceStatus;
import io.tenon.api.deploy.ChoiceStatus.Scope;
import io.tenon.api.deploy.ChoiceStatus.Subject;
import io.tenon.api.deploy.PlannedBundle.Importance;
import io.tenon.api.deploy.PlannedBundle.JarSource;
import io.tenon.api.deploy.PlannedBundle.RunState;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The operator's choices, and the node's records of the jars that have run. There is at most one entry for a kind, a subject and a scope. */
public record Choices(List<Choice> all) {
    public static final Choices NONE = new Choices(List.of());

    /** The first three kinds are the operator's. The subject is the symbolic name of a bundle, and the value is the digest of a jar, unless stated here. */
    public enum Kind {
        /** The value is a {@code RunState}. The base is the flag that named the bundle when the choice was made. */
        STATE,
        /** The base is the installation's version at that time. For a temporary update, it is the digest of the jar that it has replaced. */
        UPDATE,
        /** The subject is a flag, and the base is its configured value at that time. */
        SETTING,
        /** The last jar of the folder that has worked. */
        DEPLOYED,
        /** The jar of an additional bundle on which the data or other bundles may depend. */
        PROVIDER,
        /** The subject is the digest of a jar of the folder that has never worked, and without which the member has served. */
        REJECTED
    }

    /** A detail of an entry; {@code docs/formats/choices.md} describes each. */
    public enum Fact { NAME, BASE, VERSION, FILE, OWNER, PROTECTS, ENGINES, AUTHOR, REMOVED }

    /** One entry. */
    public record Choice(Kind kind, String subject, String value, Map<Fact, String> facts, Scope scope) {
        /** An entry of the member's own file. */
        public Choice(Kind kind, String subject, String value, Map<Fact, String> facts) {
            this(kind, subject, value, facts, Scope.KEPT);
        }

        /** Empty if the entry lacks the fact. */
        public String fact(Fact name) {
            return facts.getOrDefault(name, "");
        }

        public Choice with(Fact name, String text) {
            Map<Fact, String> changed = new HashMap<>(facts);
            changed.put(name, text);
            return new Choice(kind, subject, value, Map.copyOf(changed), scope);
        }

        /** Format 1 has no fact for the author, so a kept choice has it as its owner. The author of a kept jar is the owner of its file. */
        public Choice by(Scope other, String author) {
            Choice scoped = new Choice(kind, subject, value, facts, other);
            return other != Scope.KEPT ? scoped.with(Fact.AUTHOR, author) : facts.containsKey(Fact.OWNER) ? scoped : scoped.with(Fact.OWNER, author);
        }

        /** Empty for a choice of the release 0.4.0. */
        public String author() {
            return fact(scope == Scope.KEPT ? Fact.OWNER : Fact.AUTHOR);
        }

        /** Stands for the absence of this choice, in a trial or an adoption. */
        public Choice removal() {
            return with(Fact.REMOVED, "true");
        }

        public boolean isRemoval() {
            return facts.containsKey(Fact.REMOVED);
        }

        public boolean hasSubjectOf(Choice other) {
            return kind == other.kind && subject.equals(other.subject);
        }

        boolean hasPlaceOf(Choice other) {
            return hasSubjectOf(other) && scope == other.scope;
        }

        /** The subject as operators read it; empty for the node's own records. */
        public Optional<Subject> shownSubject() {
            return switch (kind) {
                case STATE -> Optional.of(new Subject(ChoiceStatus.Kind.STATE, facts.getOrDefault(Fact.NAME, subject)));
                case UPDATE -> Optional.of(new Subject(ChoiceStatus.Kind.JAR, facts.getOrDefault(Fact.NAME, subject)));
                case SETTING -> Optional.of(new Subject(ChoiceStatus.Kind.SETTING, subject));
                case DEPLOYED, PROVIDER, REJECTED -> Optional.empty();
            };
        }

        /** True for an operator's choice for the bundle or flag of this name. The flags of compaction are one subject, and so are a switch and its bundle. */
        public boolean isCalled(String name) {
            return shownSubject().filter(shown -> shown.name().equals(name) || subject.equals(name) || switch (shown.kind()) {
                case JAR -> false;
                case SETTING -> ChosenFlags.COMPACTION.containsAll(List.of(name, subject)) || DeclaredFlags.switchedBy(subject).equals(Optional.of(name));
                case STATE -> DeclaredFlags.switchedBy(name).equals(Optional.of(shown.name()));
            }).isPresent();
        }
    }

    /** The choice of a state, in the knowledge of the present flags. */
    public static Choice state(Plan.Entry bundle, RunState state) {
        return new Choice(Kind.STATE, bundle.jar().symbolicName(), state.name(), Map.of(Fact.NAME, bundle.jar().name().text(), Fact.BASE, bundle.flag()));
    }

    public static Choice keptUpdate(BundleJar jar, Optional<BundleJar> shipped, String owner) {
        return new Choice(Kind.UPDATE, jar.symbolicName(), jar.digest(), Map.of(Fact.NAME, jar.name().text(), Fact.VERSION, jar.version().toString(),
                Fact.BASE, shipped.map(other -> other.version().toString()).orElse(""), Fact.PROTECTS, String.valueOf(jar.guards()), Fact.OWNER, owner));
    }

    public static Choice temporaryUpdate(BundleJar jar, Plan.Inputs now) {
        return new Choice(Kind.UPDATE, jar.symbolicName(), jar.digest(), Map.of(Fact.NAME, jar.name().text(), Fact.VERSION, jar.version().toString(),
                Fact.FILE, jar.file().toString(), Fact.BASE, new JarSelection(now).lastingDigests.getOrDefault(jar.symbolicName(), "")));
    }

    /**
     * With the records of a jar that runs and has passed its self-check.
     *
     * @param engines the ids of its engines; empty if the installation has the bundle too
     */
    public Choices withWorking(Plan.Entry entry, String owner, Optional<List<String>> engines) {
        BundleJar jar = entry.jar();
        Choices result = jar.source() != JarSource.FOLDER ? this : with(new Choice(Kind.DEPLOYED, jar.symbolicName(), jar.digest(), Map.of(Fact.OWNER, owner,
                Fact.NAME, jar.name().text(), Fact.FILE, jar.file().toString(), Fact.PROTECTS, String.valueOf(entry.importance() == Importance.PROTECTION))));
        String origin = jar.source() == JarSource.KEPT ? of(Kind.UPDATE).stream().filter(update -> update.value.equals(jar.digest()))
                .map(update -> update.fact(Fact.OWNER)).findFirst().orElse(owner) : owner;
        return engines.filter(ids -> jar.source() != JarSource.COPY && !(ids.isEmpty() && jar.manifest().offers().isEmpty())).map(ids -> result.with(
                new Choice(Kind.PROVIDER, jar.symbolicName(), jar.digest(), Map.of(Fact.OWNER, origin, Fact.ENGINES, String.join(",", ids))))).orElse(result);
    }

    /** With the record that the member serves without exactly these jars. A jar that has worked is not rejected. */
    public Choices withRejected(Set<String> digests) {
        Choices result = without(choice -> choice.kind == Kind.REJECTED);
        for (String digest : digests) {
            result = hasJar(digest) ? result : result.with(new Choice(Kind.REJECTED, digest, "", Map.of()));
        }
        return result;
    }

    /** Without the records of bundles that the operator has removed. If the file of a record is gone, another file with its bundle takes that place. */
    public Choices pruned(Plan.Inputs in, Plan plan) {
        // A bundle that has worked may come back, and need its providers again.
        boolean isComplete = in.folder().isPresent() && in.failed().keySet().stream().noneMatch(this::hasJar);
        Choices result = without(choice -> isComplete && choice.kind == Kind.PROVIDER && plan.find(choice.subject).isEmpty());
        for (Choice last : of(Kind.DEPLOYED)) {
            List<String> files = in.folderJars().stream().filter(jar -> jar.symbolicName().equals(last.subject)).map(jar -> jar.file().toString()).toList();
            if (!JarSelection.hasUnusableFile(last, in) && !files.contains(last.fact(Fact.FILE))) {
                result = files.isEmpty() ? result.without(last::equals) : result.with(last.with(Fact.FILE, files.getLast()));
            }
        }
        return result;
    }

    public boolean hasJar(String digest) {
        return all.stream().anyMatch(choice -> choice.value.equals(digest));
    }

    static Choices of(Stream<Choice> entries) {
        return new Choices(entries.sorted(Comparator.comparing(Choice::subject).thenComparing(Choice::kind).thenComparing(Choice::scope)).toList());
    }

    public List<Choice> of(Kind kind) {
        return all.stream().filter(choice -> choice.kind == kind).toList();
    }

    /** The entry with the narrowest scope. */
    public Optional<Choice> find(Kind kind, String subject) {
        return of(kind).stream().filter(choice -> choice.subject.equals(subject)).max(Comparator.comparing(Choice::scope));
    }

    /** The narrowest choice of a rollout for the subject of another choice. */
    Optional<Choice> rolledOut(Choice of) {
        return all.stream().filter(choice -> choice.hasSubjectOf(of) && choice.scope.isRolledOut()).max(Comparator.comparing(Choice::scope));
    }

    public Choices with(Choice added) {
        return of(Stream.concat(without(added::hasPlaceOf).all.stream(), Stream.of(added)));
    }

    public Choices without(Predicate<Choice> removed) {
        return new Choices(all.stream().filter(removed.negate()).toList());
    }
}
