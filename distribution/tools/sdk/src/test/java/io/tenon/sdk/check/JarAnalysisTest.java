package io.tenon.sdk.check;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.zip.ZipEntry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JarAnalysisTest {
    @TempDir
    private Path folder;

    /** Checks a jar whose only class extends {@code org.other.Base}. */
    private Optional<String> check(String type, String... headers) throws IOException {
        String manifest = "Manifest-Version: 1.0\nBundle-SymbolicName: com.example\n" + String.join("\n", headers) + "\n";
        Path jar = folder.resolve("a.jar");
        try (var out = new JarOutputStream(Files.newOutputStream(jar), new Manifest(new ByteArrayInputStream(manifest.getBytes(UTF_8))))) {
            out.putNextEntry(new ZipEntry(type.replace('.', '/') + ".class"));
            out.write(ClassFile.of().build(ClassDesc.of(type), builder -> builder.withSuperclass(ClassDesc.of("org.other.Base"))));
        }
        return JarAnalysis.read(jar).check();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Import-Package: a;version=\"[1,2)\",org.other", "DynamicImport-Package: org.*"})
    void importedPackageIsAccepted(String header) throws IOException {
        assertEquals(Optional.empty(), check("com.example.A", "Bundle-Activator: com.example.A", header));
    }

    @Test
    void missingImportOfALibraryIsOnlyNoted() throws IOException {
        assertTrue(check("org.library.A", "Export-Package: org.library").orElseThrow().endsWith("libraries: org.other"));
    }

    @ParameterizedTest
    @CsvSource({"com.example.deep.A, Export-Package: a, lacks org.other", "org.mine.A, Bundle-Activator: org.mine.A, lacks org.other",
        "com.example.A, Import-Package: org.other, does nothing", "io.tenon.spi.kv.WriteCheck, Export-Package: a, a copy of Tenon's contracts"})
    void mistakeIsNamed(String type, String header, String reason) {
        String message = assertThrows(RejectedJarException.class, () -> check(type, header)).getMessage();
        assertTrue(message.contains(reason), message);
    }

    @Test
    void otherFileIsRejected() throws IOException {
        Path text = Files.writeString(folder.resolve("pom.xml"), "<project/>");
        assertThrows(RejectedJarException.class, () -> JarAnalysis.read(text));
    }
}
