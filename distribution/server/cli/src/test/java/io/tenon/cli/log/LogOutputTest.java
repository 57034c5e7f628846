package io.tenon.cli.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tenon.api.config.LogChoice;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LogOutputTest {
    private final Disk disk = new Disk();

    /** Takes a few bytes of a line when it is full, as a file does. */
    private static final class Disk extends OutputStream {
        private final ByteArrayOutputStream content = new ByteArrayOutputStream();
        private boolean full;

        @Override
        public void write(int one) {
            content.write(one);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            content.write(bytes, from, full ? Math.min(length, 9) : length);
            if (full) {
                throw new IOException("No space left on device");
            }
        }
    }

    @Test
    void loggingResumesWhenTheDiskHasSpaceAgain() {
        var logback = new LoggerContext();
        logback.setMDCAdapter(new LogbackMDCAdapter());
        LoggingSetup.write(logback, List.of(disk), LogChoice.Format.JSON);
        var logger = logback.getLogger("test");

        logger.info("before");
        disk.full = true;
        logger.info("first lost");
        logger.info("second lost");
        disk.full = false;
        logger.info("after");
        logger.info("last");

        List<String> lines = disk.content.toString(StandardCharsets.UTF_8).lines().toList();
        assertEquals(List.of("before", "log lines were lost", "after", "last"),
                lines.stream().filter(line -> line.endsWith("}")).map(line -> object(line).get("msg").getAsString()).toList());
        JsonObject loss = object(lines.stream().filter(line -> line.contains("were lost")).findFirst().orElseThrow());
        assertEquals(2, loss.get("lines").getAsInt());
        assertEquals("No space left on device", loss.get("error").getAsString());
        assertTrue(lines.contains("{\"level\":"), lines::toString);
    }

    @Test
    void levelAboveErrorAlsoHoldsForALaterOutput() {
        var logback = new LoggerContext();
        logback.setMDCAdapter(new LogbackMDCAdapter());
        LoggingSetup.level(logback, LogChoice.Level.FATAL);
        try {
            LoggingSetup.write(logback, List.of(disk), LogChoice.Format.JSON);
            logback.getLogger("test").error("hidden");
            LoggingSetup.write(logback.getLogger("test"), new LogLine(LogLine.Severity.FATAL, "last"));
        } finally {
            LoggingSetup.level(logback, LogChoice.Level.INFO);
        }
        logback.getLogger("test").info("again");
        assertEquals(List.of("last", "again"),
                disk.content.toString(StandardCharsets.UTF_8).lines().map(line -> object(line).get("msg").getAsString()).toList());
    }

    /** A file on a disk that hangs until it is released. */
    private static final class HangingDisk extends OutputStream {
        private final CountDownLatch released = new CountDownLatch(1);
        private final CountDownLatch written = new CountDownLatch(LogOutput.MOST_WAITING);
        private final StringBuffer content = new StringBuffer();

        @Override
        public void write(int one) {
            throw new AssertionError("lines are written whole");
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            try {
                released.await();
            } catch (InterruptedException stop) {
                throw new IOException(stop);
            }
            content.append(new String(bytes, from, length, StandardCharsets.UTF_8));
            written.countDown();
        }
    }

    @Test
    void hangingDiskDoesNotBlockLoggingThreads() throws Exception {
        HangingDisk hanging = new HangingDisk();
        try (LogOutput output = new LogOutput(hanging)) {
            for (int i = 0; i < LogOutput.MOST_WAITING + 10; i++) {
                output.write((i + "\n").getBytes(StandardCharsets.UTF_8));
            }
            assertEquals("", hanging.content.toString());
            hanging.released.countDown();
            assertTrue(hanging.written.await(1, TimeUnit.MINUTES));
        }
        List<String> written = hanging.content.toString().lines().toList();
        assertEquals("0", written.getFirst());
        assertEquals(LogOutput.MOST_WAITING - 1 + "", written.getLast());
        assertEquals(10, object(written.stream().filter(line -> line.contains("were lost")).findFirst().orElseThrow()).get("lines").getAsInt());
    }

    @Test
    void lineAfterAnOutputErrorIsWritten() throws Exception {
        var content = new ByteArrayOutputStream() {
            private boolean failed;

            @Override
            public void write(byte[] bytes) {
                if (!failed) {
                    failed = true;
                    throw new OutOfMemoryError("unable to create native thread");
                }
                writeBytes(bytes);
            }
        };
        try (LogOutput output = new LogOutput(content)) {
            output.write("first\n".getBytes(StandardCharsets.UTF_8));
            output.write("second\n".getBytes(StandardCharsets.UTF_8));
        }
        assertTrue(content.toString(StandardCharsets.UTF_8).endsWith("second\n"), content::toString);
    }

    private static JsonObject object(String line) {
        return JsonParser.parseString(line).getAsJsonObject();
    }
}
