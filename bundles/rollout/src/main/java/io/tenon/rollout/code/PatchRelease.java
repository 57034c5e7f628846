package io.tenon.rollout.code;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.tenon.api.disk.DurableFiles;
import io.tenon.rollout.code.InstalledBundles.Shipped;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.osgi.framework.Version;

/**
 * The differences between a patch release and the member's installation.
 *
 * @param jars         the bundles whose content differs, which are now in the store
 * @param unchanged    the number of bundles that differ only in their version, or not at all
 * @param needsRestart relative paths of the other differences, which no rollout can apply
 */
public record PatchRelease(String version, List<SignedJars.Jar> jars, int unchanged, List<String> needsRestart) {
    /** The folders of a release with code. {@code conf} belongs to the operator. */
    static final Set<String> FOLDERS = Set.of("bin", "bundles", "lib", "runtime");
    /** Has the version and the modules of the bundled Java, whose other files are not reproducible. */
    private static final String RUNTIME = "runtime/release";
    /** No member loads the tools in these folders of {@code lib}, and {@code flags} has copies from the bundles. Archivers add hidden files. */
    private static final Pattern COMPARED = Pattern.compile("(?!.*/\\.)(?:(?:bin|bundles|lib(?!/(?:bench|offline|sdk|flags)/))/.+|" + RUNTIME + ")");
    /** Entries of the jars {@code wire} and {@code cli}, into which the build writes the version and the commit. */
    private static final Set<String> BUILD_RESOURCES = Set.of("tenon-version.properties", "io/tenon/cli/build.properties");
    private static final Pattern BUILD_PROPERTY = Pattern.compile("(?m)^(?:tenon\\.version|version|git\\.sha)=.*$");
    private static final Pattern RELEASE_CAPABILITY = Pattern.compile("tenon\\.release;version:Version=\"[^\"]*\"");
    private static final int MAX_FILES = 20_000;

    public PatchRelease {
        jars = List.copyOf(jars);
        needsRestart = List.copyOf(needsRestart);
    }

    /** Whether a path names the archive of a release or its unpacked folder, and not a jar. */
    public static boolean isRelease(Path path) {
        String name = path.toString().toLowerCase(Locale.ROOT);
        return Files.isDirectory(path) || name.endsWith(".tar.gz") || name.endsWith(".tgz");
    }

    /** Compares a release with the installation, and adds the bundles that differ to the store. Blocks on the disk. This does not check for a replay. */
    public static PatchRelease read(Path path, SignedJars store) throws CodeRefusedException {
        String installedVersion = store.installationVersion().orElseThrow(() ->
                new CodeRefusedException("this member has no installation to compare " + path + " with; deploy single jars instead"));
        Tree installation = new Tree(store.installationHome().orElseThrow(), installedVersion);
        try {
            if (Files.isDirectory(path)) {
                return compare(releaseIn(path, path, installation), installation, store);
            } else if (!Files.isRegularFile(path)) {
                throw new CodeRefusedException(path + " is not a file that this member can see; name a release on the member's machine");
            }
            Path scratch = store.createScratchFolder();
            try {
                ReleaseArchive.unpack(path, scratch);
                return compare(releaseIn(scratch, path, installation), installation, store);
            } finally {
                DurableFiles.deleteTree(scratch);
            }
        } catch (IOException unreadable) {
            throw new CodeRefusedException("cannot read the release " + path + " (" + SignedJars.reason(unreadable)
                    + "); compare it with the release's SHA256SUMS", unreadable);
        }
    }

    private static Tree releaseIn(Path folder, Path origin, Tree installation) throws CodeRefusedException, IOException {
        Tree release = new Tree(folder, InstalledBundles.versionOf(folder).orElseThrow(() -> new CodeRefusedException(origin
                + " is not a release of Tenon, because it has no bundles/2-runtime/tenon-runtime-VERSION.jar; name the archive or its top folder")));
        Version offered = release.numbers();
        Version own = installation.numbers();
        if (offered.getMajor() != own.getMajor() || offered.getMinor() != own.getMinor()) {
            throw new CodeRefusedException("release " + release.version + " is no patch release of the installed " + installation.version
                    + ", and needs a restart; install it on one member after the other");
        } else if (offered.getMicro() <= own.getMicro()) {
            throw new CodeRefusedException("release " + release.version + " is not newer than the installed " + installation.version
                    + "; name a later patch release");
        }
        return release;
    }

