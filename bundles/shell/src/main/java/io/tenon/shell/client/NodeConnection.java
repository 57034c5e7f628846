package io.tenon.shell.client;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** A connection to a node's socket. One request at a time; only {@link #interrupt} may come from another thread. */
public final class NodeConnection implements AutoCloseable {
    // The same values as in io.tenon.shell.ShellSession.
    private static final String INTERRUPT = "\u0003";
    private static final String COMPLETE = "\t";
    private static final String NAME = "\u0005";
    private static final String REPLY = "\u0006";
    private static final String INPUT = "\u0002";
    /** In Base64, a piece fits into the longest request. */
    private static final int INPUT_PIECE_BYTES = 32 << 10;
    private static final String AT_PROMPT = "prompt";
    private static final int END = 0;
    private static final String CLOSED = "the node closed the connection";
    /** Longer than a node without a quorum takes to open its shell. */
    public static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final Duration PAUSE = Duration.ofMillis(20);
    /** The lock files that the launcher creates, one for each process that uses the data directory. */
    private static final String LOCKS = "felix-*.lock";

    private final SocketChannel channel;
    private final InputStream in;
    private final OutputStream out;
    private volatile boolean hasAnswered;
    private BooleanSupplier confirmation = () -> false;
    private InputStream input = InputStream.nullInputStream();

    /** @throws IOException if no node listens on the socket */
    private NodeConnection(Path socket) throws IOException {
        channel = SocketChannel.open(UnixDomainSocketAddress.of(socket));
        in = new BufferedInputStream(Channels.newInputStream(channel));
        out = Channels.newOutputStream(channel);
    }

    /**
     * Connects to a node, which opens its shell shortly after it has begun to serve. So this retries while a process uses the data directory.
     *
     * @throws IOException if no node answers in time, or if no process uses the data directory
     */
    public static NodeConnection open(Path socket, Duration patience) throws IOException {
        long untilNanos = System.nanoTime() + patience.toNanos();
        while (true) {
            try {
                return new NodeConnection(socket);
            } catch (IOException nobody) {
                if (System.nanoTime() - untilNanos > 0 || !isNodeRunning(socket)) {
                    throw nobody;
                }
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    /** A killed node leaves the file of its socket behind. */
    static boolean isListening(Path socket) {
        try (var _ = new NodeConnection(socket)) {
            return true;
        } catch (IOException refused) {
            return false;
        }
    }

    static boolean isNodeRunning(Path socket) {
        // The socket lies in a folder of its own, unless the operator has put it elsewhere.
        Path folder = socket.toAbsolutePath().resolve("../..").normalize();
        try (DirectoryStream<Path> locks = Files.newDirectoryStream(folder, LOCKS)) {
            for (Path lock : locks) {
                if (isHeld(lock)) {
                    return true;
                }
            }
        } catch (IOException unreadable) {
            // There is no such folder, or it is another user's, whose node cannot be reached anyway.
            return false;
        }
        return false;
    }

    /**
     * Synchronized, because the JDK refuses two attempts of one process at the same time. During a rolling upgrade, a member of 0.4.0 creates its socket only
     * when a client opens the lock for writing.
     */
    private static synchronized boolean isHeld(Path lock) throws IOException {
        try (FileChannel channel = FileChannel.open(lock, StandardOpenOption.WRITE); var mine = channel.tryLock()) {
            return mine == null;
        }
    }

    /**
     * Runs a command.
     *
     * @param print receives the output as it arrives
     * @return whether it succeeded
     * @throws IOException the node closed the connection
     */
    public boolean run(String command, OutputStream print) throws IOException {
        // Gogo ignores the leading space. It keeps the command's first character from being read as another kind of request.
        return ask(" " + command.replace('\n', ' '), print);
    }

    /** Gives the commands a standard input, which is read only when one of them asks for it. */
    public void offerInput(InputStream offered) {
        input = offered;
    }

    /** Interrupts the running command, which is still answered. */
    void interrupt() throws IOException {
        send(INTERRUPT);
    }

    /** The words that may follow this text. */
    List<String> complete(String line) throws IOException {
        return text(COMPLETE + line.replace('\n', ' ')).lines().toList();
    }

    /**
     * Tells the node that an operator answers its questions, and returns the member's name.
     *
     * @param operator asks whether a command may go on, after its warning has been printed
     */
    String beginPrompt(BooleanSupplier operator) throws IOException {
        confirmation = operator;
        return text(NAME + AT_PROMPT).strip();
    }

    private String text(String request) throws IOException {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        ask(request, text);
        return text.toString(StandardCharsets.UTF_8);
    }

    private boolean ask(String request, OutputStream print) throws IOException {
        send(request);
        int status = receive(print);
        while (status == '?' || status == '<') {
            send(status == '?' ? REPLY + (confirmation.getAsBoolean() ? "y" : "n")
                    : INPUT + Base64.getEncoder().encodeToString(input.readNBytes(INPUT_PIECE_BYTES)));
            status = receive(print);
        }
        return status == '0';
    }

    /** Prints the output up to the end of the answer or to a question, and returns the character that tells which it is. */
    private int receive(OutputStream print) throws IOException {
        for (int next = read(); next != END; next = read()) {
            print.write(next);
            if (in.available() == 0) {
                print.flush();
            }
        }
        print.flush();
        int status = read();
        read();
        return status;
    }

    private int read() throws IOException {
        int next;
        try {
            next = in.read();
        } catch (IOException broken) {
            throw new IOException(closedMessage(), broken);
        }
        if (next < 0) {
            throw new IOException(closedMessage());
        }
        hasAnswered = true;
        return next;
    }

    /** A node refuses a session by closing its connection. */
    private String closedMessage() {
        return hasAnswered ? CLOSED : CLOSED + " without an answer; it has stopped, has too many shell sessions, or does not admit this user";
    }

    private synchronized void send(String request) throws IOException {
        try {
            out.write((request + "\n").getBytes(StandardCharsets.UTF_8));
            out.flush();
        } catch (IOException broken) {
            throw new IOException(closedMessage(), broken);
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
