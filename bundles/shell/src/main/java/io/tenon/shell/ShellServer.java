package io.tenon.shell;

import io.tenon.api.Slot;
import io.tenon.api.call.ClientCalls;
import io.tenon.api.config.NodeConfig;
import io.tenon.shell.command.Command;
import io.tenon.shell.command.CommandRegistry;
import java.io.Closeable;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import jdk.net.ExtendedSocketOptions;
import org.apache.felix.service.command.CommandProcessor;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the user of this process, and root, give commands to the running node through a Unix domain socket. These users control the
 * process anyway. Each connection is a Gogo session with threads of its own.
 *
 * <p>It refers to the last command, because all must be there when the first user connects: the components of a bundle are activated one after the other.
 */
@Component(service = {}, immediate = true,
        reference = @Reference(name = "last", service = Command.class, target = "(osgi.command.function=watchers)"))
public final class ShellServer {
    /** Sessions at once; further connections are refused. */
    static final int MOST_SESSIONS = 8;
    private static final Logger LOG = LoggerFactory.getLogger(ShellServer.class);
    private static final int MOST_WAITING = 4;
    private static final Duration STOP = Duration.ofSeconds(1);
    /** Pause before the next attempt: the usual cause, a lack of file descriptors, lasts for a while. */
    private static final Duration AFTER_FAILURE = Duration.ofMillis(200);

    private final CommandProcessor processor;
    private final CommandRegistry commandRegistry;
    private final ClientCalls calls;
    private final String name;
    private final Optional<Path> socket;
    private final Map<SocketChannel, OpenSession> sessions = new ConcurrentHashMap<>();
    private volatile Optional<ServerSocketChannel> server = Optional.empty();
    /** The number of sessions so far. Owned by the accepting thread. */
    private long lastSession;

    private record OpenSession(ShellSession session, Thread thread) {
    }

    /** @param socket empty if the shell is switched off */
    record Entrance(String memberName, Optional<Path> socket) {
    }

    @Activate
    public ShellServer(BundleContext bundles, @Reference CommandProcessor processor, @Reference NodeConfig config,
                       @Reference(target = Slot.TARGET) ClientCalls calls) {
        this(processor, CommandRegistry.of(bundles), calls,
                new Entrance(config.name(), ShellSocket.of(Optional.ofNullable(bundles.getProperty(ShellSocket.PROPERTY)), config.dataDirectory())));
    }

    /** Opens the socket; if that fails, the node runs without a shell. */
    ShellServer(CommandProcessor processor, CommandRegistry commandRegistry, ClientCalls calls, Entrance entrance) {
        this.processor = processor;
        this.commandRegistry = commandRegistry;
        this.calls = calls;
        name = entrance.memberName();
        socket = entrance.socket();
        socket.ifPresent(this::open);
    }

    private void open(Path path) {
        try {
            ServerSocketChannel channel = ShellSocket.bind(path);
            server = Optional.of(channel);
            String owner = Files.getOwner(path).getName();
            Thread.ofPlatform().daemon().name("tenon-shell-server").start(() -> accept(channel, owner));
            LOG.info("shell is reached by bin/tenon shell socket=\"{}\"", path);
        } catch (IOException | RuntimeException failure) {
            LOG.warn("no shell on this node, set {} to another path or to \"off\" socket=\"{}\" reason=\"{}\"", ShellSocket.PROPERTY, path,
                    failure.getMessage());
        }
    }

    private void accept(ServerSocketChannel channel, String owner) {
        while (channel.isOpen()) {
            try {
                welcome(channel.accept(), owner);
            } catch (ClosedChannelException stopped) {
                LOG.debug("the shell's socket is closed");
            } catch (IOException failure) {
                LOG.warn("a shell connection cannot be accepted reason=\"{}\"", failure.getMessage());
                LockSupport.parkNanos(AFTER_FAILURE.toNanos());
            }
        }
        // A connection may have been accepted while the server was being closed.
        sessions.forEach(ShellServer::disconnect);
    }

    /** A failure of one connection ends only that connection. */
    private void welcome(SocketChannel channel, String owner) {
        try {
            admit(channel, owner);
        } catch (IOException | RuntimeException failure) {
            closeQuietly(channel);
            LOG.warn("a shell session did not start reason=\"{}\"", failure.getMessage());
        }
    }

