package io.tenon.members;

import io.tenon.api.encryption.Keyring;
import io.tenon.runtime.member.encryption.EncryptedStore;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.StorageEngine;
import java.nio.file.Path;

/** An engine as a member with a key uses it, for the contract suites. */
record EncryptedEngine(StorageEngine engine) implements StorageEngine {

    @Override
    public String id() {
        return engine.id();
    }

    @Override
    public int formatVersion() {
        return engine.formatVersion();
    }

    @Override
    public EngineSession open(Path folder, EngineOptions options) throws EngineException {
        return EncryptedStore.open(engine, folder, options, Keyring.of(MemberKey.FIRST.dataKey().orElseThrow()));
    }
}
