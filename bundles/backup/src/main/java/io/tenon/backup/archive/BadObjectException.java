package io.tenon.backup.archive;

import java.io.IOException;

/** An object of the backup is missing, truncated or changed. Another attempt would fail in the same way. */
public final class BadObjectException extends IOException {
    private static final long serialVersionUID = 1L;

    private final String name;

    /** @param fault continues the sentence that begins with the name */
    BadObjectException(String name, String fault) {
        super("the object " + name + " " + fault);
        this.name = name;
    }

    /** With its timeline and folders. */
    public String name() {
        return name;
    }
}
