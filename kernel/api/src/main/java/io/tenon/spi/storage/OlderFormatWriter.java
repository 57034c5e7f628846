package io.tenon.spi.storage;

import java.nio.file.Path;

/**
 * A {@link StorageEngine} that can also create stores in its older formats. A snapshot from the leader then gets the format of the store that it replaces, so
 * that a member stays readable for the release before until an operator migrates it.
 */
public interface OlderFormatWriter {

    /** Whether {@link #create} takes this format. */
    boolean writesFormat(int formatVersion);

    /**
     * As {@link StorageEngine#open} for an empty folder, with a store in this format.
     *
     * @throws EngineException the environment failed; the message says what the operator can do
     */
    EngineSession create(Path folder, EngineOptions options, int formatVersion) throws EngineException;
}
