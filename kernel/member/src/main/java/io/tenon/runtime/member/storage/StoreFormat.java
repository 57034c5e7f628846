package io.tenon.runtime.member.storage;

import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.StorageEngine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the older versions of an engine from files that a newer one may have migrated. MANIFEST gets the newer format before that version sees the files,
 * so a crash in a migration is covered too. Calls block on the disk.
 *
 * @param store the store that MANIFEST names, or the previous store of its trial
 */
public record StoreFormat(EngineDirectory directory, Manifest store, StorageEngine engine) {
    private static final Logger LOG = LoggerFactory.getLogger(StoreFormat.class);

    /** Why this version of the engine must not open the store. */
    public Optional<String> refusal() {
        return store.formatVersion() <= engine.formatVersion() ? Optional.empty() : Optional.of("storage engine " + engine.id() + " writes format "
                + engine.formatVersion() + ", but " + directory.folder(store) + " has format " + store.formatVersion() + "; deploy a newer storage bundle");
    }

    /** Opens the store. If a newer version fails before it has changed a file, the store keeps its format, so that the update can be rolled back. */
    public EngineSession open(EngineGenerations.Opening opening) throws IOException {
        Optional<String> refusal = refusal();
        if (refusal.isPresent()) {
            throw new IOException(refusal.get());
        }
        if (store.formatVersion() == engine.formatVersion() || engine.keepsFormat(store.formatVersion())) {
            return opening.open();
        }
        List<String> before = fileStamps();
        Manifest manifest = directory.manifest().orElseThrow();
        directory.replaceManifest(raised(manifest));
        try {
            EngineSession session = opening.open();
            LOG.info("the store has a newer format, which older versions of its engine cannot open engine={} format={} before={}", engine.id(),
                    engine.formatVersion(), store.formatVersion());
            return session;
        } catch (IOException | RuntimeException | LinkageError failure) {
            try {
                if (fileStamps().equals(before)) {
                    directory.replaceManifest(manifest);
                }
            } catch (IOException staysRaised) {
                failure.addSuppressed(staysRaised);
            }
            throw failure;
        }
    }

    private Manifest raised(Manifest named) {
        return named.generation() == store.generation() ? new Manifest(named.engine(), engine.formatVersion(), named.generation(), named.previous())
                : named.withPrevious(named.previous().map(kept -> new Manifest.Previous(raised(kept.store()), kept.maxLogBytes())));
    }

    /** The name, identity, size and time of each file and folder of the store. */
    private List<String> fileStamps() throws IOException {
        List<String> stamps = new ArrayList<>();
        Optional<Path> database = directory.etcdDatabase().filter(file -> engine.keepsEtcdDatabase() && Files.exists(file));
        try (Stream<Path> files = Files.walk(directory.folder(store).toRealPath())) {
            for (Path file : Stream.concat(files, database.stream()).sorted().toList()) {
                BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
                stamps.add(file + " " + found.fileKey() + " " + found.size() + " " + found.lastModifiedTime());
            }
        } catch (UncheckedIOException unreadable) {
            throw unreadable.getCause();
        }
        return stamps;
    }
}
