package io.tenon.runtime.member.encryption;

import io.tenon.api.config.NodeConfig;
import io.tenon.api.encryption.KeyFlags;
import io.tenon.api.encryption.KeyRecord;
import io.tenon.api.encryption.KeyRecord.RecordedKey;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.encryption.MissingKeyException;
import io.tenon.api.status.Lack;
import io.tenon.runtime.member.bootstrap.StartRefusedException;
import io.tenon.runtime.member.folder.DataDirectory;
import io.tenon.runtime.member.seat.DeployedProviders;
import io.tenon.spi.encryption.DataKey;
import io.tenon.spi.encryption.Encryption;
import io.tenon.spi.encryption.KeyProvider;
import io.tenon.spi.encryption.MasterKey;
import io.tenon.spi.history.HistoryKeeper;
import io.tenon.spi.log.LogStore;
import io.tenon.spi.storage.StorageEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a member's {@link Keyring} and its {@link KeyRecord} in step with its flags (ADR 102). The record is durable before a key is used, and loses a key
 * before the keyring does. Thread-safe; all methods but the accessors may block on the disk or on a provider of keys.
 */
public final class DirectoryKeys {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryKeys.class);

    private final NodeConfig config;
    private final DeployedProviders providers;
    private final Path folder;
    private final Keyring keyring = new Keyring();
    /** By id. It has each key of the record. */
    private final Map<String, ReplaceableKey> keys = new ConcurrentHashMap<>();
    private volatile State state = new State(KeyRecord.PLAIN, 0);
    private volatile boolean isLoaded;
    private boolean isRecordNew;

    /** @param changes counts the changes of the current key, so that a rewrite knows whether it is still valid */
    record State(KeyRecord record, long changes) {
    }

    public DirectoryKeys(NodeConfig config, DeployedProviders providers) {
        this.config = config;
        this.providers = providers;
        folder = DataDirectory.of(config).engines();
    }

    public Keyring keyring() {
        return keyring;
    }

    State state() {
        return state;
    }

    /** True once the keyring has the keys of the data directory, which needs no provider if there are none. */
    public synchronized boolean isLoaded() {
        isLoaded = isLoaded || KeyFlags.source(config).isEmpty() && Files.notExists(folder.resolve(KeyRecord.FILE));
        return isLoaded;
    }

    /**
     * Reads the keys for a start. A refusal changes no file. Called again when a provider arrives.
     *
     * @param engine of the store
     * @return the provider that the start waits for
     */
    public synchronized Optional<Lack> load(StorageEngine engine, Contents contents) throws IOException, StartRefusedException {
        if (isLoaded) {
            return Optional.empty();
        }
        String source = KeyFlags.source(config);
        KeyRecord recorded = contents == Contents.NONE ? KeyRecord.PLAIN : KeyRecord.read(folder);
        if (!source.isEmpty() && engine.keepsEtcdDatabase()) {
            throw new StartRefusedException(EncryptedStore.refusal(engine) + "; give a new member another --tenon-storage-engine, or start without the key"
                    + KeyFlags.declared().flatMap(KeyFlags::formerFlag).filter(_ -> !recorded.equals(KeyRecord.PLAIN)).map(", which you give in --"::concat).orElse("")
                    + ", and run 'storage swap mvstore'");
        }
        try {
            RecordedKey wanted = read(source);
            KeyRecord next = contents == Contents.NONE ? new KeyRecord(wanted, List.of()) : withFormerKeys(recorded, wanted).changedTo(wanted);
            if (contents == Contents.DATABASE_OF_ETCD || contents == Contents.NONE && hasEarlierData(wanted)) {
                next = next.changedTo(RecordedKey.NONE).changedTo(wanted);
            }
            isRecordNew = recorded.equals(KeyRecord.PLAIN);
            use(next);
        } catch (MissingProviderException missing) {
            return Optional.of(new Lack(missing.provider, "the start", missing.getMessage()));
        } catch (IOException unavailable) {
            throw new StartRefusedException(unavailable.getMessage() + recorded.describe().map("; the data directory is encrypted with "::concat).orElse(""));
        }
        isLoaded = true;
        return Optional.empty();
    }

    /** Lets {@link #load} begin again, for a directory without data. */
    public synchronized void unload() {
        isLoaded = false;
    }

    /** The data of a directory. A database of etcd is plain, whatever the record says. */
    public enum Contents { NONE, LOG_OR_STORE, DATABASE_OF_ETCD }

    private boolean hasEarlierData(RecordedKey current) throws IOException {
        return Files.exists(config.dataDirectory().resolve(HistoryKeeper.FOLDER)) || !FileRewrite.copies(DataDirectory.of(config), current).isEmpty();
    }

    /** A start that had no record has guessed it. If the files need another key, that guess must not keep the next start from giving it. */
    public synchronized void onStartFailed(Throwable failure) throws IOException {
        if (isRecordNew && Stream.iterate(failure, Objects::nonNull, Throwable::getCause).anyMatch(MissingKeyException.class::isInstance)) {
            KeyRecord.PLAIN.write(folder);
        }
    }

    /** Reads the other keys of a record, and returns it with their present sources. */
    private KeyRecord withFormerKeys(KeyRecord recorded, RecordedKey wanted) throws IOException {
        String formerSource = KeyFlags.formerSource(config);
        boolean needsFormer = recorded.all().anyMatch(key -> key.isKey() && !keys.containsKey(key.id()));
        if (recorded.equals(KeyRecord.PLAIN)) {
            // The record may have been lost during a rotation.
            return formerSource.isEmpty() || !wanted.isKey() ? recorded : recorded.changedTo(read(formerSource));
        }
        // The flag may stay when its file is gone.
        Optional<RecordedKey> former = formerSource.isEmpty() || !needsFormer ? Optional.empty() : Optional.of(read(formerSource));
        if (!recorded.admits(wanted) && former.filter(recorded::admits).isEmpty()) {
            throw new IOException("the start was given " + wanted.describe() + former.map(key -> " and " + key.describe()).orElse("") + KeyFlags.declared()
                    .map(flags -> ". Give the directory's key in --" + flags.flag() + flags.formerFlag().map(flag -> ", or in --" + flag
                            + " to change it or to turn encryption off").orElse("")).orElse(""));
        }
        List<RecordedKey> found = new ArrayList<>();
        for (RecordedKey key : recorded.all().toList()) {
            if (key.isKey() && !keys.containsKey(key.id()) && !read(key.source()).id().equals(key.id())) {
                throw new IOException(key.source() + " no longer has the key " + key.id() + ", which a change of the key still needs");
            }
            found.add(former.filter(given -> given.id().equals(key.id())).orElse(key));
        }
        return new KeyRecord(found.getFirst(), found.subList(1, found.size()));
    }

    /**
     * Makes the key of the flag the current one, if it is another one. Without a provider of the cipher, this happens when one arrives.
     *
     * @param engines of the store, and of that to which a trial can return
     * @throws IOException the key cannot be used; nothing has changed
     */
    public void follow(List<StorageEngine> engines) throws IOException {
        String source = KeyFlags.source(config);
        if (!isPending() || !source.isEmpty() && providers.first(Encryption.class).isEmpty()) {
            return;
        }
        Optional<StorageEngine> unfit = engines.stream().filter(engine -> !source.isEmpty() && engine.keepsEtcdDatabase()).findFirst();
        if (unfit.isPresent()) {
            throw new IOException(EncryptedStore.refusal(unfit.get()) + "; run 'storage " + (engines.size() > 1 ? "accept" : "swap mvstore") + "' first");
        }
        synchronized (this) {
            use(state.record.changedTo(readOrRecall(source)).temporarily());
        }
    }

    /** The way back from a failed change must not depend on the former key's source. But a source that has a new key now means that one. */
    private RecordedKey readOrRecall(String source) throws IOException {
        try {
            return read(source);
        } catch (IOException unavailable) {
            return state.record.all().filter(key -> key.source().equals(source)).findFirst().orElseThrow(() -> unavailable);
        }
    }

    /** True if the flag names another source than that of the current key. */
    boolean isPending() {
        return isLoaded && !KeyFlags.source(config).equals(state.record.current().source());
    }

    /** As {@link #isPending()}, if the flag names this source. */
    boolean isPending(String source) {
        return isPending() && KeyFlags.source(config).equals(source);
    }

    /**
     * Gives the keys to a new version of the cipher.
     *
     * @throws IOException it does not fit the member's files
     */
    public void replaceCipher(Encryption provider) throws IOException {
        for (ReplaceableKey key : keys.values()) {
            key.replaceWith(provider);
        }
    }

    /**
     * Records that the next start will have the current key, if that is so.
     *
     * @param nextSource that of the next start
     */
    synchronized void settle(String nextSource) throws IOException {
        if (state.record.isTemporary() && nextSource.equals(state.record.current().source())) {
            use(new KeyRecord(state.record.current(), state.record.former()));
        }
    }

    /**
     * Drops the former keys, unless the next start needs them.
     *
     * @param rewritten all files have the current key of the state with this number of changes
     */
    synchronized void dropFormerKeys(long rewritten) throws IOException {
        if (state.changes == rewritten && !state.record.isTemporary() && !state.record.former().isEmpty()) {
            use(new KeyRecord(state.record.current(), List.of()));
        }
    }

    private void use(KeyRecord next) throws IOException {
        if (!next.equals(KeyRecord.PLAIN) || Files.exists(folder.resolve(KeyRecord.FILE))) {
            DataDirectory.of(config).create();
            next.write(folder);
        }
        keyring.set(Optional.ofNullable(keys.get(next.current().id())), next.former().stream().filter(RecordedKey::isKey).<DataKey>map(key -> keys.get(key.id())).toList());
        keys.keySet().retainAll(next.all().map(RecordedKey::id).toList());
        if (!next.all().toList().equals(state.record.all().toList())) {
            LOG.info("keys of the data directory key={} source=\"{}\" former={}", next.current().id(), next.current().source(),
                    next.former().stream().map(RecordedKey::id).toList());
        }
        state = new State(next, state.changes + (next.current().id().equals(state.record.current().id()) ? 0 : 1));
    }

    /** Adds the key of a source to {@link #keys}. */
    private RecordedKey read(String source) throws IOException {
        if (source.isEmpty()) {
            return RecordedKey.NONE;
        }
        String bundle = KeyFlags.declared().map(flags -> "the bundle " + flags.bundle()).orElse("a bundle for encryption");
        Encryption cipher = providers.first(Encryption.class)
                .orElseThrow(() -> new MissingProviderException("a cipher",
                        "the data directory needs " + bundle + ", which does not run; add it to --tenon-bundles"));
        for (LogStore log : providers.all(LogStore.class)) {
            requireSupport(log);
        }
        ReplaceableKey key = new ReplaceableKey(master(source), cipher);
        keys.putIfAbsent(key.id(), key);
        return new RecordedKey(key.id(), source);
    }

    /** @throws IOException this version of the log would write plain entries */
    public static void requireSupport(LogStore log) throws IOException {
        if (!log.supportsEncryption()) {
            throw new IOException("this version of the log's bundle knows no encryption");
        }
    }

    private MasterKey master(String source) throws IOException {
        Optional<String> scheme = KeyFlags.scheme(source);
        if (scheme.isEmpty()) {
            return MasterKey.read(Path.of(source));
        }
        KeyProvider provider = providers.all(KeyProvider.class).stream().filter(one -> scheme.get().equals(one.scheme())).findFirst()
                .orElseThrow(() -> new MissingProviderException("a provider of keys for " + scheme.get(), "no running bundle provides the key " + source));
        try {
            return Objects.requireNonNull(provider.key(source.substring(scheme.get().length() + 1)), "the provider has returned no key");
        } catch (IOException failure) {
            throw new IOException("the key " + source + " is not available: " + failure.getMessage(), failure);
        } catch (RuntimeException | LinkageError bug) {
            LOG.warn("a provider of keys has failed source=\"{}\"", source, bug);
            throw new IOException("the key " + source + " is not available: " + bug, bug);
        }
    }

    /** The reason why the next start could not read this key from its file. */
    Optional<String> fileProblem(RecordedKey key) {
        try {
            MasterKey found = MasterKey.read(Path.of(key.source()));
            return Optional.ofNullable(keys.get(key.id())).filter(loaded -> !loaded.isOf(found)).map(_ -> key.source() + " has another key now");
        } catch (IOException unreadable) {
            return Optional.of(unreadable.getMessage());
        }
    }

    /** A start waits for the provider, and a change is refused. */
    private static final class MissingProviderException extends IOException {
        private static final long serialVersionUID = 1L;
        private final String provider;

        MissingProviderException(String provider, String message) {
            super(message);
            this.provider = provider;
        }
    }
}
