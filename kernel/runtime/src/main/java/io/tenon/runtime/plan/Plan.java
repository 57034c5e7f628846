package io.tenon.runtime.plan;

import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.NodeConfig;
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
 * @param warnings  conflicts and outdated jars
 * @param errors    mistakes in the profile or the flags, which end a start
 * @param obstacles protections that have no usable jar; a start serves no client while there is one
 */
public record Plan(Map<String, Entry> bundles, Map<String, String> warnings, List<String> errors, List<Lack> obstacles) {
    /**
     * One bundle.
     *
     * @param flag  the flag that names the bundle; empty if there is none
     * @param level it starts when the framework has reached this start level
     */
    public record Entry(BundleJar jar, RunState state, String reason, String flag, Importance importance, int level) {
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
        return new StateSelection(inputs, request, new JarSelection(inputs)).plan();
    }

    /** The jars of the plan. They do not depend on the flags, which can be read only when the jars have declared them. */
    public static List<BundleJar> jars(Inputs inputs) {
        return List.copyOf(new JarSelection(inputs).jars.values());
    }

    public Optional<Entry> find(String symbolicName) {
        return Optional.ofNullable(bundles.get(symbolicName));
    }

    public RunState state(String symbolicName) {
        return find(symbolicName).map(Entry::state).orElse(RunState.ABSENT);
    }

    /** Empty for a jar of the installation, and for an unknown bundle. */
    public String digest(String symbolicName) {
        return find(symbolicName).map(entry -> entry.jar.digest()).orElse("");
    }
}
