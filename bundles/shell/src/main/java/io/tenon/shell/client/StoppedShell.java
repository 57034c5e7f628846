package io.tenon.shell.client;

import io.tenon.api.deploy.BundleChoices;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.function.Consumer;

/**
 * The way back from {@code stop shell}. That command leaves a marker with the symbolic name of the stopped bundle, which tells a stopped shell from one that
 * has not opened yet or is switched off. The client gives the kernel a copy of the marker as a request to start the bundle.
 */
public final class StoppedShell {
    /** Relative to the data directory. */
    public static final String MARKER = "member/tenon/shell-stopped";

    private StoppedShell() {
    }

    /**
     * Asks a running node to start its shell, if that was stopped. Does not wait.
     *
     * @param notice gets a sentence for the operator before the request is made
     */
    static void requestStart(Path socket, Consumer<String> notice) throws IOException {
        Path data = socket.toAbsolutePath().resolve("../../../..").normalize();
        Path marker = data.resolve(MARKER);
        if (!Files.isRegularFile(marker, LinkOption.NOFOLLOW_LINKS) || !NodeConnection.isNodeRunning(socket) || NodeConnection.isListening(socket)) {
            return;
        }
        notice.accept("the node runs, but its shell was stopped; starting the shell again");
        // The constant is compiled into this class: the client runs without the kernel's jar.
        Path request = data.resolve(BundleChoices.START_REQUEST);
        Path unfinished = request.resolveSibling(request.getFileName() + "." + ProcessHandle.current().pid());
        try {
            // The copy keeps the owner, so the node can read the request of root.
            Files.copy(marker, unfinished, StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING, LinkOption.NOFOLLOW_LINKS);
            Files.move(unfinished, request);
        } catch (FileAlreadyExistsException requestedByAnotherClient) {
            Files.delete(unfinished);
        } catch (IOException failure) {
            Files.deleteIfExists(unfinished);
            // The marker is gone if the shell has started meanwhile.
            if (Files.exists(marker)) {
                throw new IOException("cannot write " + request + ": " + failure, failure);
            }
        }
    }
}
