package io.tenon.cli.log;

import io.tenon.cli.process.UnixDatagramSocket;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Sends log lines to systemd's journal in its native protocol: each is a datagram of fields, with the priority of its level. Each write is
 * one or more complete lines. Logback's appender lets one thread in at a time.
 */
final class JournalStream extends OutputStream {
    /** The socket of the machine's journal. */
    static final String SOCKET = "/run/systemd/journal/socket";
    /** System property that names another socket. */
    static final String PLACE = "tenon.journal.socket";
    /** The default limit of a datagram is slightly higher; only the end of a stack trace is cut off. */
    private static final int LINE_BYTES_MAX = 160 << 10;
    /** If the journal accepts nothing for so long, the line is lost; the next one reports that. */
    private static final Duration LONGEST_TRY = Duration.ofSeconds(1);
    /** Priorities of syslog, by the level at the start of a line. */
    private static final Map<String, Integer> PRIORITIES = Map.of("debug", 7, "info", 6, "warn", 4, "error", 3, "fatal", 2);
    private static final int INFORMATION = 6;

    private final UnixDatagramSocket journal;

    private JournalStream(UnixDatagramSocket journal) {
        this.journal = journal;
    }

    /** @return empty if nothing listens there */
    static Optional<JournalStream> open(Path socket) throws IOException {
        return Files.exists(socket) ? Optional.of(new JournalStream(UnixDatagramSocket.to(socket.toString()))) : Optional.empty();
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] lines, int from, int length) throws IOException {
        for (String line : new String(lines, from, length, StandardCharsets.UTF_8).split("\n")) {
            if (!line.isBlank()) {
                journal.send(datagram(line), LONGEST_TRY);
            }
        }
    }

    /** A field is {@code NAME=value}; or its name, the length of the value and the value, which then may have any bytes. */
    private static byte[] datagram(String line) {
        byte[] message = line.getBytes(StandardCharsets.UTF_8);
        int length = Math.min(message.length, LINE_BYTES_MAX);
        var datagram = new ByteArrayOutputStream(length + 64);
        datagram.writeBytes(("PRIORITY=" + priority(line) + "\nSYSLOG_IDENTIFIER=tenon\nMESSAGE\n").getBytes(StandardCharsets.US_ASCII));
        datagram.writeBytes(ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN).putLong(length).array());
        datagram.write(message, 0, length);
        datagram.write('\n');
        return datagram.toByteArray();
    }

    private static int priority(String line) {
        String start = "{\"level\":\"";
        int end = line.indexOf('"', start.length());
        return line.startsWith(start) && end > 0 ? PRIORITIES.getOrDefault(line.substring(start.length(), end), INFORMATION) : INFORMATION;
    }

    @Override
    public void close() {
        journal.close();
    }
}
