package io.tenon.api.deploy;

import io.tenon.api.deploy.ChoiceStatus.Scope;
import io.tenon.api.deploy.ChoiceStatus.Subject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The plan of a node's bundles, and the operator's choices in it (ADR 17, ADR 101). Provided by the kernel as a slot. Thread-safe.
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

    /**
     * The scope and the author of a local command.
     *
     * @param scope {@link Scope#KEPT}, which is durable when the change returns as done, or {@link Scope#UNTIL_RESTART}
     */
    record Origin(Scope scope, String author) {
        /** For a change until the next start that no operator has asked for by name. */
        public static final Origin TEMPORARY = new Origin(Scope.UNTIL_RESTART, "");

        public Origin {
            if (scope.isRolledOut()) {
                throw new IllegalArgumentException("a local command cannot make a choice with the scope " + scope);
            }
            author = author.isEmpty() ? "an operator" : author;
        }

        /** True if the choice outlasts a restart. */
        public boolean isKept() {
            return scope == Scope.KEPT;
        }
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
    DeployOutcome start(String bundle, Origin origin);

    /** Stops a bundle. To keep the stop is refused if the next start would have to run the bundle. A stop until the restart is made whatever it ends. */
    DeployOutcome stop(String bundle, Origin origin);

    /** As {@link Deployments#update(String, Path)}. A jar that is to be kept has to meet the rules of {@code conf/deploy.conf}. */
    DeployOutcome update(String bundle, Path jar, Origin origin);

    /** Installs a bundle until the restart, without starting it. Refused if a bundle of its name is installed. */
    DeployOutcome install(Path jar);

    /** Removes a bundle until the restart. Refused for the engine that has the data, and for a bundle whose packages are in use. */
    DeployOutcome uninstall(String bundle);

    /** Keeps the value that the caller has just given to a {@code LiveFlag}; {@link #set} does both. Later starts use it, until the flag itself is changed. */
    DeployOutcome keepSetting(String flag, String value, String author);

    /**
     * Validates new values of flags together, and changes nothing. A size in bytes may have a unit, also in a flag of etcd. Blocks like a change.
     *
     * @throws io.tenon.api.config.BadFlagException a flag is unknown or is read only at a start, or a value is invalid
     */
    ChoiceEffect checkSettings(Map<String, String> values);

    /** Changes flags while the node serves. If a bundle fails with the new values, all flags go back. The switch of a bundle starts or stops it. */
    DeployOutcome set(Map<String, String> values, Origin origin);

    /** The choices of all scopes, by subject, and the narrowest first. */
    List<ChoiceStatus> choices();

    /** Removes the kept and the temporary choices for the bundle or flag of this name, and carries out the resulting plan. Those of rollouts stay. */
    DeployOutcome reset(String name);

    /** As {@link #reset(String)}, for one subject. A bundle that loses its state keeps its jar, and the other way round. */
    DeployOutcome reset(Subject subject);

    /**
     * Finds out what the trial of these choices would do, and changes nothing. Blocks like a change.
     *
     * @throws io.tenon.api.config.BadFlagException the member cannot have these choices
     */
    ChoiceEffect check(List<RolledOutChoice> change);

    /**
     * Puts choices of a rollout in force until {@link #endTrial}, {@link #adopt} or the next start. They hide the temporary choices of their subjects. The
     * subjects are one jar, one state, or any number of flags.
     */
    DeployOutcome tryOut(List<RolledOutChoice> change);

    /** Takes back the trial of these subjects. Done if there is none. */
    DeployOutcome endTrial(Set<Subject> subjects);

    /** As {@link #tryOut}, but durable when it returns as done. A choice that is new to this member ends the temporary one of its subject. */
    DeployOutcome adopt(List<RolledOutChoice> change);
}
