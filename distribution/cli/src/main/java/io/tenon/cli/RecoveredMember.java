package io.tenon.cli;

import io.tenon.api.config.NodeConfig;
import io.tenon.api.disk.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A data directory that a bundle has made while the process was an applicant (ADR 52). The framework runs in the applicant's folder {@code member}, so only
 * the launcher can replace that folder.
 *
 * @param directory in a folder of the node's data directory that has nothing else of value
 */
record RecoveredMember(Path directory) {

    /** Replaces the data of the stopped applicant; durable on return. A crash leaves either the recovered member or an applicant. */
    void putInPlace(NodeConfig config) throws IOException {
        Path member = config.dataDirectory().resolve("member");
        if (DataDirectorySetup.hasLog(config)) {
            throw new IOException("the recovered data in " + directory + " is not used, because " + member + " has a log");
        }
        try {
            DurableFiles.deleteTree(member);
            DurableFiles.rename(directory.resolve("member"), member);
            DurableFiles.deleteTree(directory.getParent());
        } catch (IOException failure) {
            throw new IOException("cannot move the recovered data from " + directory + " to " + member + ": " + failure, failure);
        }
    }
}
