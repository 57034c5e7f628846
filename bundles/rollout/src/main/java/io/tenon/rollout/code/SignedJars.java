package io.tenon.rollout.code;

import com.google.protobuf.ByteString;
import io.tenon.api.deploy.BundleName;
import io.tenon.api.disk.DurableFiles;
import io.tenon.rollout.code.AdoptedJars.Adoption;
import io.tenon.rollout.code.InstalledBundles.Shipped;
import io.tenon.rollout.record.JarValue;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import org.osgi.framework.Version;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member's store of the jars that travel in rollouts (ADR 96). It holds only jars that a key of the member's own signers file has signed completely.
 *
 * <p>Thread-safe. All methods may block on the disk. The folder is created when the first jar arrives.
 */
public final class SignedJars {
    static final long MAX_STORE_BYTES = 512L << 20;
    private static final Logger LOG = LoggerFactory.getLogger(SignedJars.class);
    private static final int MAX_PIECE_BYTES = 4 << 20;
    private static final int MAX_CACHED_FILES = 256;
    /** A jar is added before its rollout begins, so no record names it yet. */
    private static final Duration MIN_LIFETIME = Duration.ofHours(1);
    private static final Pattern DIGEST = Pattern.compile("[0-9a-f]{64}");
    private static final Pattern NAME = Pattern.compile("[\\w.-]{1,200}");
    private static final String SUFFIX = ".jar";
    private static final String ARRIVING = "arriving-";
    private static final Set<PosixFilePermission> PRIVATE_FILE = PosixFilePermissions.fromString("rw-------");
    private static final Set<PosixFilePermission> PRIVATE_FOLDER = PosixFilePermissions.fromString("rwx------");

    private final Path folder;
    private final Path adoptedFile;
    private final Optional<Path> signersFile;
    private final Optional<Path> installationHome;
    private final Map<Stamp, Verified> verified = cache();
    private final Map<Stamp, JarValue> identified = cache();
    /** Guards the names in the folder and the file of adopted jars. It is never held while a jar is received or verified. */
    private final Object folderLock = new Object();
    /** Read at its first use, because the framework does not notice later changes either. */
    private volatile Optional<InstalledBundles> installed = Optional.empty();

    /**
     * A verified jar in the store.
     *
     * @param file   {@code <digest>.jar}, which only its owner may read and write
     * @param signer the subject of the key's certificate in the signers file, and the beginning of the key's SHA-256
     */
    public record Jar(BundleName name, JarValue value, Path file, long sizeBytes, String signer) {
    }

    /** The facts about a file that do not depend on the signers file. */
    private record Verified(BundleName name, JarValue value, long sizeBytes, JarSignature signature) {
    }

    /** Changes when a file is replaced or written. */
    private record Stamp(Path file, Object inode, long sizeBytes, FileTime modified) {
        static Stamp of(Path file) throws IOException {
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            return new Stamp(file, attributes.fileKey(), attributes.size(), attributes.lastModifiedTime());
        }
    }

    /**
     * Does no I/O.
     *
     * @param folder           {@code member/tenon/rollout/jars}
     * @param signersFile      read at each use, so that a key can be added or withdrawn without a restart
     * @param installationHome empty for an embedded member
     */
    public SignedJars(Path folder, Optional<Path> signersFile, Optional<Path> installationHome) {
        this.folder = folder.toAbsolutePath();
        this.signersFile = signersFile;
        this.installationHome = installationHome;
        adoptedFile = this.folder.resolve("ADOPTED");
    }

    private static <V> Map<Stamp, V> cache() {
        return Collections.synchronizedMap(new LinkedHashMap<>() {
            @Override
            protected boolean removeEldestEntry(Map.Entry<Stamp, V> eldest) {
                return size() > MAX_CACHED_FILES;
            }
        });
    }

    /** Whether a signers file is configured. */
    public boolean acceptsCode() {
        return signersFile.isPresent();
    }

    /** Copies an operator's jar into the store, and verifies the copy. The jar is durable on return. This does not check for a replay. */
    public Jar add(Path file) throws CodeRefusedException {
        return add(file, file.toString());
    }

    Jar add(Path file, String label) throws CodeRefusedException {
        TrustedSigners trusted = trusted();
        if (!Files.isRegularFile(file)) {
            throw new CodeRefusedException(label + " is not a file that this member can see; name a jar on the member's machine");
        }
        try (InputStream bytes = Files.newInputStream(file)) {
            return receive(bytes, Optional.empty(), trusted, label);
        } catch (IOException unreadable) {
            throw new CodeRefusedException("cannot read " + label + " (" + reason(unreadable) + "); let the member's user read it", unreadable);
        }
    }

