package io.tenon.chaos.network;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import com.google.common.util.concurrent.Uninterruptibles;
import io.tenon.chaos.machine.SystemCommand;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.locks.LockSupport;

/**
 * A TAP device that gives each frame back after a fixed time. It replaces the queueing discipline {@code netem}, which not every kernel has. The device and
 * its two threads last as long as the process.
 */
final class DelayDevice {
    static final String NAME = "delay";

    private static final int O_RDWR_CLOEXEC = 0x80002;
    private static final long TUNSETIFF = 0x400454caL;
    private static final short IFF_TAP_NO_PI = 0x1002;
    private static final int IFREQ_BYTES = 40;
    private static final int IFREQ_FLAGS_OFFSET = 16;
    private static final int MAX_FRAME_BYTES = 2_048;
    /** Beyond this, frames wait in the kernel, which then drops them as a switch would. */
    private static final int MAX_FRAMES = 4_096;

    private static final FunctionDescriptor TRANSFER = FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG);
    private static final MethodHandle OPEN = function("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
    private static final MethodHandle IOCTL = function("ioctl", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS),
            Linker.Option.firstVariadicArg(2));
    private static final MethodHandle READ = function("read", TRANSFER);
    private static final MethodHandle WRITE = function("write", TRANSFER);

    private final BlockingQueue<DueFrame> frames = new ArrayBlockingQueue<>(MAX_FRAMES);
    private final long delayNanos;
    private final int descriptor;

    private record DueFrame(long dueNanos, byte[] bytes) {
    }

    private DelayDevice(Duration delay) {
        delayNanos = delay.toNanos();
        try (Arena arena = Arena.ofConfined()) {
            descriptor = call("open /dev/net/tun", OPEN, arena.allocateFrom("/dev/net/tun"), O_RDWR_CLOEXEC);
            MemorySegment request = arena.allocate(IFREQ_BYTES, Long.BYTES);
            request.setString(0, NAME);
            request.set(JAVA_SHORT, IFREQ_FLAGS_OFFSET, IFF_TAP_NO_PI);
            call("create a TAP device", IOCTL, descriptor, TUNSETIFF, request);
        }
    }

    /** Creates the device in the network namespace of this process. */
    static void start(Duration delay) {
        DelayDevice device = new DelayDevice(delay);
        SystemCommand.run("ip", "link", "set", NAME, "up");
        Thread.ofPlatform().daemon().name("delay-reader").start(device::readFrames);
        Thread.ofPlatform().daemon().name("delay-writer").start(device::writeFrames);
    }

    private void readFrames() {
        MemorySegment buffer = Arena.global().allocate(MAX_FRAME_BYTES);
        while (true) {
            int length = call("read a frame", READ, descriptor, buffer, buffer.byteSize());
            Uninterruptibles.putUninterruptibly(frames, new DueFrame(System.nanoTime() + delayNanos, buffer.asSlice(0, length).toArray(JAVA_BYTE)));
        }
    }

    private void writeFrames() {
        MemorySegment buffer = Arena.global().allocate(MAX_FRAME_BYTES);
        while (true) {
            DueFrame frame = Uninterruptibles.takeUninterruptibly(frames);
            while (frame.dueNanos - System.nanoTime() > 0) {
                LockSupport.parkNanos(frame.dueNanos - System.nanoTime());
            }
            call("write a frame", WRITE, descriptor, buffer.copyFrom(MemorySegment.ofArray(frame.bytes)), (long) frame.bytes.length);
        }
    }

    @SuppressWarnings("restricted")
    private static MethodHandle function(String name, FunctionDescriptor type, Linker.Option... options) {
        return Linker.nativeLinker().downcallHandle(Linker.nativeLinker().defaultLookup().findOrThrow(name), type, options);
    }

    private static int call(String purpose, MethodHandle function, Object... arguments) {
        int result;
        try {
            result = ((Number) function.invokeWithArguments(arguments)).intValue();
        } catch (Throwable bug) {
            throw new IllegalStateException("cannot " + purpose, bug);
        }
        if (result < 0) {
            throw new IllegalStateException("cannot " + purpose + " for the delay of the network; --delay 0s runs without it");
        }
        return result;
    }
}
