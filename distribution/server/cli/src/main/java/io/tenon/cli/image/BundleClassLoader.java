package io.tenon.cli.image;

import io.tenon.runtime.plan.BundleManifest;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.URLConnection;
import java.net.URLStreamHandler;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.jar.JarFile;

/**
 * Loads a bundle and its embedded jars without a framework. It prefers their classes to those of the class path, which may have another version of the bundle
 * or of a library. The caller closes it. Thread-safe.
 */
public final class BundleClassLoader extends URLClassLoader {
    /** The bundle, if it embeds jars, and these jars. They are read in memory, because the temporary folder may be read-only. */
    private final List<FileSystem> opened = new ArrayList<>();

    public BundleClassLoader(Path jar) throws IOException {
        super(new URL[] {jar.toUri().toURL()}, BundleClassLoader.class.getClassLoader());
        try (JarFile content = new JarFile(jar.toFile(), false)) {
            for (String path : BundleManifest.of(content, "").mandatory("Bundle-ClassPath").stream().flatMap(clause -> clause.paths().stream()).toList()) {
                if (path.endsWith(".jar") && content.getEntry(path) != null) {
                    addEmbedded(jar, path);
                }
            }
        } catch (IOException | RuntimeException unreadable) {
            close();
            throw unreadable;
        }
    }

    private void addEmbedded(Path jar, String path) throws IOException {
        if (opened.isEmpty()) {
            opened.add(FileSystems.newFileSystem(jar));
        }
        FileSystem library = FileSystems.newFileSystem(opened.getFirst().getPath(path), Map.of("releaseVersion", "runtime"));
        opened.add(library);
        addURL(URL.of(URI.create("embedded://jar-" + opened.size() + "/"), new URLStreamHandler() {
            @Override
            protected URLConnection openConnection(URL entry) {
                return new EntryConnection(entry, library);
            }
        }));
    }

    private static final class EntryConnection extends URLConnection {
        private final FileSystem library;

        EntryConnection(URL entry, FileSystem library) {
            super(entry);
            this.library = library;
        }

        @Override
        public void connect() {
            // The jar is open already.
        }

        @Override
        public InputStream getInputStream() throws IOException {
            return Files.newInputStream(library.getPath(URI.create(url.toString()).getPath()));
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            boolean isContract = name.startsWith("io.tenon.api.") || name.startsWith("io.tenon.spi.");
            return isContract || findResource(name.replace('.', '/') + ".class") == null ? super.loadClass(name, resolve) : findClass(name);
        }
    }

    @Override
    public URL getResource(String name) {
        URL own = findResource(name);
        return own == null ? super.getResource(name) : own;
    }

    @Override
    public void close() throws IOException {
        super.close();
        for (FileSystem content : opened.reversed()) {
            content.close();
        }
    }
}