    /** As {@link #add(Path)}, for the jar of a peer, which has to have this digest and version. The caller closes the stream. */
    public Jar add(JarValue expected, InputStream bytes) throws CodeRefusedException {
        return receive(bytes, Optional.of(expected), trusted(), labelOf(expected));
    }

    private Jar receive(InputStream bytes, Optional<JarValue> expected, TrustedSigners trusted, String label) throws CodeRefusedException {
        try {
            Path copy = Files.createTempFile(createFolder(), ARRIVING, ".tmp", PosixFilePermissions.asFileAttribute(PRIVATE_FILE));
            try {
                String digest;
                try (OutputStream out = Files.newOutputStream(copy)) {
                    digest = JarContent.copy(new LimitedStream(bytes, JarContent.MAX_JAR_BYTES,
                            "a jar may have at most " + JarContent.mebibytes(JarContent.MAX_JAR_BYTES)), out);
                }
                if (expected.isPresent() && !expected.get().digest().equals(digest)) {
                    throw new CodeRefusedException(label + " has arrived with the digest " + digest + "; repeat the command");
                }
                Verified content = verify(copy, digest, label);
                Jar jar = accept(content, expected.orElse(content.value()), trusted, label);
                DurableFiles.sync(copy);
                store(copy, jar);
                verified.put(Stamp.of(jar.file()), content);
                return jar;
            } finally {
                Files.deleteIfExists(copy);
            }
        } catch (IOException failure) {
            throw new CodeRefusedException("cannot copy " + label + " to " + folder + " (" + reason(failure) + "); correct that, and repeat the command",
                    failure);
        }
    }

    private void store(Path copy, Jar jar) throws CodeRefusedException, IOException {
        synchronized (folderLock) {
            long storedBytes = jar.sizeBytes();
            for (Path other : InstalledBundles.children(folder)) {
                storedBytes += other.toString().endsWith(SUFFIX) && !other.equals(jar.file()) ? Files.size(other) : 0;
            }
            if (storedBytes > MAX_STORE_BYTES) {
                throw new CodeRefusedException("the jars in " + folder + " would exceed " + JarContent.mebibytes(MAX_STORE_BYTES)
                        + "; unused jars are deleted after an hour, so repeat the command then");
            }
            DurableFiles.rename(copy, jar.file());
        }
    }

    private static Verified verify(Path file, String digest, String label) throws CodeRefusedException {
        try {
            JarContent content = JarContent.read(file);
            Manifest manifest = content.manifest();
            BundleName name = JarContent.nameOf(manifest).orElseThrow(() ->
                    new CodeRefusedException(label + " is not a bundle, because its manifest has no Bundle-SymbolicName; build it as an OSGi bundle"));
            if (manifest.getMainAttributes().getValue("Fragment-Host") != null) {
                throw new CodeRefusedException(label + " is a fragment, which a running member cannot use; put its content into a bundle");
            } else if (!NAME.matcher(name.symbolicName()).matches() || !NAME.matcher(name.text()).matches()) {
                throw new CodeRefusedException(label + " has an invalid name; use at most 200 letters, digits, dots, dashes and underscores");
            }
            JarValue value = valueOf(manifest, digest).orElseThrow(() ->
                    new CodeRefusedException(label + " has an invalid Bundle-Version; give it a version such as 1.2.3 or 1.2.3.fix1"));
            return new Verified(name, value, Files.size(file), JarSignature.verify(file, content, label));
        } catch (IOException | IllegalArgumentException malformed) {
            throw new CodeRefusedException(label + " is not a usable jar (" + malformed.getMessage() + "); build or download it again", malformed);
        }
    }

    private static Optional<JarValue> valueOf(Manifest manifest, String digest) {
        try {
            return Optional.of(JarValue.parse(new JarValue(JarContent.versionOf(manifest).toString(), digest).toString()));
        } catch (IllegalArgumentException invalidVersion) {
            return Optional.empty();
        }
    }

    private Jar accept(Verified content, JarValue expected, TrustedSigners trusted, String label) throws CodeRefusedException {
        if (!content.value().equals(expected)) {
            throw new CodeRefusedException(label + " has the version " + content.value().version() + " in its manifest; name it with that version");
        } else if (installed().needsRestart(content.name())) {
            throw new CodeRefusedException(label + " is the bundle " + content.name().text()
                    + ", whose replacement needs a restart; install the new release on one member after the other");
        }
        return new Jar(content.name(), content.value(), fileOf(content.value().digest()), content.sizeBytes(),
                content.signature().requireTrusted(trusted, label));
    }

