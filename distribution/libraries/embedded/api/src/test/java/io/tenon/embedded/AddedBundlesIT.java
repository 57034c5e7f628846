package io.tenon.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The jar is a project of {@code tenon bundle new api}, which serves the keys below {@code /notes/}. */
@TenonTest(members = 2, bundles = AddedBundlesIT.NOTES)
class AddedBundlesIT {
    static final String NOTES = "../../../tests/blackbox/src/test/resources/released/863b0cd7/notes.jar";

    @TempDir
    private Path folder;

    private static int statusOfNotes(TenonMember member) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + member.port() + "/api/notes/")).build();
        return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build().send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    /** A copy of the jar in which one file is changed or added. */
    private Path notesWith(String name, UnaryOperator<String> change) throws IOException {
        Path jar = Files.copy(Path.of(NOTES), folder.resolve("notes.jar"));
        try (FileSystem content = FileSystems.newFileSystem(jar)) {
            Path file = content.getPath(name);
            Files.createDirectories(file.getParent());
            Files.writeString(file, change.apply(Files.exists(file) ? Files.readString(file) : ""));
        }
        return jar;
    }

    @Test
    void bundleServesOnEveryMemberAndAfterARestart(Tenon etcd) throws Exception {
        assertEquals(200, statusOfNotes(etcd.member(1)));
        etcd.member(2).restart();
        assertEquals(200, statusOfNotes(etcd.member(2)));
        try (Tenon other = Tenon.start()) {
            assertEquals(404, statusOfNotes(other.member(1)));
        }
    }

    @Test
    void flagOfTheBundleTakesEffect() throws Exception {
        Path jar = notesWith("META-INF/tenon/flags.conf", _ -> "[notes-on]\ntype = boolean\ndefault = false\nstarts = true\nhelp = serve the notes\n");
        try (Tenon on = Tenon.builder().flags("--notes-on").bundles(jar).start(); Tenon off = Tenon.builder().bundles(jar).start()) {
            assertEquals(200, statusOfNotes(on.member(1)));
            assertEquals(404, statusOfNotes(off.member(1)));
        }
    }

    @Test
    void refusedJarFailsTheStartWithItsReason() throws IOException {
        assertStartFails("does not run notes.jar: .*org.absent",
                notesWith("META-INF/MANIFEST.MF", text -> text.replace("Import-Package: ", "Import-Package: org.absent,")));
    }

    @Test
    void missingJarFailsTheStart() {
        assertStartFails("there is no bundle .*absent.jar", folder.resolve("absent.jar"));
    }

    private static void assertStartFails(String pattern, Path jar) {
        String message = assertThrows(TenonException.class, () -> Tenon.builder().bundles(jar).start()).getMessage();
        assertTrue(message.matches("(?s).*" + pattern + ".*"), message);
    }
}
