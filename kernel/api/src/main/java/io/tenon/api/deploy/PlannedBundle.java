package io.tenon.api.deploy;

import java.nio.file.Path;
import java.util.Map;

/**
 * A bundle in the plan of a node. The framework has its present state.
 *
 * @param headers      of the manifest of its present jar
 * @param afterRestart the plan of a start with the same flags and the same installation
 */
public record PlannedBundle(BundleName name, Map<String, String> headers, Importance importance, Decision now, Decision afterRestart) {
    /** What the member loses when the bundle stops. */
    public enum Importance {
        /** The member cannot serve without it: a part of every node, or the engine that has the data. */
        ESSENTIAL,
        /** It refuses or records requests, and a start serves no client before it runs. */
        PROTECTION,
        OPTIONAL
    }

    /** Whether a bundle runs. One that is absent is not installed in the framework. */
    public enum RunState { RUNNING, STOPPED, ABSENT }

    /** Where a jar comes from. */
    public enum JarSource {
        INSTALLATION,
        /** The folder {@code deploy}. */
        FOLDER,
        /** The node's own copy of a jar that is still needed, although its file was removed or is unusable. */
        COPY,
        /** An update that is kept in the data directory. */
        KEPT,
        /** An update that ends at the next start. */
        TEMPORARY
    }

    /**
     * The jar and the state of a bundle.
     *
     * @param reason for the state, in a few words: "profile full", "--enable-v2", "kept choice", "needed by shell"
     */
    public record Decision(String version, JarSource source, Path file, RunState state, String reason) {
    }
}
