package io.tenon.api.deploy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The plan of a node's bundles, and the operator's choices in it (ADR 17). Provided by the kernel as a slot. Thread-safe.
 *
 * <p>Queries return at once. Changes run one at a time, together with those of {@link Deployments}, and block until they are over: never call them from a
 * loop. A change that is not done leaves the choices as they were. A bundle is named by its symbolic name.
 */
@ProviderType
public interface BundleChoices {
    /**
     * A file, relative to the data directory, with the symbolic name of a stopped bundle. The node deletes the file and starts that bundle until its next
     * start. This works without any bundle that takes commands. Create the file by a rename.
     */
    String START_REQUEST = "member/tenon/start-bundle";

    /** How long a choice lasts. */
    enum Lifetime {
        UNTIL_RESTART,
        /** The choice is durable in the data directory when the change returns as done. */
        KEPT
    }

    /**
     * A kept choice.
     *
     * @param name   of the bundle, as operators read it, or of the flag
     * @param choice {@code start}, {@code stop}, {@code update VERSION} or {@code set VALUE}; a secret value is hidden
     * @param note   its conflict with the flags or the installation; empty if there is none
     */
    record KeptChoice(String name, String choice, String note) {
    }

    /** Every bundle that has a usable jar, also those of the installation that are not installed in the framework. */
    List<PlannedBundle> bundles();

    /**
     * Why a jar can never replace the installation's version of its bundle: it was built for another minor release. The text is the rest of a sentence about
     * the jar. Blocks on the disk.
     */
    Optional<String> misfit(Path jar) throws IOException;

    /** Blocks like a change until the changes that are under way have ended. Until then, queries describe the state before them. */
    DeployOutcome awaitChanges();

    /** One line for each conflict, outdated jar or change that waits. The log has each of them as a warning. */
    List<String> warnings();

    /** Starts a bundle and those that it needs. A bundle of the installation is installed first, if necessary. */
    DeployOutcome start(String bundle, Lifetime lifetime);

    /** Stops a bundle. To keep the stop is refused if the next start would have to run the bundle. A stop until the restart is made whatever it ends. */
    DeployOutcome stop(String bundle, Lifetime lifetime);

    /** As {@link Deployments#update(String, Path)}. A jar that is to be kept has to meet the rules of {@code conf/deploy.conf}. */
    DeployOutcome update(String bundle, Path jar, Lifetime lifetime);

    /** Installs a bundle until the restart, without starting it. Refused if a bundle of its name is installed. */
    DeployOutcome install(Path jar);

    /** Removes a bundle until the restart. Refused for the engine that has the data, and for a bundle whose packages are in use. */
    DeployOutcome uninstall(String bundle);

    /** Keeps the value that the caller has just given to a {@code LiveFlag}; {@link #set} does both. Later starts use it, until the flag itself is changed. */
    DeployOutcome keepSetting(String flag, String value);

    /**
     * What a change of flags would do.
     *
     * @param values      by flag, normalized as {@code NodeConfig.flags()} would have them
     * @param restarts    the names of the bundles that would start, stop or restart, as operators read them
     * @param notes       one line for each thing that the operator should know, such as that only the leader uses a flag
     * @param unprotected by the name of a stopped protection, the reason why a command should refuse a new value for it: the operator would rely on it
     */
    record SettingsEffect(Map<String, String> values, List<String> restarts, List<String> notes, Map<String, String> unprotected) {
    }

    /**
     * Validates new values of flags together, and changes nothing. A size in bytes may have a unit, also in a flag of etcd. Blocks like a change.
     *
     * @throws io.tenon.api.config.BadFlagException a flag is unknown or is read only at a start, or a value is invalid
     */
    SettingsEffect checkSettings(Map<String, String> values);

    /** Changes flags while the node serves. If a bundle fails with the new values, all flags go back. */
    DeployOutcome set(Map<String, String> values, Lifetime lifetime);

    /** The outcome that a kept {@link #start} or {@link #stop} would have, unless the bundle itself fails. Changes nothing. */
    DeployOutcome checkState(String bundle, PlannedBundle.RunState wanted);

    /** Removes the choices of these bundles and flags that last only until the restart, and carries out the resulting plan. Done if there is none. */
    DeployOutcome revert(Set<String> names);

    /** The kept choices, by name. */
    List<KeptChoice> kept();

    /**
     * Removes the kept choices with this {@linkplain KeptChoice#name name}, and carries out the resulting plan. A flag gets its configured value again.
     */
    DeployOutcome reset(String name);

    /** As {@link #reset(String)}, for one choice of {@link #kept}. A bundle that loses its kept state keeps its kept jar, and the other way round. */
    DeployOutcome reset(KeptChoice choice);
}
