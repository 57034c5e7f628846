package io.tenon.cli.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import io.tenon.commands.Times;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ConsoleEncoderTest {
    private final LoggerContext logback = new LoggerContext();

    private LoggingEvent event(Level level, String message, Throwable thrown) {
        var event = new LoggingEvent("x", logback.getLogger("io.tenon.x"), level, message, thrown, null);
        event.setInstant(Instant.parse("2026-01-02T03:04:05.678901Z"));
        return event;
    }

    private static String text(boolean coloured, LoggingEvent event) {
        return new String(new ConsoleEncoder(coloured).encode(event), StandardCharsets.UTF_8);
    }

    @Test
    void lineHasTimeLevelMessageAndFields() {
        assertEquals("2026-01-02 03:04:05.678Z WARN  slow disk took-ms=120 path=\"/a b\" none=\"\"\n",
                text(false, event(Level.WARN, "slow disk took-ms=120 path=\"/a b\" none=\"\"", null)));
    }

    @Test
    void printedTimeIsValidInput() {
        String line = text(false, event(Level.INFO, "up", null));
        assertEquals(Optional.of(Instant.parse("2026-01-02T03:04:05.678Z")),
                Times.parse(line.substring(0, line.indexOf("INFO")), Instant.EPOCH.atZone(ZoneOffset.ofHours(5))));
    }

    @Test
    void onlyTerminalsGetColours() {
        assertEquals("2026-01-02 03:04:05.678Z \033[32mINFO \033[0m up \033[2mname=\033[0mm1\n", text(true, event(Level.INFO, "up name=m1", null)));
    }

    @Test
    void controlCharactersAreEscaped() {
        assertEquals("2026-01-02 03:04:05.678Z INFO  a\\x0ab\\x1b[31m\\x9b grüße\n", text(false, event(Level.INFO, "a\nb\033[31m\u009b grüße", null)));
    }

    @Test
    void stackTraceFollowsItsLine() {
        String text = text(false, event(Level.ERROR, "failed", new IOException("disk full")));
        assertTrue(text.startsWith("2026-01-02 03:04:05.678Z ERROR failed error=\"disk full\"\njava.io.IOException: disk full\n\tat "), text);
    }
}