    private static PatchRelease compare(Tree release, Tree installation, SignedJars store) throws CodeRefusedException, IOException {
        InstalledBundles installed = store.installed();
        SortedMap<String, String> remaining = installation.files();
        List<SignedJars.Jar> jars = new ArrayList<>();
        List<String> needsRestart = new ArrayList<>();
        int unchanged = 0;
        for (Map.Entry<String, String> file : release.files().entrySet()) {
            String path = file.getValue();
            Optional<String> own = Optional.ofNullable(remaining.remove(file.getKey()));
            if (own.isPresent() && release.hasSame(path, installation, own.get())) {
                unchanged += path.startsWith("bundles/") ? 1 : 0;
            } else if (own.isPresent() && isReplaceable(installation.folder.resolve(own.get()), installed)) {
                jars.add(store.add(release.folder.resolve(path), path));
            } else if (own.isPresent() || !path.equals(RUNTIME)) {
                // The exception is an installation without a runtime, which runs on the operator's own Java.
                needsRestart.add(path.equals(RUNTIME) ? "runtime" : path);
            }
        }
        // Jars without the installation's version may be the operator's own additions.
        remaining.forEach((key, path) -> {
            if (!key.equals(path)) {
                needsRestart.add(path);
            }
        });
        return new PatchRelease(release.version, jars, unchanged, needsRestart);
    }

    private static boolean isReplaceable(Path jar, InstalledBundles installed) {
        return installed.bundles().stream().filter(bundle -> bundle.file().equals(jar)).map(Shipped::name).anyMatch(name -> !installed.needsRestart(name));
    }

    /** @param path relative to the top folder of a release */
    static boolean isCompared(String path) {
        return COMPARED.matcher(path).matches();
    }

    /** An installation, or an unpacked release. */
    private record Tree(Path folder, String version) {
        Version numbers() {
            return Version.parseVersion(version.replaceFirst("^(\\d+\\.\\d+\\.\\d+).*", "$1"));
        }

        /** The relative paths of the compared files, by their paths without the version. */
        SortedMap<String, String> files() throws IOException {
            SortedMap<String, String> files = new TreeMap<>();
            for (Path top : FOLDERS.stream().map(folder::resolve).filter(Files::isDirectory).toList()) {
                try (Stream<Path> tree = Files.walk(top, top.endsWith("runtime") ? 1 : Integer.MAX_VALUE, FileVisitOption.FOLLOW_LINKS)) {
                    List<Path> found = tree.limit(MAX_FILES + 1L).toList();
                    if (found.size() > MAX_FILES) {
                        throw new IOException(top + " has more than " + MAX_FILES + " files");
                    }
                    found.stream().filter(Files::isRegularFile).map(file -> folder.relativize(file).toString()).filter(PatchRelease::isCompared)
                            .forEach(path -> files.put(withoutVersion(path), path));
                } catch (UncheckedIOException unreadable) {
                    throw unreadable.getCause();
                }
            }
            return files;
        }

        private String withoutVersion(String text) {
            return text.replaceAll("(tenon-[a-z0-9-]+)-" + Pattern.quote(version) + "\\.jar", "$1.jar");
        }

        boolean hasSame(String path, Tree other, String otherPath) throws IOException {
            try {
                return Files.mismatch(folder.resolve(path), other.folder.resolve(otherPath)) < 0 || contentOf(path).equals(other.contentOf(otherPath));
            } catch (IOException unreadable) {
                throw new IOException(path + ": " + SignedJars.reason(unreadable), unreadable);
            }
        }

        /** The digests or texts of a file's parts, without the traces of the version, of the commit and of signing. */
        private Map<String, String> contentOf(String path) throws IOException {
            Path file = folder.resolve(path);
            if (path.equals("lib/shared-jars")) {
                return Map.of("", withoutVersion(textOf(Files.newInputStream(file))));
            } else if (!path.endsWith(".jar")) {
                return Map.of("", JarContent.digestOf(file));
            }
            JarContent jar = JarContent.read(file);
            Map<String, String> parts = new TreeMap<>(jar.digests());
            parts.keySet().removeIf(name -> name.equals(JarFile.MANIFEST_NAME) || name.startsWith("META-INF/maven/")
                    || JarContent.SIGNATURE_FILE.matcher(name).matches());
            try (ZipFile zip = new ZipFile(file.toFile())) {
                for (String name : BUILD_RESOURCES.stream().filter(parts::containsKey).toList()) {
                    parts.put(name, BUILD_PROPERTY.matcher(textOf(zip.getInputStream(zip.getEntry(name)))).replaceAll(""));
                }
            }
            // The NUL keeps the headers apart from the names of entries.
            jar.manifest().getMainAttributes().forEach((header, value) ->
                    parts.put("\0" + header, RELEASE_CAPABILITY.matcher(value.toString()).replaceAll("tenon.release")));
            parts.remove("\0Bundle-Version");
            jar.manifest().getEntries().forEach((section, headers) -> headers.forEach((header, value) -> {
                if (!header.toString().endsWith("-Digest")) {
                    parts.put("\0" + section + "\0" + header, value.toString());
                }
            }));
            return Collections.unmodifiableMap(parts);
        }

        private static String textOf(InputStream source) throws IOException {
            try (InputStream in = new LimitedStream(source, JarContent.MAX_METADATA_BYTES, "a text file is too large")) {
                return new String(in.readAllBytes(), ISO_8859_1);
            }
        }
    }
}