    /**
     * Returns a stored jar if the present signers allow it. A file that no longer has its digest is deleted, so that it can be fetched again.
     *
     * @return empty if the store lacks the jar
     */
    public Optional<Jar> find(JarValue value) throws CodeRefusedException {
        if (!isDigest(value.digest())) {
            return Optional.empty();
        }
        Path file = fileOf(value.digest());
        String label = labelOf(value);
        try {
            Stamp stamp = Stamp.of(file);
            Verified content = verified.get(stamp);
            if (content == null) {
                if (!JarContent.digestOf(file).equals(value.digest())) {
                    LOG.warn("deleting a damaged jar of a rollout file={}", file);
                    Files.delete(file);
                    return Optional.empty();
                }
                // The fsGroup of Kubernetes makes a volume writable for the group at each mount, and the kernel keeps no such jar.
                Files.setPosixFilePermissions(folder, PRIVATE_FOLDER);
                Files.setPosixFilePermissions(file, PRIVATE_FILE);
                content = verify(file, value.digest(), label);
                verified.put(stamp, content);
            }
            return Optional.of(accept(content, value, trusted(), label));
        } catch (NoSuchFileException absent) {
            return Optional.empty();
        } catch (IOException unreadable) {
            throw new CodeRefusedException("cannot read " + file + " (" + reason(unreadable) + "); delete it, so that it is fetched again", unreadable);
        }
    }

    /**
     * Reads a piece of a stored jar for a peer. A piece has at most 4 MiB, and no bytes at the end of the jar.
     *
     * @param digest any text
     * @return empty if the store lacks the jar
     */
    public Optional<ByteString> read(String digest, long offset, int maxBytes) throws IOException {
        if (offset < 0 || maxBytes < 0) {
            throw new IOException("a piece of a jar cannot have the offset " + offset + " and the size " + maxBytes);
        } else if (!isDigest(digest)) {
            return Optional.empty();
        }
        try (SeekableByteChannel jar = Files.newByteChannel(fileOf(digest))) {
            jar.position(Math.min(offset, jar.size()));
            return Optional.of(ByteString.copyFrom(Channels.newInputStream(jar).readNBytes(Math.min(maxBytes, MAX_PIECE_BYTES))));
        } catch (NoSuchFileException absent) {
            return Optional.empty();
        }
    }

    /**
     * Requires a version above the installation's, and above all that this member has adopted. The member's current jar and the one directly before it are
     * exempt from the second rule.
     */
    public void requireNoReplay(Jar jar) throws CodeRefusedException {
        String label = jar.name().text() + " " + jar.value().version();
        Optional<Shipped> shipped = installed().find(jar.name().symbolicName()).filter(bundle -> supersedes(bundle, jar.value()));
        if (shipped.isPresent()) {
            throw new CodeRefusedException(label + " is not newer than the installation's " + shipped.get().version()
                    + "; build it against this release with a higher Bundle-Version, and sign it again");
        }
        Optional<Adoption> adoption;
        try {
            adoption = AdoptedJars.read(adoptedFile).find(jar.name().symbolicName());
        } catch (IOException unreadable) {
            throw new CodeRefusedException("cannot check " + label + ": " + reason(unreadable), unreadable);
        }
        if (adoption.isPresent() && !adoption.get().allows(jar.value())) {
            throw new CodeRefusedException(label + " may be a replay, because this member has already adopted the version " + adoption.get().highest()
                    + "; raise its Bundle-Version above that, and sign it again");
        }
    }

    /**
     * Remembers that the cluster has accepted a jar; durable on return. A repeated call changes nothing.
     *
     * @param predecessor the jar before it in the cluster's history. A member that has missed that jar needs it to follow an undo
     */
    public void recordAdopted(Jar jar, Optional<JarValue> predecessor) throws IOException {
        synchronized (folderLock) {
            AdoptedJars before = AdoptedJars.read(adoptedFile);
            AdoptedJars after = before.with(jar.name().symbolicName(), jar.value(), predecessor);
            if (after.equals(before)) {
                // The earlier call may have failed between its rename and its sync.
                DurableFiles.sync(folder);
            } else {
                DurableFiles.replace(adoptedFile, after.encode(), PosixFilePermissions.asFileAttribute(PRIVATE_FILE));
            }
        }
    }

    /** Whether the installation has this bundle in this or a newer version. False if the installation cannot be read: then no jar is accepted either. */
    public boolean isSuperseded(String bundle, JarValue value) {
        try {
            return installed().bundles().stream().anyMatch(shipped -> shipped.name().isCalled(bundle) && supersedes(shipped, value));
        } catch (CodeRefusedException unreadable) {
            LOG.warn("cannot compare a jar with the installation bundle={} error=\"{}\"", bundle, unreadable.getMessage());
            return false;
        }
    }

