package io.tenon.backup.archive;

import io.tenon.api.NodeTimeoutException;
import io.tenon.api.RefusedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;

/** Describes a failure in one line for the operator. */
public final class FailureText {

    private FailureText() {
    }

    /** The exceptions of the file system have only a path as their message. */
    public static String of(Throwable failure) {
        return switch (failure) {
            case UncheckedIOException wrapper -> of(wrapper.getCause());
            case NoSuchFileException missing -> missing.getFile() + " does not exist";
            case AccessDeniedException denied -> "the user " + System.getProperty("user.name") + " has no permission for " + denied.getFile();
            case FileSystemException other when other.getReason() == null -> other.toString();
            case IOException explained when explained.getMessage() != null -> explained.getMessage();
            case RefusedException refused -> refused.refusal().text();
            case NodeTimeoutException late -> late.getMessage();
            default -> failure.toString();
        };
    }
}
