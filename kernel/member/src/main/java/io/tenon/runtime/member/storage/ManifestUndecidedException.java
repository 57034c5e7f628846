package io.tenon.runtime.member.storage;

import java.io.IOException;
import java.nio.file.Path;

/** The replacement of MANIFEST failed in such a way that a start may find the old one or the new one. The folders of both must be kept. */
public final class ManifestUndecidedException extends IOException {
    private static final long serialVersionUID = 1L;

    public ManifestUndecidedException(Path manifest, IOException cause) {
        super(manifest + " may or may not have been replaced: " + cause.getMessage(), cause);
    }
}
