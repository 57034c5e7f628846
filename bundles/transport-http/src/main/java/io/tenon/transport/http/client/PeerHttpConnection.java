package io.tenon.transport.http.client;

import com.google.protobuf.UnsafeByteOperations;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerRequest;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ProtocolException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * A connection of HTTP/1.1 to a peer: for a stream, or for small requests one after another. The calling thread reads the socket itself.
 */
public final class PeerHttpConnection implements Closeable {
    static final int STREAM_BUFFER_BYTES = 64 << 10;
    /** The longest answer that {@link #exchange} reads. */
    private static final int MAX_ANSWER_BYTES = 64 << 20;
    private static final int MAX_TRAILER_BYTES = 4 << 10;
    private static final Set<Integer> STATUSES_WITHOUT_BODY = Set.of(204, 304);
    /** Limit of the text that is read of a refusal. */
    private static final int MOST_TEXT_BYTES = 4 << 10;

    private final Socket socket;
    private final String authority;
    private final InputStream in;
    private final OutputStream out;
    private boolean reusable;

    public PeerHttpConnection(Socket socket, String authority) throws IOException {
        this(socket, authority, STREAM_BUFFER_BYTES);
    }

    PeerHttpConnection(Socket socket, String authority, int bufferBytes) throws IOException {
        this.socket = socket;
        this.authority = authority;
        in = new BufferedInputStream(socket.getInputStream(), bufferBytes);
        out = new BufferedOutputStream(socket.getOutputStream(), bufferBytes + 32);
    }

    /** How long a read may wait for the next byte. */
    public void readLimit(Duration limit) throws IOException {
        socket.setSoTimeout(Math.toIntExact(limit.toMillis()));
    }

    /** Sends a request without a body. */
    public void get(String path, SequencedMap<String, String> headers) throws IOException {
        writeHead("GET " + path, headers);
        out.flush();
    }

    /** Sends a small request and reads its whole answer. Closing the socket aborts it. */
    PeerAnswer exchange(PeerRequest request) throws IOException {
        reusable = false;
        Map<String, String> headers = new LinkedHashMap<>(request.headers());
        if (!request.body().isEmpty() || !request.method().equals("GET")) {
            headers.put("Content-Length", Integer.toString(request.body().size()));
        }
        writeHead(request.method() + " " + request.path() + (request.query().isEmpty() ? "" : "?" + request.query()), headers);
        request.body().writeTo(out);
        out.flush();
        ResponseHead head = readHead();
        byte[] body = readBody(request, head);
        reusable &= !head.header("Connection").equalsIgnoreCase("close");
        Map<String, String> answered = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        answered.putAll(head.headers());
        return new PeerAnswer(head.status(), answered, UnsafeByteOperations.unsafeWrap(body));
    }

    /** RFC 9112, section 6.3. A body without a length or chunks ends with the connection. */
    private byte[] readBody(PeerRequest request, ResponseHead head) throws IOException {
        if (STATUSES_WITHOUT_BODY.contains(head.status()) || request.method().equals("HEAD")) {
            reusable = true;
            return new byte[0];
        }
        InputStream source = body(head);
        boolean chunked = source instanceof ChunkedInput;
        OptionalLong length = chunked ? OptionalLong.empty() : head.contentLength();
        byte[] body = source.readNBytes((int) Math.min(length.orElse(Long.MAX_VALUE), MAX_ANSWER_BYTES + 1L));
        if (body.length > MAX_ANSWER_BYTES) {
            throw new ProtocolException("the answer has more than " + MAX_ANSWER_BYTES + " bytes");
        }
        if (body.length < length.orElse(0)) {
            throw new EOFException("the connection was closed within an answer");
        }
        // Peers send no trailer fields. A connection that has some is not used again.
        reusable = chunked ? ResponseHead.readLine(in, MAX_TRAILER_BYTES).isEmpty() : length.isPresent();
        return body;
    }

    /** True if another request may follow the last {@link #exchange}. */
    boolean isReusable() {
        return reusable;
    }

