package io.tenon.shell;

import io.tenon.api.status.BundleFaults;
import io.tenon.shell.command.StopConsent;
import io.tenon.shell.output.CommandOutput;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.felix.service.command.CommandProcessor;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Job;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection. The client sends requests, one per line. The answer is the output and the result of the request, a zero byte, {@code 0} for
 * success or {@code 1} for failure, and a line feed. The first character of a line tells its kind:
 *
 * <ul>
 *   <li>{@link #INTERRUPT}: ends the running command, if there is one; has no answer of its own
 *   <li>{@link #COMPLETE}: the words that may follow the rest of the line, one per line
 *   <li>{@link #NAME}: the member's name. If {@link #AT_PROMPT} follows, an operator answers the questions of this session
 *   <li>{@link #REPLY}: {@code y} or {@code n} follows. A question is a part of an answer that ends with {@code ?} in the place of the digit
 *   <li>{@link #INPUT}: the next piece of the client's standard input follows in Base64, and none at its end. It replies to a part that ends with {@code <}
 *   <li>anything else: a command
 * </ul>
 *
 * <p>One thread reads, so that it sees an interrupt while a command runs. A second thread runs the requests, in their order. A third one sends the
 * answers. When the client disconnects, the running command is interrupted, too.
 */
final class ShellSession implements AutoCloseable, StopConsent {
    static final char INTERRUPT = 3;
    static final char COMPLETE = '\t';
    static final char NAME = 5;
    static final char REPLY = 6;
    static final char INPUT = 2;
    static final String AT_PROMPT = "prompt";
    /** Gogo's variable with the failures of the commands before the last pipe. Each job overwrites it. */
    private static final String PIPE_FAILURE = "pipe-exception";
    private static final int MOST_LINE_BYTES = 64 << 10;
    /** Requests in the queue; while it is full, the session does not read from the client. */
    private static final int MOST_WAITING = 64;
    private static final long ROOM_MILLIS = 100;
    /** So long a command goes on after the server has closed. Some never end by themselves. */
    private static final Duration LAST_COMMAND = Duration.ofSeconds(5);
    /** Gogo's variable with the names of all others. */
    private static final String VARIABLES = ".variables";
    private static final String INTERRUPTED = "interrupted";
    private static final int END = 0;
    private static final Logger LOG = LoggerFactory.getLogger(ShellSession.class);

    private final InputStream in;
    private final SessionOutput raw;
    private final PrintStream out;
    private final CommandProcessor processor;
    private final CommandReporter reporter;
    private final String name;
    /** The empty element ends the answering thread. */
    private final BlockingQueue<Optional<String>> requests = new ArrayBlockingQueue<>(MOST_WAITING);
    /** Replaced only by the answering thread. */
    private volatile CommandSession session;
    private volatile boolean busy;
    /** The running command was interrupted. */
    private volatile boolean interrupted;
    private volatile boolean leaving;
    private final BlockingQueue<Verdict> replies = new ArrayBlockingQueue<>(1);
    private final BlockingQueue<String> inputPieces = new ArrayBlockingQueue<>(1);
    private volatile boolean isAtPrompt;
    /** A command of this session has failed. */
    private volatile boolean hasFailed;
    /** In the running line, a command before a pipe has failed. */
    private volatile boolean pipeHasFailed;
    /** Counts the failures before a pipe, and the interrupts. */
    private final AtomicLong silentFailures = new AtomicLong();
    private volatile boolean stopsShell;
    /** The note of the running command, if it has detached its work. */
    private volatile Optional<String> detached = Optional.empty();

    /** @param name of the member */
    ShellSession(CommandProcessor processor, CommandReporter reporter, String name, SocketChannel channel) {
        in = new BufferedInputStream(Channels.newInputStream(channel));
        raw = new SessionOutput(Channels.newOutputStream(channel));
        out = new PrintStream(new WithoutEnd(raw), false, StandardCharsets.UTF_8);
        this.reporter = reporter;
        this.name = name;
        this.processor = processor;
        session = open();
    }

    private CommandSession open() {
        PrintStream commands = new PrintStream(new WithoutEnd(raw), false, StandardCharsets.UTF_8);
        CommandSession opened = processor.createSession(new ClientInput(), commands, commands);
        // The order in which Gogo searches a command without a scope: Tenon's come first, because they take bundles by name.
        opened.put("SCOPE", "tenon:felix:gogo:*");
        opened.put(StopConsent.VARIABLE, this);
        new CommandOutput(silentFailures::get).prepare(opened);
        opened.setJobListener((_, before, now) -> {
            if (before == Job.Status.Foreground && now == Job.Status.Done && opened.get(PIPE_FAILURE) != null) {
                pipeHasFailed = true;
                silentFailures.incrementAndGet();
            }
        });
        return opened;
    }

    @Override
    public Verdict ask(String warning) throws InterruptedException {
        if (!isAtPrompt) {
            return hasFailed || pipeHasFailed ? Verdict.SCRIPT_HAS_FAILED : Verdict.NOT_ASKED;
        }
        if (!isInForeground()) {
            return Verdict.DECLINED;
        }
        // The commands of a pipe run at the same time, and each needs its own reply.
        synchronized (this) {
            replies.clear();
            out.println(warning);
            out.flush();
            try {
                raw.write(new byte[] {END, '?', '\n'});
            } catch (IOException gone) {
                return Verdict.DECLINED;
            }
            return replies.take();
        }
    }

    /** The client expects a question only while it waits for an answer. */
    private static boolean isInForeground() {
        return Stream.iterate(Job.Utils.current(), Objects::nonNull, Job::parent).allMatch(job -> job.status() == Job.Status.Foreground);
    }

    @Override
    public void keepConnection() {
        stopsShell = true;
    }

    @Override
    public void detach(String note) {
        detached = Optional.of(note);
    }

    /** True if the latest command stops the shell, or the running one may do so. */
    boolean stopsShell() {
        return stopsShell || detached.isPresent();
    }

    /** Opens a new Gogo session with the variables of the old one, whose streams are channels and may have been closed by an interrupt. */
    private void renew() {
        CommandSession before = session;
        CommandSession fresh = open();
        if (before.get(VARIABLES) instanceof Collection<?> names) {
            names.stream().map(String::valueOf).filter(name -> before.get(name) != null).forEach(name -> fresh.put(name, before.get(name)));
        }
        session = fresh;
        before.close();
    }

    /** Reads requests until the client hangs up, and answers them on other threads, which have ended when this returns. */
    void run(Thread.Builder threads) throws IOException, InterruptedException {
        Thread sends = threads.start(raw::run);
        Thread answers = threads.start(this::answer);
        try {
            for (Optional<String> line = readLine(); line.isPresent(); line = readLine()) {
                if (line.get().equals(String.valueOf(INTERRUPT))) {
                    interrupt();
                } else if (line.get().startsWith(String.valueOf(REPLY))) {
                    replies.offer(line.get().equals(REPLY + "y") ? Verdict.CONFIRMED : Verdict.DECLINED);
                } else if (line.get().startsWith(String.valueOf(INPUT))) {
                    inputPieces.offer(line.get().substring(1));
                } else {
                    pass(line, answers);
                }
            }
        } finally {
            if (!leaving) {
                interrupt();
            }
            pass(Optional.empty(), answers);
            while (!answers.join(LAST_COMMAND)) {
                if (detached.isEmpty() || raw.gone) {
                    interrupt();
                }
            }
            raw.close();
            sends.join();
        }
    }

    /** Waits until the queue has space, as long as the answering thread runs. */
    private void pass(Optional<String> request, Thread answers) throws InterruptedException {
        while (answers.isAlive() && !requests.offer(request, ROOM_MILLIS, TimeUnit.MILLISECONDS)) {
            // The answering thread is busy.
        }
    }

    /** The server closes. The running command may be the one that closes it, so the end of the connection does not interrupt it at once. */
    void leave() {
        leaving = true;
    }

    private void interrupt() {
        if (busy) {
            interrupted = true;
            silentFailures.incrementAndGet();
            Optional.ofNullable(session.foregroundJob()).ifPresent(Job::interrupt);
        }
    }

    private void answer() {
        try {
            for (Optional<String> line = requests.take(); line.isPresent(); line = requests.take()) {
                boolean done = handle(line.get());
                if (!done) {
                    hasFailed = true;
                }
                out.flush();
                raw.write(new byte[] {END, (byte) (done ? '0' : '1'), '\n'});
            }
        } catch (IOException | InterruptedException gone) {
            LOG.debug("a shell client disconnected reason=\"{}\"", gone.getMessage());
        }
    }

    private boolean handle(String line) {
        return switch (line.isEmpty() ? ' ' : line.charAt(0)) {
            case COMPLETE -> {
                reporter.commands().completions(line.substring(1), session).forEach(out::println);
                yield true;
            }
            case NAME -> {
                isAtPrompt = line.endsWith(AT_PROMPT);
                out.println(name);
                yield true;
            }
            default -> reporter.run(line, session, () -> execute(line) && !pipeHasFailed);
        };
    }

    /** True while a command runs. */
    boolean isBusy() {
        return busy;
    }

    private boolean execute(String line) {
        interrupted = false;
        pipeHasFailed = false;
        stopsShell = false;
        detached = Optional.empty();
        busy = true;
        try {
            Object result = CommandOutput.execute(session, KeyWords.quote(line));
            if (interrupted) {
                // Gogo sometimes reports a cancelled command as completed.
                out.println(interruption());
                return false;
            }
            out.print(CommandOutput.text(session, result));
            return !Boolean.FALSE.equals(result);
        } catch (InvocationTargetException error) {
            // Gogo unwraps only exceptions, so this is an Error, such as that for a missing import.
            out.println(error.getCause() + BundleFaults.report(error.getCause()));
            return false;
        } catch (Exception failure) {
            // The message of the exception is the command's answer.
            out.println(interrupted ? interruption() : failure.getMessage() == null ? failure.toString() : failure.getMessage());
            return false;
        } finally {
            busy = false;
            // The answer is not sent yet, and a shell that closes now has to wait for it.
            stopsShell = stopsShell();
            detached = Optional.empty();
            if (interrupted) {
                renew();
            }
        }
    }

    private String interruption() {
        return INTERRUPTED + detached.map(note -> "; " + note).orElse("");
    }

    private Optional<String> readLine() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int next = in.read(); next >= 0; next = in.read()) {
            if (next == '\n') {
                return Optional.of(line.toString(StandardCharsets.UTF_8));
            }
            if (line.size() == MOST_LINE_BYTES) {
                throw new IOException("a command is longer than " + MOST_LINE_BYTES + " bytes");
            }
            line.write(next);
        }
        return Optional.empty();
    }

    @Override
    public void close() {
        session.close();
    }

    /** The standard input of commands. The client is asked only when a command reads, and only while it waits for an answer. */
    private final class ClientInput extends InputStream {
        private InputStream piece = InputStream.nullInputStream();

        @Override
        public int read() throws IOException {
            return current().read();
        }

        @Override
        public int read(byte[] bytes, int from, int length) throws IOException {
            return current().read(bytes, from, length);
        }

        private InputStream current() throws IOException {
            synchronized (ShellSession.this) {
                if (piece.available() == 0 && isInForeground()) {
                    inputPieces.clear();
                    raw.write(new byte[] {END, '<', '\n'});
                    try {
                        piece = new ByteArrayInputStream(Base64.getDecoder().decode(inputPieces.take()));
                    } catch (InterruptedException stopped) {
                        Thread.currentThread().interrupt();
                        throw new InterruptedIOException(INTERRUPTED);
                    }
                }
                return piece;
            }
        }
    }

    /** Replaces zero bytes in the output of a command, because a zero byte ends the answer. */
    private static final class WithoutEnd extends FilterOutputStream {

        WithoutEnd(OutputStream out) {
            super(out);
        }

        @Override
        public void write(int one) throws IOException {
            out.write(one == END ? '?' : one);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            byte[] text = Arrays.copyOfRange(bytes, from, from + length);
            for (int at = 0; at < length; at++) {
                text[at] = text[at] == END ? (byte) '?' : text[at];
            }
            out.write(text);
        }

        /** Only flushes: Gogo must not close the connection to the client. */
        @Override
        public void close() throws IOException {
            out.flush();
        }
    }

    /**
     * The buffered output to the client. Java closes a channel when a thread that writes to it is interrupted
     * ({@link java.nio.channels.InterruptibleChannel}), and commands are interrupted. So commands write to this buffer, and a thread that is never
     * interrupted writes to the channel. A command that writes more than the client reads blocks.
     */
    private static final class SessionOutput extends OutputStream {
        /** Pieces in the buffer; a piece has the bytes of one write. */
        private static final int MOST_PIECES = 64;
        private static final long LOOK_MILLIS = 100;
        private static final byte[] NOTHING = {};

        private final BlockingQueue<byte[]> pieces = new ArrayBlockingQueue<>(MOST_PIECES);
        private final OutputStream channel;
        private volatile boolean gone;
        private volatile boolean closed;

        /** @param channel written by the thread of {@link #run} alone */
        SessionOutput(OutputStream channel) {
            this.channel = channel;
        }

        /** Sends the pieces of the buffer, until {@link #close}. */
        void run() {
            try {
                while (!closed || !pieces.isEmpty()) {
                    byte[] piece = pieces.take();
                    if (!gone) {
                        pass(piece);
                    }
                }
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
            gone = true;
        }

        private void pass(byte[] piece) {
            try {
                channel.write(piece);
                channel.flush();
            } catch (IOException failure) {
                LOG.debug("a shell client disconnected reason=\"{}\"", failure.getMessage());
                gone = true;
            }
        }

        @Override
        public void write(int one) throws IOException {
            write(new byte[] {(byte) one}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            if (gone) {
                throw new IOException("the client is gone");
            }
            if (length > 0) {
                offer(Arrays.copyOfRange(bytes, from, from + length));
            }
        }

        private void offer(byte[] piece) throws IOException {
            try {
                while (!pieces.offer(piece, LOOK_MILLIS, TimeUnit.MILLISECONDS)) {
                    if (gone) {
                        throw new IOException("the client is gone");
                    }
                }
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted");
            }
        }

        /** Pieces that were written before are still sent. Idempotent. */
        @Override
        public void close() {
            closed = true;
            // Wakes the sending thread. If the buffer is full, that thread is awake already.
            pieces.offer(NOTHING);
        }
    }
}
