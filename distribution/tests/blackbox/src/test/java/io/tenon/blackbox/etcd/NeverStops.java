package io.tenon.blackbox.etcd;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

/** A bundle that delays the stop as a slow disk or a starved process does. */
public final class NeverStops implements BundleActivator {

    @Override
    public void start(BundleContext context) {
        // Only the stop matters.
    }

    @Override
    public void stop(BundleContext context) {
        new Semaphore(0).acquireUninterruptibly();
    }

    static Path writeJar(Path folder) throws IOException {
        Manifest manifest = new Manifest();
        Attributes headers = manifest.getMainAttributes();
        headers.putValue("Manifest-Version", "1.0");
        headers.putValue("Bundle-ManifestVersion", "2");
        headers.putValue("Bundle-SymbolicName", "example.never.stops");
        headers.putValue("Bundle-Activator", NeverStops.class.getName());
        headers.putValue("Import-Package", "org.osgi.framework");
        Path jar = folder.resolve("never-stops.jar");
        String entry = NeverStops.class.getName().replace('.', '/') + ".class";
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest);
                InputStream in = NeverStops.class.getResourceAsStream("/" + entry)) {
            out.putNextEntry(new JarEntry(entry));
            in.transferTo(out);
        }
        return jar;
    }
}
