package io.tenon.blackbox.rollout;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tenon.harness.ServerKind;
import io.tenon.servers.JarSigning;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.jar.JarFile;
import java.util.jar.Manifest;

/** Writes signed jars into a folder. */
public record RolloutJars(Path folder, JarSigning key) {

    /** A bundle of the installation, with another version. */
    public Path patch(String bundle, String version) throws IOException {
        return key.signAs(shipped(bundle), version, Files.createTempFile(folder, bundle, ".jar"));
    }

    /** A bundle of the installation that says that it was built for Tenon 0.1. */
    Path ofEarlierRelease(String bundle, String version) throws IOException {
        Map<String, byte[]> entries = JarSigning.entriesOf(shipped(bundle));
        Manifest manifest = new Manifest(new ByteArrayInputStream(entries.get(JarFile.MANIFEST_NAME)));
        manifest.getMainAttributes().putValue("Require-Capability", "tenon.release;filter:=\"(version>=0.1.0)\"");
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        manifest.write(bytes);
        entries.put(JarFile.MANIFEST_NAME, bytes.toByteArray());
        return key.signAs(JarSigning.write(Files.createTempFile(folder, bundle, ".jar"), entries), version, Files.createTempFile(folder, bundle, ".jar"));
    }

    static Path shipped(String bundle) throws IOException {
        try (DirectoryStream<Path> found = Files.newDirectoryStream(ServerKind.image().resolve("bundles/3-state"), "tenon-" + bundle + "-*.jar")) {
            return found.iterator().next();
        }
    }

    /** A version of the bundle {@code trouble}. */
    Path trouble(String version, TroubleBundle.Mistake mistake) throws IOException {
        return key.sign(unsignedTrouble(version, mistake));
    }

    /** The bundle {@code notes}, which has no code and protects nothing. */
    Path notes() throws IOException {
        String manifest = "Manifest-Version: 1.0\nBundle-ManifestVersion: 2\nBundle-SymbolicName: com.example.notes\nBundle-Name: notes\nBundle-Version: 1.0.0\n";
        return key.sign(JarSigning.write(Files.createTempFile(folder, "notes", ".jar"), Map.of(JarFile.MANIFEST_NAME, manifest.getBytes(UTF_8),
                "notes.txt", new byte[1])));
    }

    Path unsignedTrouble(String version, TroubleBundle.Mistake mistake) throws IOException {
        Map<String, byte[]> entries = new LinkedHashMap<>();
        entries.put(JarFile.MANIFEST_NAME, """
                Manifest-Version: 1.0
                Bundle-ManifestVersion: 2
                Bundle-SymbolicName: com.example.trouble
                Bundle-Name: trouble
                Bundle-Version: %s
                Bundle-Activator: %s
                Import-Package: com.google.protobuf,io.tenon.api,io.tenon.api.call,
                 io.tenon.spi.call,io.tenon.spi.kv,io.tenon.wire.etcdserverpb,
                 io.tenon.spi.http,org.osgi.framework
                Mistake: %s
                """.formatted(version, TroubleBundle.class.getName(), mistake).getBytes(UTF_8));
        addClasses(TroubleBundle.class, entries);
        return JarSigning.write(Files.createTempFile(folder, "trouble", ".jar"), entries);
    }

    /** A version of {@code mvcc} that passes each entry through {@link WrongPuts} before it applies it. */
    Path mvccWithWrongPuts(String version) throws IOException {
        Map<String, byte[]> entries = JarSigning.entriesOf(shipped("mvcc"));
        ClassDesc request = ClassDesc.of(InternalRaftRequest.class.getName());
        CodeTransform changeRequest = new CodeTransform() {
            @Override
            public void atStart(CodeBuilder code) {
                int slot = code.parameterSlot(2);
                code.aload(slot).invokestatic(ClassDesc.of(WrongPuts.class.getName()), "change", MethodTypeDesc.of(request, request)).astore(slot);
            }

            @Override
            public void accept(CodeBuilder code, CodeElement element) {
                code.with(element);
            }
        };
        entries.compute("io/tenon/mvcc/Mvcc.class", (_, original) -> ClassFile.of().transformClass(ClassFile.of().parse(original),
                ClassTransform.transformingMethodBodies(method -> method.methodName().equalsString("apply"), changeRequest)));
        addClasses(WrongPuts.class, entries);
        Path changed = JarSigning.write(Files.createTempFile(folder, "mvcc", ".jar"), entries);
        return key.signAs(changed, version, changed);
    }

    private static void addClasses(Class<?> host, Map<String, byte[]> entries) throws IOException {
        for (Class<?> member : host.getNestMembers()) {
            String name = member.getName().replace('.', '/') + ".class";
            try (InputStream bytes = host.getClassLoader().getResourceAsStream(name)) {
                entries.put(name, bytes.readAllBytes());
            }
        }
    }
}
