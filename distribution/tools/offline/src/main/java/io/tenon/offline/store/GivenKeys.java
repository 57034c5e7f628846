package io.tenon.offline.store;

import io.tenon.api.encryption.KeyFlags;
import io.tenon.api.encryption.KeyRecord;
import io.tenon.offline.sealed.SealedFileSystem;
import io.tenon.spi.command.CommandException;
import io.tenon.spi.encryption.DataKey;
import io.tenon.spi.encryption.Encryption;
import io.tenon.spi.encryption.MasterKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys that the operator has named (ADR 102). An encrypted directory is opened only with one of its own keys, and a new directory gets the first key. So
 * an encrypted directory never gives a plain one, unless the operator asks for that. Immutable; the methods block on the disk, and change no file.
 */
public final class GivenKeys {
    public static final String OPTION = "--encryption-key-file";
    static final String PLAIN_OPTION = "--plain";
    /** The server's flag. */
    public static final String FLAG = "tenon-encryption-key-file";
    private static final Logger LOG = LoggerFactory.getLogger(GivenKeys.class);
    private static final int KEY_BYTES = 32;

    private final List<Named> given;
    private final Optional<SealedFileSystem> temporaryFiles;
    private final NewMembers newMembers;

    private enum NewMembers { PROTECTED, PLAIN }

    /** @param source as {@link KeyRecord.RecordedKey#source} */
    private record Named(DataKey key, String source) {
    }

    private GivenKeys(List<Named> given) throws IOException {
        this(given, given.isEmpty() ? Optional.empty() : Optional.of(newTemporaryFiles(KeyBundles.cipher())), NewMembers.PROTECTED);
    }

    private GivenKeys(List<Named> given, Optional<SealedFileSystem> temporaryFiles, NewMembers newMembers) {
        this.given = given;
        this.temporaryFiles = temporaryFiles;
        this.newMembers = newMembers;
    }

    private static SealedFileSystem newTemporaryFiles(Encryption cipher) {
        byte[] secret = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(secret);
        return new SealedFileSystem(cipher.dataKey(MasterKey.of(secret)));
    }

    /** @param sources files, or {@code SCHEME:NAME} */
    static GivenKeys read(List<String> sources) throws IOException {
        List<Named> keys = new ArrayList<>();
        for (String source : sources) {
            if (source.isEmpty()) {
                // A script with an unset variable must not write plain data.
                throw CommandException.badArguments(OPTION + " must not be empty");
            }
            keys.add(load(source));
        }
        return new GivenKeys(keys);
    }

    GivenKeys forPlainMembers() {
        return new GivenKeys(given, temporaryFiles, NewMembers.PLAIN);
    }

    public boolean isEmpty() {
        return given.isEmpty();
    }

    private static Named load(String source) throws IOException {
        Optional<String> scheme = KeyFlags.scheme(source);
        if (scheme.isPresent()) {
            return new Named(KeyBundles.cipher().dataKey(KeyBundles.provider(scheme.get()).key(source.substring(scheme.get().length() + 1))), source);
        }
        return new Named(KeyBundles.cipher().dataKey(MasterKey.read(Path.of(source))), Path.of(source).toAbsolutePath().toString());
    }

    /** The text comes from a file of others, and opening a named pipe would block. */
    private static Named loadRecorded(String source) throws IOException {
        if (KeyFlags.scheme(source).isEmpty() && (source.contains("\0") || !Files.isRegularFile(Path.of(source)))) {
            throw new IOException("there is no file " + source);
        }
        return load(source);
    }

    /** Encrypts temporary files also without a given key, if the installation has a cipher. */
    public GivenKeys withSealedTemporaryFiles() throws IOException {
        return new GivenKeys(given, KeyBundles.installedCipher().map(GivenKeys::newTemporaryFiles), newMembers);
    }

    /** Present if temporary files are encrypted. */
    public Optional<SealedFileSystem> temporaryFiles() {
        return temporaryFiles;
    }

