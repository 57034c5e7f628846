package io.tenon.runtime.host.deploy;

import io.tenon.api.deploy.FailedJarsFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The jars of the folder that were rolled back, or with which the node could not start, in a file of the data directory. The next start
 * leaves them out, so that a jar in the folder never keeps a node from starting. A jar that
 * changes, or is touched while the node runs, is tried again. Thread-safe.
 */
final class FailedJars {
    private static final Logger LOG = LoggerFactory.getLogger(FailedJars.class);
    /** Read by the launcher, which then starts the framework once more. */
    private static final String AGAIN_PROPERTY = "tenon.deploy.again";

    private final Path file;

    FailedJars(Path file) {
        this.file = file;
    }

    /** Reason by digest. */
    synchronized Map<String, String> read() {
        try {
            return FailedJarsFile.read(file);
        } catch (IOException unreadable) {
            LOG.warn("cannot read the list of failed jars, so they are tried again file=\"{}\" reason=\"{}\"", file, unreadable.getMessage());
            return new TreeMap<>();
        }
    }

    synchronized void add(Collection<String> digests, String reason) {
        Map<String, String> failed = read();
        digests.forEach(digest -> failed.put(digest, OneLine.of(reason)));
        write(failed);
    }

    /** The node stops because of one of these; it is not known which. */
    synchronized void endsNode(Collection<String> digests, String reason) {
        add(digests, reason);
        if (read().keySet().containsAll(digests)) {
            LOG.warn("the node could not start with the jars of the deploy folder, and restarts without them reason=\"{}\"", OneLine.of(reason));
            startAnew();
        }
    }

    /** Makes the launcher restart the node after its end. */
    static void startAnew() {
        System.setProperty(AGAIN_PROPERTY, "true");
    }

    /** This jar works after all. */
    synchronized void forget(String digest) {
        Map<String, String> failed = read();
        if (failed.remove(digest) != null) {
            write(failed);
        }
    }

    /** Drops all jars that are no longer in the folder. */
    synchronized void retain(Collection<String> digests) {
        Map<String, String> failed = read();
        if (failed.keySet().retainAll(digests)) {
            write(failed);
        }
    }

    private void write(Map<String, String> failed) {
        try {
            if (failed.isEmpty()) {
                Files.deleteIfExists(file);
            } else {
                Files.write(file, failed.entrySet().stream().map(one -> one.getKey() + " " + one.getValue()).toList());
            }
        } catch (IOException unwritable) {
            LOG.error("cannot write the list of failed jars file=\"{}\" reason=\"{}\"", file, unwritable.getMessage());
        }
    }
}
