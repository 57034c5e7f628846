package io.tenon.api.deploy;

import java.nio.file.Path;
import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Replaces bundles while the node serves. A new version must pass a self-check in time; otherwise it is rolled back to what ran before. One
 * change at a time, in the order of the calls. Provided by the kernel as a slot. Calls block until the change is over: never call this from a
 * loop.
 *
 * <p>Changes last until the node's next start. {@link BundleChoices} can keep them.
 */
@ProviderType
public interface Deployments {

    /**
     * Reads a bundle's jar again from its original location, and updates the bundle with it.
     *
     * @param bundle symbolic name, such as {@code io.tenon.mvcc}
     */
    DeployOutcome update(String bundle);

    /**
     * Replaces a bundle with this jar, or installs and starts it when there is none of that name. The file is copied first and not read
     * again. Its owner is not checked, since the caller is trusted.
     *
     * @param bundle symbolic name, which the jar has to have too; for a bundle that is not there yet, any name of it ({@link BundleName})
     */
    DeployOutcome update(String bundle, Path jar);

    /**
     * Stops and starts a running bundle as an update does, but with the jar that it has: no file is read, and no choice is made. A bundle that does not run is
     * refused, and so are the kernel and the libraries.
     *
     * @param bundle symbolic name
     */
    DeployOutcome restart(String bundle);

    /** The files of the folder {@code deploy}, by name, and what became of each. Does not wait for a running change. */
    List<DeployedFile> files();
}