    /** False if the peer has closed the connection, or has sent bytes without a request. Does not block. Only for a socket with a channel. */
    boolean isSilent() {
        SocketChannel channel = socket.getChannel();
        try {
            boolean wasBlocking = channel.isBlocking();
            channel.configureBlocking(false);
            boolean silent = channel.read(ByteBuffer.allocate(1)) == 0;
            channel.configureBlocking(wasBlocking);
            return silent && in.available() == 0;
        } catch (IOException reset) {
            return false;
        }
    }

    /** Asks for another protocol, and returns the head of the answer. After status 101, {@link #body} and {@link #write} carry that protocol. */
    public ResponseHead upgrade(String path, String protocol, SequencedMap<String, String> headers) throws IOException {
        headers.put("Connection", "Upgrade");
        headers.put("Upgrade", protocol);
        get(path, headers);
        return ResponseHead.readOne(in);
    }

    /** Sends bytes after an upgrade. Blocks until the operating system has them. */
    public void write(ByteBuffer bytes) throws IOException {
        UnsafeByteOperations.unsafeWrap(bytes).writeTo(out);
        out.flush();
    }

    /** Sends the head of a request, and returns the stream for its body. */
    public ChunkedOutput post(String path, SequencedMap<String, String> headers, Runnable progress) throws IOException {
        headers.put("Transfer-Encoding", "chunked");
        writeHead("POST " + path, headers);
        return new ChunkedOutput(out, progress);
    }

    private void writeHead(String request, Map<String, String> headers) throws IOException {
        StringBuilder head = new StringBuilder(oneLine(request)).append(" HTTP/1.1\r\nHost: ").append(authority).append("\r\n");
        headers.forEach((name, value) -> head.append(oneLine(name)).append(": ").append(oneLine(value)).append("\r\n"));
        out.write(head.append("\r\n").toString().getBytes(StandardCharsets.UTF_8));
    }

    /** Added bundles choose paths and headers, perhaps from the text of their users. */
    private static String oneLine(String text) {
        if (text.indexOf('\r') >= 0 || text.indexOf('\n') >= 0) {
            throw new IllegalArgumentException("a path or a header has a line break");
        }
        return text;
    }

    public ResponseHead readHead() throws IOException {
        return ResponseHead.read(in);
    }

    /** The body of an answer that has no length: it lasts until the peer ends it. */
    public InputStream body(ResponseHead head) {
        return "chunked".equalsIgnoreCase(head.header("Transfer-Encoding")) ? new ChunkedInput(in) : in;
    }

    /** The text of a refusal, up to a limit. */
    public String text(ResponseHead head) throws IOException {
        String length = head.header("Content-Length");
        int most = length.matches("[0-9]{1,4}") ? Math.min(Integer.parseInt(length), MOST_TEXT_BYTES) : MOST_TEXT_BYTES;
        return new String(body(head).readNBytes(most), StandardCharsets.UTF_8).strip();
    }

    @Override
    public void close() throws IOException {
        try (socket) {
            // With a timeout for reads, the JDK's TLS socket waits that long for the peer to close its side.
            if (!socket.isClosed()) {
                socket.setSoTimeout(0);
            }
        }
    }

    /** A body that comes in chunks. Does not close what it reads from. Not thread-safe. */
    public static final class ChunkedInput extends InputStream {
        private static final int MOST_LINE_BYTES = 1 << 10;
        private static final int HEX = 16;
        /** No chunk that fits into a long has more. */
        private static final int MOST_DIGITS = 15;

        private final InputStream in;
        private long leftInChunk;
        private boolean begun;
        private boolean ended;

        public ChunkedInput(InputStream in) {
            this.in = in;
        }

        @Override
        public int read() throws IOException {
            if (!findChunk()) {
                return -1;
            }
            int one = in.read();
            if (one < 0) {
                throw cut();
            }
            leftInChunk--;
            return one;
        }