    /**
     * The keys of a directory that is being made.
     *
     * @param chosen the source of the key that the member will adopt. It counts if no key is given, so that the data are not written plain until then
     * @throws CommandException the chosen key cannot be read
     */
    public MemberKeys forNewMember(Optional<String> chosen) throws CommandException {
        if (newMembers == NewMembers.PLAIN || given.isEmpty() && chosen.isEmpty()) {
            return MemberKeys.PLAIN;
        }
        GivenKeys keys;
        try {
            keys = given.isEmpty() ? new GivenKeys(List.of(loadRecorded(chosen.orElseThrow()))) : this;
        } catch (IOException unreadable) {
            throw refusal("the cluster's choices encrypt its members, but " + unreadable.getMessage());
        }
        Named first = keys.given.getFirst();
        return new MemberKeys(new KeyRecord(new KeyRecord.RecordedKey(first.key.id(), first.source), List.of()), List.of(first.key), keys.temporaryFiles);
    }

    /** Refuses a plain member from an encrypted snapshot, unless the operator has asked for one. Only an encrypted member saves such snapshots. */
    public void requireProtection(MemberKeys member) throws CommandException {
        if (!member.isEncrypted() && newMembers != NewMembers.PLAIN) {
            throw new CommandException("a snapshot is encrypted, and the new directory would not be; name its key with " + OPTION + ", or add " + PLAIN_OPTION);
        }
    }

    /**
     * The directory with its keys, for a command that only reads it. It has all given keys, in case that {@code KEYS} is lost.
     *
     * @throws IOException a key is missing; the message names its id
     */
    public MemberFolder forReading(MemberFolder folder) throws IOException {
        KeyRecord recorded = KeyRecord.read(folder.engines());
        return folder.with(new MemberKeys(recorded, withOthers(folder, recorded), temporaryFiles));
    }

    /** As {@link #forReading}, but the given keys may stand in for a damaged {@code KEYS}. The store and the log name their keys too. */
    public MemberFolder forRescue(MemberFolder folder) throws IOException {
        try {
            KeyRecord.read(folder.engines());
        } catch (IOException damaged) {
            if (given.isEmpty()) {
                throw new CommandException(folder.engines().resolve(KeyRecord.FILE) + " cannot be read; name all keys of the directory with " + OPTION);
            }
            LOG.warn("the file {} of an encrypted directory cannot be read, so only the given keys are used", KeyRecord.FILE);
            return folder.with(new MemberKeys(KeyRecord.PLAIN, given.stream().map(Named::key).toList(), temporaryFiles));
        }
        return forReading(folder);
    }

    /** As {@link #forReading}, with only the recorded keys: without {@code KEYS}, a change would write plain data into an encrypted directory. */
    public MemberFolder forChange(MemberFolder folder) throws IOException {
        MemberKeys keys = forReading(folder).keys();
        return folder.with(new MemberKeys(keys.recorded(), keys.all().stream().filter(key -> isIn(keys.recorded(), key)).toList(), temporaryFiles));
    }

    private static boolean isIn(KeyRecord recorded, DataKey key) {
        return recorded.all().anyMatch(one -> one.id().equals(key.id()));
    }

    /** The given keys, and those of a change that is not finished. */
    private List<DataKey> withOthers(MemberFolder folder, KeyRecord recorded) throws CommandException {
        List<DataKey> keys = new ArrayList<>(given.stream().map(Named::key).toList());
        if (recorded.describe().isPresent() && keys.stream().noneMatch(key -> isIn(recorded, key))) {
            throw refusal(folder.member() + " is encrypted with " + recorded.describe().orElseThrow() + (keys.isEmpty() ? "" : ", and not with the given key "
                    + keys.stream().map(DataKey::id).collect(Collectors.joining(" or "))));
        }
        for (KeyRecord.RecordedKey other : recorded.all().filter(KeyRecord.RecordedKey::isKey).toList()) {
            if (keys.stream().noneMatch(key -> key.id().equals(other.id()))) {
                keys.add(atRecordedPlace(folder, other));
            }
        }
        return keys;
    }

    private static DataKey atRecordedPlace(MemberFolder folder, KeyRecord.RecordedKey needed) throws CommandException {
        String need = folder.member() + " is in a change of its key, and also needs the key " + needed.id() + ", but ";
        DataKey key;
        try {
            key = loadRecorded(needed.source()).key;
        } catch (IOException unreadable) {
            throw refusal(need + unreadable.getMessage());
        }
        if (!key.id().equals(needed.id())) {
            throw refusal(need + needed.source() + " has another one now");
        }
        return key;
    }

    private static CommandException refusal(String reason) {
        return new CommandException(Engines.printable(reason) + "; name the key with " + OPTION);
    }
}
