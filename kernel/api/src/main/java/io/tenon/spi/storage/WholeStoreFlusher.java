package io.tenon.spi.storage;

/** Marks a {@link StorageEngine} whose {@link EngineSession#flush} writes all rows. The kernel then asks for no flush that would only shorten the next start. */
public interface WholeStoreFlusher {
}
