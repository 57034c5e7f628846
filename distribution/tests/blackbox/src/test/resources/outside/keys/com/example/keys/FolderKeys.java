package com.example.keys;

import io.tenon.spi.encryption.KeyProvider;
import io.tenon.spi.encryption.MasterKey;
import java.io.IOException;
import java.nio.file.Path;

/** A key service whose keys are the files of the folder that the environment names. */
public final class FolderKeys implements KeyProvider {

    @Override
    public String scheme() {
        return "folder";
    }

    @Override
    public MasterKey key(String name) throws IOException {
        return MasterKey.read(Path.of(System.getenv("KEYS_FOLDER"), name));
    }
}
