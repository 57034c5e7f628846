package io.tenon.testkit.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.servers.CommandResult;
import io.tenon.servers.FreePorts;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FreePortsTest {
    private static final int BLOCK_PORTS = 1_000;

    /** Prints the ports that another JVM gets. */
    static final class OtherProcess {
        private OtherProcess() {
        }

        public static void main(String[] arguments) {
            ports().forEach(System.out::println);
        }
    }

    /** More than a block has, so every port of this process is among them. */
    private static List<Integer> ports() {
        return IntStream.range(0, 11 * BLOCK_PORTS).mapToObj(_ -> FreePorts.next()).distinct().toList();
    }

    @Test
    void twoProcessesGetNoCommonPort() {
        List<Integer> own = ports();
        List<Integer> others = CommandResult.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:TieredStopAtLevel=1", "-cp",
                System.getProperty("java.class.path"), OtherProcess.class.getName()).ok().lines().map(Integer::valueOf).toList();
        assertTrue(others.size() > BLOCK_PORTS / 2, "only " + others.size() + " ports");
        assertEquals(List.of(), others.stream().filter(own::contains).toList());
    }

    @Test
    void firstPortOfTheOwnBlockStaysBound() {
        int first = FreePorts.next() / BLOCK_PORTS * BLOCK_PORTS;
        assertThrows(BindException.class, () -> {
            try (Socket socket = new Socket()) {
                socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), first));
            }
        });
    }
}