    /** Whether the installation has this bundle in any version. */
    public boolean isShipped(String bundle) {
        return isSuperseded(bundle, new JarValue(Version.emptyVersion.toString(), ""));
    }

    private static boolean supersedes(Shipped shipped, JarValue value) {
        return shipped.version().compareTo(Version.parseVersion(value.version())) >= 0;
    }

    /** Empty if the member has no installation. */
    public Optional<String> installationVersion() {
        try {
            return installationHome.isPresent() ? InstalledBundles.versionOf(installationHome.get()) : Optional.empty();
        } catch (IOException unreadable) {
            LOG.warn("cannot read the version of the installation error=\"{}\"", reason(unreadable));
            return Optional.empty();
        }
    }

    /** The version and the digest of any jar, signed or not; empty if the file is no readable bundle. The result is cached until the file changes. */
    public Optional<JarValue> identify(Path jarFile) {
        try {
            Stamp stamp = Stamp.of(jarFile);
            JarValue known = identified.get(stamp);
            if (known != null) {
                return Optional.of(known);
            }
            Manifest manifest = JarContent.manifestOf(jarFile);
            Optional<JarValue> value = JarContent.nameOf(manifest).isPresent() ? valueOf(manifest, JarContent.digestOf(jarFile)) : Optional.empty();
            value.ifPresent(found -> identified.put(stamp, found));
            return value;
        } catch (IOException unreadable) {
            LOG.debug("cannot identify a jar file={} error=\"{}\"", jarFile, reason(unreadable));
            return Optional.empty();
        }
    }

    /** Deletes all jars except these, the current and the previous one of each bundle, and those of the last hour. Also deletes the leftovers of a crash. */
    public void retain(Set<String> digests) throws IOException {
        synchronized (folderLock) {
            Set<String> adopted = AdoptedJars.read(adoptedFile).digests();
            for (Path file : InstalledBundles.children(folder)) {
                String name = file.getFileName().toString();
                String digest = name.endsWith(SUFFIX) ? name.substring(0, name.length() - SUFFIX.length()) : "";
                boolean unused = name.startsWith(ARRIVING) || isDigest(digest) && !digests.contains(digest) && !adopted.contains(digest);
                if (unused && isOld(file)) {
                    DurableFiles.deleteTree(file);
                }
            }
        }
    }

    /** A time far in the future counts as old, or a clock that was set back would keep the store full. */
    private static boolean isOld(Path file) throws IOException {
        try {
            return Duration.between(Files.getLastModifiedTime(file, LinkOption.NOFOLLOW_LINKS).toInstant(), Instant.now()).abs().compareTo(MIN_LIFETIME) > 0;
        } catch (NoSuchFileException refusedMeanwhile) {
            return false;
        }
    }

    Optional<Path> installationHome() {
        return installationHome;
    }

    InstalledBundles installed() throws CodeRefusedException {
        if (installed.isEmpty()) {
            try {
                installed = Optional.of(installationHome.isPresent() ? InstalledBundles.read(installationHome.get()) : new InstalledBundles(List.of()));
            } catch (IOException unreadable) {
                throw new CodeRefusedException("cannot read the installation (" + reason(unreadable) + "); let the member's user read it", unreadable);
            }
        }
        return installed.orElseThrow();
    }

    /** A new folder in the store, which the caller deletes. */
    Path createScratchFolder() throws IOException {
        return Files.createTempDirectory(createFolder(), ARRIVING);
    }

    private Path createFolder() throws IOException {
        synchronized (folderLock) {
            createDurably(folder);
            return Files.setPosixFilePermissions(folder, PRIVATE_FOLDER);
        }
    }

    private static void createDurably(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            createDurably(folder.getParent());
            Files.createDirectories(folder, PosixFilePermissions.asFileAttribute(PRIVATE_FOLDER));
            DurableFiles.sync(folder.getParent());
        }
    }

    private TrustedSigners trusted() throws CodeRefusedException {
        return TrustedSigners.read(signersFile.orElseThrow(() ->
                new CodeRefusedException("this member accepts no jars; start it with " + TrustedSigners.FLAG + ", which names the keys that may sign them")));
    }

    private Path fileOf(String digest) {
        return folder.resolve(digest + SUFFIX);
    }

    private static String labelOf(JarValue value) {
        return "the jar " + value;
    }

    static boolean isDigest(String text) {
        return DIGEST.matcher(text).matches();
    }

    /** The messages of these exceptions are only a path. */
    static String reason(IOException failure) {
        return failure.getMessage() + (failure instanceof AccessDeniedException ? ": permission denied"
                : failure instanceof NoSuchFileException ? ": no such file" : "");
    }
}
