package io.tenon.runtime.host.deploy;

import io.tenon.api.disk.DurableFiles;
import io.tenon.runtime.plan.BundleJar;
import io.tenon.runtime.plan.Installation;
import io.tenon.runtime.plan.InvalidJarException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Set;
import org.osgi.framework.BundleContext;

/**
 * Copies of jars in a private folder of the server, named after their content. A jar is checked and installed from its copy, so it cannot
 * change between the two, and the previous version is still there for a rollback. Used by one thread.
 */
final class JarStore {
    private static final String SUFFIX = ".jar";
    private final Path folder;

    /** @param folder in the framework's own storage; made here */
    JarStore(Path folder) throws IOException {
        this.folder = Files.createDirectories(folder);
    }

    /** The user that runs this server. */
    String self() throws IOException {
        return Files.getOwner(folder).getName();
    }

    static JarStore of(BundleContext bundles) throws IOException {
        return new JarStore(bundles.getDataFile("deploy").toPath());
    }

    /**
     * Copies a file of the image and leaves reading it, which takes far longer, to {@link #take}.
     *
     * @param number the same for the same bundle
     */
    Path copyUnread(Path file, long number) throws IOException {
        return Files.copy(file.toRealPath(), folder.resolve("image-" + number + SUFFIX), StandardCopyOption.REPLACE_EXISTING);
    }

    /** Copies a file, which must not be a link, and reads the copy. */
    BundleJar take(Path file) throws IOException, InvalidJarException {
        Path arriving = folder.resolve("arriving");
        if (!Files.isRegularFile(file)) {
            throw InvalidJarException.of("is not a file");
        }
        try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
            Files.copy(in, arriving, StandardCopyOption.REPLACE_EXISTING);
        }
        String name = BundleJar.digestOf(arriving);
        Path copy = folder.resolve(name + SUFFIX);
        DurableFiles.renameUnsynced(arriving, copy);
        return BundleJar.read(copy, name);
    }

    /** Removes all copies but these. */
    void retain(Set<Path> needed) throws IOException {
        for (Path copy : Installation.children(folder).stream().filter(each -> !needed.contains(each)).toList()) {
            Files.delete(copy);
        }
    }
}
