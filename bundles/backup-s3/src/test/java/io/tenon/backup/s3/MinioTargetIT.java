package io.tenon.backup.s3;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.backup.BackupUrl;
import io.tenon.spi.backup.BackupTarget;
import io.tenon.testkit.backup.BackupTargetContract;
import io.tenon.testkit.backup.MinioServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A second server, over TLS, whose bucket has versions and Object Lock. */
class MinioTargetIT extends BackupTargetContract {
    private static final AtomicInteger TARGETS = new AtomicInteger();
    @TempDir
    private static Path folder;
    private static Optional<MinioServer> started = Optional.empty();
    private final MinioServer server = started.orElseThrow();

    @BeforeAll
    static void start() throws Exception {
        started = Optional.of(new MinioServer(folder));
    }

    @AfterAll
    static void stop() {
        started.ifPresent(MinioServer::close);
    }

    @Override
    protected BackupTarget open() throws IOException {
        return open(server.url("of today/ä+" + TARGETS.incrementAndGet()), server.authority());
    }

    private static BackupTarget open(String url, Path authority) throws IOException {
        return new S3Provider().open(BackupUrl.parse(url + "&ca-file=" + authority));
    }

    private static void assertFails(String part, String url) {
        String message = assertThrows(IOException.class, () -> {
            try (BackupTarget target = new S3Provider().open(BackupUrl.parse(url))) {
                target.put("a/one", new byte[5 << 20]);
            }
        }).getMessage();
        assertTrue(message.contains(part), message);
    }

    private String versionId(String element) throws Exception {
        String versions = server.send("GET", "/backups?prefix=locked&versions=", "").body();
        return Pattern.compile("<" + element + ">.*?<VersionId>(.*?)<").matcher(versions).results().findFirst()
                .orElseThrow(() -> new AssertionError(versions)).group(1);
    }

    @Test
    void lockedObjectIsHiddenByADeleteAndCanBeTakenBack() throws Exception {
        try (BackupTarget target = open(server.url("locked"), server.authority())) {
            target.put("a/one", new byte[] {7});
            assertTrue(target.list("a/", "a/").getFirst().modified().isPresent());
            target.delete("a/one");
            assertEquals(List.of(), target.list("a/", "a/"));
            assertThrows(NoSuchFileException.class, () -> target.get("a/one", 1));

            assertNotEquals(204, server.send("DELETE", "/backups/locked/a/one?versionId=" + versionId("Version"), "").statusCode());
            assertEquals(204, server.send("DELETE", "/backups/locked/a/one?versionId=" + versionId("DeleteMarker"), "").statusCode());
            assertArrayEquals(new byte[] {7}, target.get("a/one", 1));
        }
    }

    @Test
    void lifecycleRuleOfTheManualIsAccepted() throws Exception {
        assertEquals(200, server.send("PUT", "/backups?lifecycle=", """
                <LifecycleConfiguration><Rule><ID>tenon</ID><Status>Enabled</Status><Filter><Prefix>prod/</Prefix></Filter>
                <NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration>
                <Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration></Rule></LifecycleConfiguration>""").statusCode());
    }

    @Test
    void caFileIsReadAsEditorsAndToolsSaveIt() throws IOException {
        String pem = Files.readString(server.authority());
        String leaf = Files.readString(folder.resolve("certificates/public.crt"));
        for (byte[] content : List.of(("\ufeff" + pem.replace("\n", "\r\n")).getBytes(StandardCharsets.UTF_8), pem.getBytes(StandardCharsets.UTF_16),
                ("subject=CN = minio\n" + leaf + "\n# Our authority\n" + pem.strip()).getBytes(StandardCharsets.UTF_8), leaf.getBytes(StandardCharsets.UTF_8))) {
            try (BackupTarget target = open(server.url("forms"), Files.write(folder.resolve("saved ca.crt"), content))) {
                assertEquals(List.of(), target.list("a/", "a/"));
            }
        }
    }

    @Test
    void unusableCaFileIsNamed() throws IOException {
        Path der = Files.write(folder.resolve("ca.cer"), Base64.getMimeDecoder().decode(Files.readString(server.authority()).replaceAll("-----.*-----", "")));
        assertFails("\"openssl x509 -in FILE -out ca.pem\" converts", server.url("x") + "&ca-file=" + der);
        assertFails("ca-file names no usable file: open " + folder.resolve("none") + ": no such file", server.url("x") + "&ca-file=" + folder.resolve("none"));
    }

    @Test
    void unknownAuthorityAndOtherHostAreRefused() {
        assertFails("is signed by unknown authority", server.url("x"));
        assertFails("those of " + server.authority() + " (ca-file)", server.url("x").replace("127.0.0.1", "localhost") + "&ca-file=" + server.authority());
        assertFails("not localhost", server.url("x").replace("127.0.0.1", "localhost") + "&ca-file=" + server.authority());
    }

    @Test
    void endpointWithoutTlsGetsAHint() throws IOException {
        try (BackupTarget target = new S3Provider().open(BackupUrl.parse(server.url("x").replace("https:", "http:")))) {
            String message = assertThrows(IOException.class, () -> target.list("a/", "a/")).getMessage();
            assertTrue(message.endsWith("needs endpoint=https://"), message);
        }
    }

    /** The server answers before it has read the object. */
    @Test
    void refusalOfALargeUploadHasTheExplanation() {
        assertFails("404 NoSuchBucket (The specified bucket does not exist); create",
                server.url("x").replace("backups", "absent") + "&ca-file=" + server.authority());
    }
}
