package io.tenon.runtime.plan;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.spi.call.CallFilter;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BundleJarTest {
    @TempDir
    Path folder;

    abstract static class NeverMandatory implements CallFilter {
        @Override
        public boolean isMandatory() {
            return false;
        }
    }

    abstract static class MandatoryBySetting implements CallFilter {
        @Override
        public boolean isMandatory() {
            return Boolean.getBoolean("mandatory");
        }

        @Override
        public boolean isStrict() {
            return false;
        }
    }

    @Test
    void filterThatIsNeverMandatoryIsNoProtection() throws Exception {
        assertFalse(jarOf(NeverMandatory.class).guards());
    }

    @Test
    void filterThatMayBeMandatoryIsAProtection() throws Exception {
        assertTrue(jarOf(MandatoryBySetting.class).guards());
    }

    private BundleJar jarOf(Class<?> filter) throws IOException, InvalidJarException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Bundle-SymbolicName", "com.example.filter");
        String entry = filter.getName().replace('.', '/') + ".class";
        Path file = folder.resolve("filter.jar");
        try (var jar = new JarOutputStream(Files.newOutputStream(file), manifest); InputStream code = filter.getResourceAsStream("/" + entry)) {
            jar.putNextEntry(new JarEntry(entry));
            code.transferTo(jar);
        }
        return BundleJar.read(file, BundleJar.digestOf(file));
    }
}
