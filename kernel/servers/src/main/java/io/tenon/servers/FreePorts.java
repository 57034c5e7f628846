package io.tenon.servers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Loopback ports for servers that are started a moment later. They lie below the system's ephemeral ports, of which any may be taken again
 * before the server binds it. Each process has a block of its own, so that tests in other JVMs do not take the port of a server that is starting or stopped.
 */
public final class FreePorts {
    private static final int FIRST = 10_000;
    private static final int BLOCKS = 22;
    /** The ports of a block, besides the one that reserves it. */
    private static final int COUNT = 999;
    private static final AtomicInteger NEXT = new AtomicInteger(ThreadLocalRandom.current().nextInt(COUNT));

    /** Bound, but not listening. */
    private static final Queue<Socket> REFUSING = new ConcurrentLinkedQueue<>();
    private static final int FIRST_OWN = reserveBlock() + 1;

    private FreePorts() {
    }

    /** Binds the first port of a block until this process ends, and returns it. If all blocks are reserved, this process shares one. */
    private static int reserveBlock() {
        int start = ThreadLocalRandom.current().nextInt(BLOCKS);
        for (int attempt = 0; attempt < BLOCKS; attempt++) {
            int port = FIRST + (start + attempt) % BLOCKS * (COUNT + 1);
            try {
                return bind(port);
            } catch (BindException reserved) {
                // Another process has this block.
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
        return FIRST + start * (COUNT + 1);
    }

    private static int bind(int port) throws IOException {
        Socket socket = new Socket();
        try {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        } catch (IOException failure) {
            socket.close();
            throw failure;
        }
        REFUSING.add(socket);
        return socket.getLocalPort();
    }

    /** A port that is free, and that this process has not returned lately. Thread-safe. */
    public static int next() {
        for (int attempt = 0; attempt < COUNT; attempt++) {
            int port = FIRST_OWN + Math.floorMod(NEXT.getAndIncrement(), COUNT);
            if (isFree(port)) {
                return port;
            }
        }
        throw new IllegalStateException("no port is free from " + FIRST_OWN + " to " + (FIRST_OWN + COUNT - 1));
    }

    /** A port that refuses connections until this process ends, for addresses at which no server may answer, not even a foreign one. Thread-safe. */
    public static int refusing() {
        try {
            return bind(0);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (BindException taken) {
            return false;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
