package io.tenon.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.EndedCall;
import io.tenon.shell.ShellServer.PeerCredentials;
import io.tenon.shell.ShellServer.ShellSocket;
import io.tenon.shell.client.NodeConnection;
import io.tenon.spi.call.CallFilter;
import io.tenon.spi.call.CallPermit;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.felix.service.command.CommandProcessor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShellServerTest extends ShellServerFixture {

    @Test
    void resultAndOutputAreReturned() throws IOException {
        try (SocketChannel channel = connect()) {
            assertEquals("hello you\n|0", ask(channel, "test:greet you"));
            assertEquals("päper\n|0", ask(channel, "print päper"));
            assertEquals("|0", ask(channel, ""));
            ask(channel, "name = kept");
            assertEquals("hello kept\n|0", ask(channel, "greet $name"));
        }
    }

    @Test
    void commandReadsTheInputOfItsClient() throws IOException {
        try (NodeConnection client = NodeConnection.open(socket, NodeConnection.PATIENCE)) {
            var printed = new ByteArrayOutputStream();
            assertTrue(client.run("count", printed));
            client.offerInput(new ByteArrayInputStream(new byte[200_000]));
            assertTrue(client.run("greet you", printed) && client.run("count", printed) && client.run("count", printed));
            assertEquals("0\nhello you\n200000\n0\n", printed.toString(StandardCharsets.UTF_8));
        }
    }

    @Test
    void addedCommandIsFormattedCompletedAndAudited() throws IOException {
        List<EndedCall> ends = observe();
        Path file = Files.createFile(directory.resolve("plan.yaml"));
        try (SocketChannel channel = connect()) {
            assertEquals("WHAT      BY\nnear\\x1b  unix:\n|0", ask(channel, "move near"));
            assertEquals("move hidden", ends.getFirst().call().subject());
            assertEquals("[\"\\u202e\"]\n|0", ask(channel, "move near --json"));
            assertEquals("tenon:move: what?; help move tells more\n|1", ask(channel, "move"));
            assertEquals("far\n|0", ask(channel, "\tmove f"));
            assertEquals(file + "\n|0", ask(channel, "\tmove " + directory + "/p"));
        }
    }

    private static void beginDetached(SocketChannel channel) throws IOException {
        channel.write(ByteBuffer.wrap("move far\n".getBytes(StandardCharsets.UTF_8)));
        assertEquals("moving\n", new String(Channels.newInputStream(channel).readNBytes("moving\n".length()), StandardCharsets.UTF_8));
    }

    @Test
    void interruptedCommandSaysThatItsWorkGoesOn() throws IOException {
        try (SocketChannel channel = connect()) {
            beginDetached(channel);
            assertEquals("interrupted; it goes on\n|1", ask(channel, String.valueOf(ShellSession.INTERRUPT)));
        }
    }

    @Test
    void detachedCommandAnswersAfterTheShellHasClosed() throws IOException {
        try (SocketChannel channel = connect()) {
            beginDetached(channel);
            server.close();
            mover.moved.countDown();
            assertEquals("WHAT     BY\nfar\\x1b  unix:\n\0000\n", new String(Channels.newInputStream(channel).readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    /** Adds a filter that would refuse every call, and returns the ends that it sees. */
    private List<EndedCall> observe() {
        List<EndedCall> ends = new CopyOnWriteArrayList<>();
        calls.add(new CallFilter() {
            @Override
            public String name() {
                return "test";
            }

            @Override
            public Stage stage() {
                return Stage.LIMIT;
            }

            @Override
            public void admit(ClientCall call, Reply<CallPermit> reply) {
                reply.refuse(Refusals.TOO_MANY_REQUESTS);
            }

            @Override
            public void onEnd(EndedCall ended) {
                ends.add(ended);
            }
        });
        return ends;
    }

    @Test
    void filtersSeeCommandsAndCannotRefuseThem() throws IOException {
        List<EndedCall> ends = observe();
        try (SocketChannel channel = connect()) {
            assertEquals("hello you\n|0", ask(channel, "greet you"));
            ask(channel, " ");
            ask(channel, ShellSession.COMPLETE + "gr");
            ask(channel, "fail");
            ask(channel, "x = 1");
        }
        assertEquals(List.of("greet true", "fail false", "script true"),
                ends.stream().map(end -> end.call().operation() + " " + end.outcome().refusal().isEmpty()).toList());
        assertEquals("unix:" + Files.getOwner(socket).getName(), ends.getFirst().call().client().name());
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '~', textBlock = """
            greet 'a; b'                                => greet 'a; b'
            print sesame | greet you; zero              => print ******** | greet you ; zero
            sesame                                      => ********
            x = sesame                                  => ********
            greet = sesame                              => greet ********
            greet (print sesame) sesame                 => greet ( print ******** ) ********
            print 'open; greet sesame                   => print ********
            greet https://me:sesame@host/a.jar          => greet https://********
            greet https://me:sesame;x@host/a.jar        => greet https://******** ; ********
            greet https://host/a.jar?signature=sesame   => greet https://********
            greet --discovery-password sesame           => greet --discovery-password ********
            config set log-level debug                  => config set log-level debug
            config set --keep log-level debug           => config set log-level debug --keep
            config set discovery-password sesame --keep => config set discovery-password ******** --keep
            config --json set discovery-password sesame => config set discovery-password ********
            config set discovery-pasword sesame         => config ********
            config set discovery-password=sesame        => config set discovery-password=********
            config set max-wals=3 pasword=sesame --keep => config set max-wals=3 ******** --keep
            """)
    void subjectOfACommandHasNoSecret(String line, String subject) throws IOException {
        processor.addCommand("test", new Settings(), "config");
        List<EndedCall> ends = observe();
        try (SocketChannel channel = connect()) {
            ask(channel, line);
        }
        assertEquals(subject, ends.getFirst().call().subject());
        assertFalse(ends.toString().contains("sesame"), ends::toString);
    }

    @Test
    void subjectOfALongLineIsTruncated() throws IOException {
        List<EndedCall> ends = observe();
        try (SocketChannel channel = connect()) {
            ask(channel, "greet \"" + "a\\b".repeat(20_000) + "\"");
        }
        assertTrue(ends.getFirst().call().subject().matches("greet .{4000,4096}"));
    }

    @Test
    void failedCommandKeepsSession() throws IOException {
        try (SocketChannel channel = connect()) {
            assertEquals("does not work\n|1", ask(channel, "fail"));
            assertTrue(ask(channel, "nonsense").endsWith("\n|1"));
            assertTrue(ask(channel, "(((").endsWith("\n|1"));
            assertEquals("hello you\n|0", ask(channel, "greet you"));
        }
    }

    @Test
    @Timeout(30)
    void interruptEndsOnlyTheCommand() throws IOException {
        try (SocketChannel channel = connect()) {
            channel.write(ByteBuffer.wrap("rest\n".getBytes(StandardCharsets.UTF_8)));
            awaitPrinted(channel, "resting\n");
            assertEquals("interrupted\n|1", ask(channel, String.valueOf(ShellSession.INTERRUPT)));
            assertEquals("hello you\n|0", ask(channel, "greet you"));
            channel.write(ByteBuffer.wrap((ShellSession.INTERRUPT + "\n").getBytes(StandardCharsets.UTF_8)));
            assertEquals("hello you\n|0", ask(channel, "greet you"), "nothing ran that could be interrupted");
        }
    }

    @Test
    @Timeout(30)
    void disconnectInterruptsCommand() throws IOException {
        for (int round = 0; round < 2 * ShellServer.MOST_SESSIONS; round++) {
            try (SocketChannel channel = connectWhenThereIsRoom()) {
                channel.write(ByteBuffer.wrap("rest\n".getBytes(StandardCharsets.UTF_8)));
                awaitPrinted(channel, "resting\n");
            }
        }
        // If the maximum number of sessions can open, all earlier ones have ended.
        List<SocketChannel> open = new ArrayList<>();
        for (int i = 0; i < ShellServer.MOST_SESSIONS; i++) {
            open.add(connectWhenThereIsRoom());
        }
        for (SocketChannel channel : open) {
            channel.close();
        }
    }

    /** A session whose client is gone takes a moment to end. */
    private SocketChannel connectWhenThereIsRoom() throws IOException {
        while (true) {
            SocketChannel channel = connect();
            if (!askGone(channel).equals("<closed>")) {
                return channel;
            }
            channel.close();
        }
    }

    @Test
    void completionListsPossibleWords() throws IOException {
        try (SocketChannel channel = connect()) {
            assertEquals("greet\n|0", ask(channel, "\tgre"));
            assertEquals("test:count\ntest:greet\ntest:rest\ntest:zero\n|0", ask(channel, "\ttest:").replace("test:fail\n", "").replace("test:print\n", ""));
            assertEquals("me\nyou\nyour-neighbour\n|0", ask(channel, "\tgreet "));
            assertEquals("you\nyour-neighbour\n|0", ask(channel, "\ttest:zero | greet yo"));
            assertEquals("|0", ask(channel, "\tprint "));
            assertEquals("m1\n|0", ask(channel, String.valueOf(ShellSession.NAME)));
        }
    }

    @Test
    void zeroByteInOutputIsReplaced() throws IOException {
        try (SocketChannel channel = connect()) {
            assertEquals("a?b\n|0", ask(channel, "zero"));
        }
    }

    @Test
    void socketIsPrivateToOwner() throws IOException {
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(socket)));
        assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(socket.getParent())));
        String me = System.getProperty("user.name");
        assertTrue(new PeerCredentials(me).mayEnter(me));
        assertTrue(new PeerCredentials("root").mayEnter(me));
        assertFalse(new PeerCredentials("somebody-else").mayEnter(me));
    }

    @Test
    void sessionsBeyondLimitAreRefused() throws IOException {
        List<SocketChannel> open = new ArrayList<>();
        for (int i = 0; i < ShellServer.MOST_SESSIONS; i++) {
            open.add(connect());
            assertEquals("hello you\n|0", ask(open.getLast(), "greet you"));
        }
        try (SocketChannel oneMore = connect()) {
            assertEquals("<closed>", askGone(oneMore));
        }
        for (SocketChannel channel : open) {
            assertEquals("hello you\n|0", ask(channel, "greet you"));
            channel.close();
        }
    }

    private static String askGone(SocketChannel channel) {
        try {
            return ask(channel, "greet you");
        } catch (IOException reset) {
            return "<closed>";
        }
    }

    @Test
    @Timeout(30)
    void failedSessionStartKeepsServerRunning() throws IOException {
        server.close();
        var gogoAway = new AtomicBoolean(true);
        CommandProcessor awayAtFirst = (CommandProcessor) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {CommandProcessor.class},
                (_, method, arguments) -> {
                    if (gogoAway.getAndSet(false)) {
                        throw new IllegalStateException("stopped");
                    }
                    return method.invoke(processor, arguments);
                });
        server = server(awayAtFirst, Optional.of(socket));
        try (SocketChannel turnedAway = connect(); SocketChannel admitted = connect()) {
            assertEquals("<closed>", askGone(turnedAway));
            assertEquals("hello you\n|0", ask(admitted, "greet you"));
        }
    }

    @Test
    void closeEndsSessionsAndRemovesSocket() throws IOException {
        try (SocketChannel channel = connect()) {
            ask(channel, "greet you");
            server.close();
            assertEquals("<closed>", askGone(channel));
            assertFalse(Files.exists(socket));
        }
        server.close();
    }

    @Test
    void staleSocketIsReplaced() throws IOException {
        server.close();
        Files.createFile(socket);
        server = server(processor, Optional.of(socket));
        try (SocketChannel channel = connect()) {
            assertEquals("hello you\n|0", ask(channel, "greet you"));
        }
    }

    /** A killed node of 0.4.0 leaves one. */
    @Test
    void emptyFileIsReplacedByTheSocket() throws Exception {
        server.close();
        Files.createFile(socket);
        server = server(processor, Optional.of(socket));
        try (SocketChannel channel = connect()) {
            assertEquals("hello you\n|0", ask(channel, "greet you"));
        }
        server.close();
        assertFalse(Files.exists(socket), "the directory of a stopped node has no socket");
    }

    @Test
    void tooLongPathDisablesShell() {
        Path tooLong = directory.resolve("x".repeat(120));
        ShellServer none = server(processor, Optional.of(tooLong));
        assertFalse(Files.exists(tooLong));
        none.close();
    }

    @Test
    void socketPathDefaultsToDataDirectory() {
        assertEquals(Optional.of(Path.of("/d/member/tenon/shell/socket")), ShellSocket.of(Optional.empty(), Path.of("/d")));
        assertEquals(Optional.of(Path.of("/run/x")), ShellSocket.of(Optional.of("/run/x"), Path.of("/d")));
        assertEquals(Optional.empty(), ShellSocket.of(Optional.of("off"), Path.of("/d")));
    }
}
