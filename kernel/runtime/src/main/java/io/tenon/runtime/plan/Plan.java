package io.tenon.runtime.plan;

import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.deploy.ChoiceStatus.Standing;
import io.tenon.api.deploy.PlannedBundle.Importance;
import io.tenon.api.deploy.PlannedBundle.RunState;
import io.tenon.api.status.Lack;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The jar of each bundle, whether it runs, and why. A start and a live change both carry out such a plan (ADR 17). All maps have symbolic names as keys.
 *
 * @param bundles   those of the installation first, in their order
 * @param choices   those of jars and states, with their standings
 * @param warnings  conflicts and outdated jars
 * @param errors    mistakes in the profile or the flags, which end a start
 * @param obstacles protections that have no usable jar; a start serves no client while there is one
 */
public record Plan(Map<String, Entry> bundles, List<RankedChoice> choices, Map<String, String> warnings, List<String> errors, List<Lack> obstacles) {
    /** Why a bundle has its state. */
    public enum Ground {
        PROFILE,
        /** The operator has brought its jar. */
        JAR,
        /** It runs only if a flag is set. */
        AWAITS_FLAG,
        /** A word of {@code --tenon-bundles}. */
        BUNDLES_FLAG,
        /** Its switch is off, or is set to its default. */
        SWITCH,
        /** A flag asks for its feature. */
        STARTING_FLAG,
        /** A flag asks for it as a protection, so no lasting choice stops it. */
        PROTECTING_FLAG,
        LASTING_CHOICE,
        TEMPORARY_CHOICE,
        /** A temporary choice stops a protection that the next start runs. */
        SUSPENDED_PROTECTION,
        /** The member, its data or another bundle needs it. */
        NEEDED
    }

    /** @param text the same for operators, in a few words */
    public record Reason(Ground ground, String text) {
    }

    /**
     * One bundle.
     *
     * @param flag  the flag that names the bundle; empty if there is none
     * @param level it starts when the framework has reached this start level
     */
    public record Entry(BundleJar jar, RunState state, Reason reason, String flag, Importance importance, int level) {
    }

    /**
     * The facts that decide the jars.
     *
     * @param folder  the content of each file of the folder {@code deploy}, by name, if it is a trusted bundle; empty if the folder cannot be used
     * @param copies  the trusted jars that choices name, by digest
     * @param failed  the reason for each jar that cannot be used, by digest
     * @param engines the engine that has the data, both engines of a running swap, and after the boot that of a trial's previous store; none in a new directory
     */
    public record Inputs(Installation installation, Optional<Map<String, Optional<BundleJar>>> folder, Choices stored, Choices temporary,
                         Map<String, BundleJar> copies, Map<String, String> failed, Set<String> engines) {
        Choices choices() {
            return new ChoiceState(stored, temporary).inForce();
        }

        boolean isUsable(BundleJar jar) {
            return !failed.containsKey(jar.digest());
        }

        public List<BundleJar> folderJars() {
            return folder.stream().flatMap(files -> files.values().stream()).flatMap(Optional::stream).toList();
        }
    }

    /**
     * The flags that concern bundles. Bundles have the names that operators use.
     *
     * @param words    of {@code --tenon-bundles}
     * @param started  the flag that starts a bundle
     * @param declared the declarations of flags
     * @param given    the names of the flags that the operator has set, also to their defaults
     */
    public record Request(String profile, List<String> words, Map<String, String> started, Map<String, BundleFlags> declared, Map<String, String> flags,
                          List<String> given) {
        public static Request of(NodeConfig config, List<String> given) {
            return new Request(config.text("profile"), Stream.of(config.text("tenon-bundles").split("[,\\s]+")).filter(word -> !word.isEmpty()).toList(),
                    DeclaredFlags.startedBundles(config), DeclaredFlags.bundles().stream().collect(Collectors.toMap(BundleFlags::bundle, flags -> flags)),
                    Map.copyOf(config.flags()), given);
        }
    }

    /** A pure function: it reads no file, clock or framework. */
    public static Plan of(Inputs inputs, Request request) {
        Plan plan = new StateSelection(inputs, request, new JarSelection(inputs)).plan();
        plan.checkInvariants();
        return plan;
    }

    /** @throws IllegalStateException the selection has a bug */
    private void checkInvariants() {
        bundles.forEach((name, entry) -> require(entry.state != RunState.STOPPED || entry.importance != Importance.ESSENTIAL
                || entry.reason.ground == Ground.TEMPORARY_CHOICE, name, "is essential, and is stopped for good"));
        for (RankedChoice ranked : choices) {
            Choices.Choice choice = ranked.choice();
            String name = choice.subject();
            List<RankedChoice> counting = choices.stream().filter(other -> other.counts() && other.choice().hasSubjectOf(choice)).toList();
            require(counting.size() <= 1, name, "has several choices that count");
            require(ranked.standing() != Standing.HIDDEN || counting.stream().allMatch(winner -> winner.choice().scope().compareTo(choice.scope()) > 0),
                    name, "has a choice that a wider one hides");
            find(name).filter(entry -> ranked.counts() && entry.level > Installation.KERNEL_LEVEL)
                    .map(entry -> choice.kind() == Choices.Kind.STATE ? entry.state.name() : entry.jar.digest())
                    .ifPresent(planned -> require(planned.equals(choice.value()), name, "differs from the choice that counts"));
        }
    }

    private static void require(boolean invariant, String bundle, String violation) {
        if (!invariant) {
            throw new IllegalStateException("the plan is inconsistent: the bundle " + bundle + " " + violation);
        }
    }

    /** The jars of the plan. They do not depend on the flags, which can be read only when the jars have declared them. */
    public static List<BundleJar> jars(Inputs inputs) {
        return List.copyOf(new JarSelection(inputs).jars.values());
    }

    public Optional<Entry> find(String symbolicName) {
        return Optional.ofNullable(bundles.get(symbolicName));
    }

    /** The bundle that operators call so. */
    public Optional<Entry> named(String name) {
        return bundles.values().stream().filter(entry -> entry.jar.name().text().equals(name)).findFirst();
    }

    public RunState state(String symbolicName) {
        return find(symbolicName).map(Entry::state).orElse(RunState.ABSENT);
    }

    /** Empty for a jar of the installation, and for an unknown bundle. */
    public String digest(String symbolicName) {
        return find(symbolicName).map(entry -> entry.jar.digest()).orElse("");
    }
}
