package io.tenon.blackbox;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One request over HTTP/1.1 whose answer is read as it is framed: chunk by chunk, or WebSocket frame by frame. */
final class HttpFraming implements AutoCloseable {
    private static final int READ_TIMEOUT_MILLIS = 60_000;
    private static final int FINAL_TEXT_FRAME = 0x81;
    private static final int MASKED = 0x80;
    private static final int LENGTH_IN_2_BYTES = 126;
    private static final int LENGTH_IN_8_BYTES = 127;

    private final Socket socket;
    private final DataInputStream in;
    private Optional<Integer> contentLength = Optional.empty();
    private boolean webSocket;

    HttpFraming(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(READ_TIMEOUT_MILLIS);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    }

    /** Sends a request, and reads the head of its answer. */
    HttpFraming send(String method, String path, String body, String... headers) throws IOException {
        return exchangeHeads(method + " " + path, Stream.of(headers).map(header -> header + "\r\n").collect(Collectors.joining())
                + "Content-Type: application/x-www-form-urlencoded\r\nContent-Length: " + body.length() + "\r\n\r\n" + body);
    }

    /** Opens a WebSocket, and sends one message. */
    HttpFraming upgrade(String path, String message) throws IOException {
        exchangeHeads("GET " + path,
                "Upgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n");
        webSocket = true;
        var out = new DataOutputStream(socket.getOutputStream());
        out.write(FINAL_TEXT_FRAME);
        if (message.length() < LENGTH_IN_2_BYTES) {
            out.write(MASKED | message.length());
        } else {
            out.write(MASKED | LENGTH_IN_2_BYTES);
            out.writeShort(message.length());
        }
        // A mask of zeros leaves the text as it is.
        out.writeInt(0);
        out.write(message.getBytes(ISO_8859_1));
        return this;
    }

    private HttpFraming exchangeHeads(String target, String rest) throws IOException {
        socket.getOutputStream().write((target + " HTTP/1.1\r\nHost: 127.0.0.1\r\n" + rest).getBytes(ISO_8859_1));
        for (String line = line(); !line.isEmpty(); line = line()) {
            if (line.startsWith("Content-Length: ")) {
                contentLength = Optional.of(Integer.parseInt(line.substring(line.indexOf(' ') + 1)));
            }
        }
        return this;
    }

    /** The next chunk or frame, or a body of known length; empty at the end. etcd sends the newline after a long message as a chunk, which is skipped. */
    Optional<String> next() throws IOException {
        if (webSocket) {
            return Optional.of(frame());
        }
        if (contentLength.isPresent()) {
            String body = text(contentLength.get());
            contentLength = Optional.of(0);
            return Optional.of(body).filter(text -> !text.isEmpty());
        }
        String chunk = text(Integer.parseInt(line(), 16));
        assertEquals("", line(), "the end of a chunk");
        return chunk.equals("\n") ? next() : Optional.of(chunk).filter(text -> !text.isEmpty());
    }

    private String frame() throws IOException {
        assertEquals(FINAL_TEXT_FRAME, in.readUnsignedByte(), "a text frame that is a whole message");
        int length = in.readUnsignedByte();
        return text(length == LENGTH_IN_2_BYTES ? in.readUnsignedShort() : length == LENGTH_IN_8_BYTES ? Math.toIntExact(in.readLong()) : length);
    }

    private String text(int sizeBytes) throws IOException {
        byte[] bytes = new byte[sizeBytes];
        in.readFully(bytes);
        return new String(bytes, ISO_8859_1);
    }

    private String line() throws IOException {
        var line = new StringBuilder();
        for (int letter = in.readUnsignedByte(); letter != '\n'; letter = in.readUnsignedByte()) {
            line.append((char) letter);
        }
        return line.toString().strip();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