    private void admit(SocketChannel channel, String owner) throws IOException {
        PeerCredentials peer = PeerCredentials.of(channel);
        boolean admitted = peer.mayEnter(owner);
        if (!admitted || sessions.size() >= MOST_SESSIONS) {
            LOG.warn("a shell connection was refused sessions={} user-allowed={}", sessions.size(), admitted);
            channel.close();
            return;
        }
        var reporter = new CommandReporter(calls, commandRegistry, CommandReporter.client(peer.user(), ++lastSession));
        ShellSession session = new ShellSession(processor, reporter, name, channel);
        Thread thread = Thread.ofPlatform().daemon().name("tenon-shell").unstarted(() -> serve(channel, session));
        sessions.put(channel, new OpenSession(session, thread));
        thread.start();
    }

    private void serve(SocketChannel channel, ShellSession session) {
        try (channel; session) {
            session.run(Thread.ofPlatform().daemon().name("tenon-shell-command"));
        } catch (IOException gone) {
            LOG.debug("a shell connection ended reason=\"{}\"", gone.getMessage());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } finally {
            sessions.remove(channel);
        }
    }

    /** Ends all sessions. A session that runs a command ends after it: the command may be the one that stops this bundle. */
    @Deactivate
    void close() {
        server.ifPresent(ShellServer::closeQuietly);
        sessions.values().forEach(openSession -> openSession.session().leave());
        sessions.forEach(ShellServer::disconnect);
        for (OpenSession openSession : sessions.values()) {
            try {
                if (!openSession.session().isBusy() && !openSession.thread().join(STOP)) {
                    LOG.warn("a shell session does not end");
                }
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                return;
            }
        }
        socket.filter(_ -> server.isPresent()).ifPresent(path -> {
            try {
                Files.deleteIfExists(path);
            } catch (IOException failure) {
                LOG.warn("the shell's socket cannot be removed socket=\"{}\" reason=\"{}\"", path, failure.getMessage());
            }
        });
    }

    /** The session that stops the shell reads no further request, but still sends its answer. */
    private static void disconnect(SocketChannel channel, OpenSession open) {
        if (!open.session().stopsShell()) {
            closeQuietly(channel);
            return;
        }
        open.session().leave();
        try {
            channel.shutdownInput();
        } catch (IOException gone) {
            closeQuietly(channel);
        }
    }

    private static void closeQuietly(Closeable channel) {
        try {
            channel.close();
        } catch (IOException failure) {
            LOG.debug("closing a shell connection failed reason=\"{}\"", failure.getMessage());
        }
    }

    /** The user at the other end of a local socket, as the operating system reports it. */
    record PeerCredentials(String user) {
        private static final String ROOT = "root";

        static PeerCredentials of(SocketChannel channel) throws IOException {
            return new PeerCredentials(channel.getOption(ExtendedSocketOptions.SO_PEERCRED).user().getName());
        }

        /** Admits the node's own user and root: they control its process anyway. */
        boolean mayEnter(String owner) {
            return user.equals(owner) || user.equals(ROOT);
        }
    }

    /** The socket's path. Only the node's user can enter its folder, so no other user can connect, not even before the socket has its permissions. */
    static final class ShellSocket {
        /** Framework or system property: another path for the socket, or {@code off}. */
        static final String PROPERTY = "tenon.shell.socket";
        private static final String OFF = "off";

        private ShellSocket() {
        }

        /**
         * @param asked value of the property, empty for none
         * @return empty if the socket is switched off
         */
        static Optional<Path> of(Optional<String> asked, Path dataDirectory) {
            Path usual = dataDirectory.toAbsolutePath().normalize().resolve("member/tenon/shell/socket");
            return asked.isPresent() ? asked.filter(path -> !path.equals(OFF)).map(Path::of) : Optional.of(usual);
        }

        /** Creates the folder, and lets only the owner connect. Replaces what a killed node has left at the path, which also frees an inode. */
        static ServerSocketChannel bind(Path socket) throws IOException {
            Path folder = socket.toAbsolutePath().getParent();
            if (!Files.isDirectory(folder)) {
                Files.createDirectories(folder.getParent());
                Files.createDirectory(folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            }
            Files.deleteIfExists(socket);
            ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
            try {
                channel.bind(UnixDomainSocketAddress.of(socket), MOST_WAITING);
                Files.setPosixFilePermissions(socket, PosixFilePermissions.fromString("rw-------"));
                return channel;
            } catch (IOException failure) {
                channel.close();
                throw failure;
            }
        }
    }
}
