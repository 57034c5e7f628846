package io.tenon.api.config;

import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;

/**
 * The socket file of a URL with the scheme {@code unix} or {@code unixs}. As in etcd, host, port and path together are the file's path:
 * {@code unix:///run/etcd.sock} is {@code /run/etcd.sock}, and {@code unix://localhost:2380} is {@code localhost:2380} in the folder where the
 * node was started.
 *
 * @param path never empty; relative to the working directory, or absolute
 */
public record SocketFile(Path path) {

    /** Empty for a URL of the network, and for one that names no file. */
    public static Optional<SocketFile> of(URI url) {
        if (!"unix".equals(url.getScheme()) && !"unixs".equals(url.getScheme())) {
            return Optional.empty();
        }
        String name = url.isOpaque() ? url.getSchemeSpecificPart() : UrlAddress.hostAndPort(url) + Optional.ofNullable(url.getPath()).orElse("");
        try {
            return name.isEmpty() ? Optional.empty() : Optional.of(new SocketFile(Path.of(name)));
        } catch (InvalidPathException notInThisLocale) {
            return Optional.empty();
        }
    }

    public UnixDomainSocketAddress address() {
        return UnixDomainSocketAddress.of(path);
    }

    /**
     * Removes the socket of a process that was killed, so that this one can listen. Blocks on the disk.
     *
     * @throws BindException a process listens there, or the file is no socket: a mistyped path must not cost a file
     */
    public void removeIfLeft() throws IOException {
        if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        if (!Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS).isOther()) {
            throw new BindException("a file exists there that is not a socket");
        }
        try (SocketChannel _ = SocketChannel.open(address())) {
            throw new BindException("address already in use");
        } catch (ConnectException nobody) {
            Files.deleteIfExists(path);
        }
    }
}
