package io.tenon.backup.s3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.backup.BackupUrl;
import io.tenon.spi.backup.BackupTarget;
import io.tenon.testkit.backup.BackupTargetContract;
import io.tenon.testkit.backup.FaultyProxy;
import io.tenon.testkit.backup.S3Server;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class S3TargetIT extends BackupTargetContract {
    private static final AtomicInteger TARGETS = new AtomicInteger();
    @TempDir
    private static Path folder;
    private static Optional<S3Server> server = Optional.empty();

    @BeforeAll
    static void start() throws IOException {
        server = Optional.of(new S3Server(folder));
    }

    @AfterAll
    static void stop() {
        server.ifPresent(S3Server::close);
    }

    @Override
    protected BackupTarget open() throws IOException {
        return new S3Provider().open(BackupUrl.parse(server.orElseThrow().url("of today/ä+" + TARGETS.incrementAndGet())));
    }

    @Test
    void cutAnswerIsAFailureAndNoTruncatedObject() throws IOException {
        try (FaultyProxy proxy = new FaultyProxy(server.orElseThrow().port());
                BackupTarget target = new S3Provider().open(BackupUrl.parse(S3Server.url("cut", proxy.port())))) {
            target.put("a/one", new byte[8_000]);
            proxy.set(FaultyProxy.Fault.CUT_ANSWERS);
            assertFalse(assertThrows(IOException.class, () -> target.get("a/one", BackupTarget.MAX_OBJECT_BYTES)) instanceof NoSuchFileException);
            proxy.set(FaultyProxy.Fault.NONE);
            assertEquals(8_000, target.get("a/one", BackupTarget.MAX_OBJECT_BYTES).length);
        }
    }

    @Test
    void missingBucketIsNamed() throws IOException {
        try (BackupTarget target = new S3Provider().open(BackupUrl.parse(server.orElseThrow().url("x").replace("backups", "absent")))) {
            String message = assertThrows(IOException.class, () -> target.list("a/", "a/")).getMessage();
            assertTrue(message.matches("cannot list the bucket absent at .*NoSuchBucket \\(.+\\); create the bucket first"), message);
        }
    }
}
