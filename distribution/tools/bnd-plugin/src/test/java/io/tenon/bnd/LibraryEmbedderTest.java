package io.tenon.bnd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import aQute.bnd.osgi.Builder;
import aQute.bnd.osgi.Jar;
import java.io.File;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LibraryEmbedderTest {
    private final Builder builder = new Builder();
    @TempDir
    private Path folder;

    @AfterEach
    void close() throws IOException {
        builder.close();
    }

    /** A bundle of the version 1.2 with the class {@code A} of this package, whose fields have the classes {@code A} of other packages. */
    private File jar(String name, String... used) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Bundle-SymbolicName", name);
        manifest.getMainAttributes().putValue("Export-Package", name + ";version=1.2");
        Path file = Files.createTempDirectory(folder, "group").resolve("artifact.jar");
        try (var out = new JarOutputStream(Files.newOutputStream(file), manifest)) {
            out.putNextEntry(new ZipEntry(name.replace('.', '/') + "/A.class"));
            out.write(ClassFile.of().build(ClassDesc.of(name, "A"), type -> List.of(used).forEach(other -> type.withField("a", ClassDesc.of(other, "A"), 0))));
        }
        return file.toFile();
    }

    /** @param classPath begins with the project's own classes */
    private Jar build(List<File> classPath, List<File> libraries) throws Exception {
        builder.addBasicPlugin(new LibraryEmbedder());
        builder.setClasspath(classPath.toArray(File[]::new));
        builder.setProperty("-privatepackage", "own");
        builder.setProperty("-noimportjava", "true");
        builder.setProperty(LibraryEmbedder.LIBRARIES, libraries.stream().map(File::toString).collect(Collectors.joining(File.pathSeparator)));
        return builder.build();
    }

    private String header(Jar bundle, String name) throws Exception {
        assertEquals(List.of(), builder.getErrors());
        return bundle.getManifest().getMainAttributes().getValue(name);
    }

    @Test
    void librariesAreEmbeddedWithoutTheirOptionalPackages() throws Exception {
        File direct = jar("direct", "indirect", "com.google.gson");
        Jar bundle = build(List.of(jar("own", "direct"), direct), List.of(direct, jar("indirect")));
        assertEquals(".,lib/1-artifact.jar,lib/2-artifact.jar", header(bundle, "Bundle-ClassPath"));
        assertNotNull(bundle.getResource("lib/2-artifact.jar"));
        assertNull(header(bundle, "Import-Package"));
    }

    @Test
    void onlyOwnCodeAndContractsMakeMandatoryImports() throws Exception {
        Jar bundle = build(List.of(jar("own", "javax.sql", "shared"), jar("shared"), jar("logging"), jar("io.tenon.spi")),
                List.of(jar("library", "javax.sql", "javax.naming", "shared", "logging", "io.tenon.spi", "java.awt")));
        assertEquals("io.tenon.spi;version=\"[1.2,2)\",javax.sql,logging;resolution:=optional;version=\"[1.2,2)\","
                + "shared;version=\"[1.2,2)\"", header(bundle, "Import-Package"));
    }

    @Test
    void secondCopyOfAProvidedPackageFailsTheBuild() throws Exception {
        build(List.of(jar("own", "shared"), jar("shared")), List.of(jar("shared")));
        assertTrue(builder.getErrors().toString().contains("The package shared is in the library"), builder.getErrors()::toString);
    }
}
