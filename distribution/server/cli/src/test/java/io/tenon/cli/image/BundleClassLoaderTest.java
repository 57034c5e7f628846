package io.tenon.cli.image;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BundleClassLoaderTest {
    private static byte[] zip(Map<String, byte[]> files) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream out = new ZipOutputStream(bytes)) {
            for (Map.Entry<String, byte[]> file : files.entrySet()) {
                out.putNextEntry(new ZipEntry(file.getKey()));
                out.write(file.getValue());
            }
        }
        return bytes.toByteArray();
    }

    @Test
    void embeddedLibraryIsPreferredToTheClassPath(@TempDir Path folder) throws Exception {
        byte[] library = zip(Map.of("org/slf4j/MDC.class", ClassFile.of().build(ClassDesc.of("org.slf4j.MDC"), _ -> { }), "a b.txt", "text".getBytes(UTF_8)));
        Path jar = Files.write(folder.resolve("a.jar"), zip(Map.of("lib/1.jar", library,
                "META-INF/MANIFEST.MF", "Manifest-Version: 1.0\nBundle-ClassPath: .,lib/absent.jar,lib/1.jar\n".getBytes(UTF_8))));
        try (BundleClassLoader loader = new BundleClassLoader(jar); InputStream text = loader.getResourceAsStream("a b.txt")) {
            assertSame(loader, loader.loadClass("org.slf4j.MDC").getClassLoader());
            assertEquals("text", new String(text.readAllBytes(), UTF_8));
            assertNull(loader.getResource("absent.txt"));
        }
    }
}