        @Override
        public int read(byte[] into, int from, int length) throws IOException {
            Objects.checkFromIndexSize(from, length, into.length);
            if (length == 0) {
                return 0;
            }
            if (!findChunk()) {
                return -1;
            }
            int read = in.read(into, from, (int) Math.min(length, leftInChunk));
            if (read < 0) {
                throw cut();
            }
            leftInChunk -= read;
            return read;
        }

        private static EOFException cut() {
            return new EOFException("the connection was closed within a body");
        }

        private static EOFException closed() {
            return new EOFException("the peer closed the connection");
        }

        /** False at the end of the body. */
        private boolean findChunk() throws IOException {
            if (leftInChunk > 0 || ended) {
                return leftInChunk > 0;
            }
            if (begun) {
                endChunk();
            }
            begun = true;
            leftInChunk = readSize();
            ended = leftInChunk == 0;
            return !ended;
        }

        private void endChunk() throws IOException {
            int end = in.read();
            if (end == '\r') {
                end = in.read();
            }
            if (end < 0) {
                throw closed();
            }
            if (end != '\n') {
                throw new ProtocolException("a chunk is longer than it says");
            }
        }

        /** Makes no string of the line, because each message of a stream is a chunk. */
        private long readSize() throws IOException {
            long size = 0;
            int digits = 0;
            int next = in.read();
            for (int digit = Character.digit(next, HEX); digit >= 0; digit = Character.digit(next, HEX)) {
                if (++digits > MOST_DIGITS) {
                    throw new ProtocolException("the size of a chunk has more than " + MOST_DIGITS + " digits");
                }
                size = size * HEX + digit;
                next = in.read();
            }
            if (digits == 0 && next >= 0) {
                throw new ProtocolException("a chunk without a size");
            }
            skipExtension(next);
            return size;
        }

        private void skipExtension(int first) throws IOException {
            boolean extension = false;
            int length = 0;
            for (int one = first; one != '\n'; one = in.read()) {
                extension |= one == ';';
                if (one < 0) {
                    throw closed();
                }
                if (!extension && one != '\r' && one != ' ' || ++length > MOST_LINE_BYTES) {
                    throw new ProtocolException("not the size of a chunk");
                }
            }
        }
    }

    /** A body that is sent in chunks. {@link #finish} ends it; closing does not, so the peer sees that an aborted body is incomplete. Not thread-safe. */
    public static final class ChunkedOutput extends OutputStream {
        private static final int CHUNK_BYTES = 64 << 10;
        private static final byte[] LINE_END = {'\r', '\n'};

        private final OutputStream out;
        private final Runnable progress;
        private final byte[] chunk = new byte[CHUNK_BYTES];
        private int size;

        /** @param progress called after each chunk that was handed to the system */
        public ChunkedOutput(OutputStream out, Runnable progress) {
            this.out = out;
            this.progress = progress;
        }

        @Override
        public void write(int one) throws IOException {
            if (size == CHUNK_BYTES) {
                writeChunk();
            }
            chunk[size++] = (byte) one;
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            Objects.checkFromIndexSize(from, length, bytes.length);
            if (length >= CHUNK_BYTES) {
                writeChunk();
                writeChunk(bytes, from, length);
                return;
            }
            int at = from;
            while (at < from + length) {
                if (size == CHUNK_BYTES) {
                    writeChunk();
                }
                int part = Math.min(CHUNK_BYTES - size, from + length - at);
                System.arraycopy(bytes, at, chunk, size, part);
                size += part;
                at += part;
            }
        }

        private void writeChunk() throws IOException {
            if (size > 0) {
                writeChunk(chunk, 0, size);
                size = 0;
            }
        }

        private void writeChunk(byte[] bytes, int from, int length) throws IOException {
            out.write((Integer.toHexString(length) + "\r\n").getBytes(StandardCharsets.US_ASCII));
            out.write(bytes, from, length);
            out.write(LINE_END);
            progress.run();
        }

        @Override
        public void flush() throws IOException {
            writeChunk();
            out.flush();
        }

        /** Sends the end of the body. */
        public void finish() throws IOException {
            writeChunk();
            out.write("0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            out.flush();
        }
    }
}
