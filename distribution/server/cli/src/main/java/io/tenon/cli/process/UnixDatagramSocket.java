package io.tenon.cli.process;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/** Sends datagrams to one Unix socket through the C library, since the JDK cannot. Used by one thread at a time. */
public final class UnixDatagramSocket implements Closeable {
    private static final int AF_UNIX = 1;
    private static final int SOCK_DGRAM = 2;
    private static final int SOCK_CLOEXEC = 0x80000;
    private static final int MSG_DONTWAIT = 0x40;
    private static final int MSG_NOSIGNAL = 0x4000;
    private static final int EINTR = 4;
    private static final int EAGAIN = 11;
    /** Length of {@code sun_path}; a path needs the last byte for its terminating zero. */
    private static final int LONGEST_ADDRESS = 108;
    private static final Duration PAUSE = Duration.ofMillis(20);

    private final MethodHandle sendto = Libc.failingFunction("sendto",
            FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT));
    private final Arena arena = Arena.ofShared();
    private final MemorySegment callState = Libc.callState(arena);
    private final MemorySegment to;
    private final int socket;

    /** @param address as {@link #address(String)} made it */
    UnixDatagramSocket(byte[] address) throws IOException {
        to = address(arena, address);
        MethodHandle open = Libc.failingFunction("socket", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));
        socket = Libc.call(() -> (int) open.invokeExact(callState, AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
        if (socket < 0) {
            String reason = Libc.text(Libc.errno(callState));
            arena.close();
            throw new IOException(reason);
        }
    }

    /**
     * The address of a socket as the system wants it.
     *
     * @param name a path, or a name in the abstract namespace with an {@code @} in front
     * @return empty if it is neither, or too long
     */
    static Optional<byte[]> address(String name) {
        byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        boolean isAbstract = bytes[0] == '@';
        if (!isAbstract && bytes[0] != '/' || bytes.length > (isAbstract ? LONGEST_ADDRESS : LONGEST_ADDRESS - 1)) {
            return Optional.empty();
        }
        if (isAbstract) {
            bytes[0] = 0;
        }
        return Optional.of(bytes);
    }

    /**
     * Opens a socket of its own; a missing receiver only shows when something is sent.
     *
     * @param name as in {@link #address(String)}
     */
    public static UnixDatagramSocket to(String name) throws IOException {
        return new UnixDatagramSocket(address(name).orElseThrow(() -> new IOException("not an address of a Unix socket: " + name)));
    }

    /** A family and a zero-terminated path; in an abstract name every byte counts. */
    private static MemorySegment address(Arena arena, byte[] to) {
        MemorySegment address = arena.allocate(Short.BYTES + to.length + (to[0] == 0 ? 0 : 1), Short.BYTES);
        address.set(JAVA_SHORT, 0, (short) AF_UNIX);
        MemorySegment.copy(to, 0, address, JAVA_BYTE, Short.BYTES, to.length);
        return address;
    }

    /** @param longestTry how long to wait for a receiver whose buffer is full */
    public void send(byte[] message, Duration longestTry) throws IOException {
        long untilNanos = System.nanoTime() + longestTry.toNanos();
        try (Arena own = Arena.ofConfined()) {
            MemorySegment bytes = own.allocateFrom(JAVA_BYTE, message);
            while (Libc.call(() -> (long) sendto.invokeExact(callState, socket, bytes, bytes.byteSize(), MSG_DONTWAIT | MSG_NOSIGNAL, to,
                    (int) to.byteSize())) < 0) {
                int errno = Libc.errno(callState);
                if (errno != EINTR && errno != EAGAIN || System.nanoTime() - untilNanos > 0) {
                    throw new IOException(Libc.text(errno));
                }
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    @Override
    public void close() {
        MethodHandle close = Libc.function("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
        Libc.call(() -> (int) close.invokeExact(socket));
        arena.close();
    }
}
