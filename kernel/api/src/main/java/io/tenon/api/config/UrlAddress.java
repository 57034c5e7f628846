package io.tenon.api.config;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Host and port of a URL, read from its authority as it is written: {@link URI#getHost} does not support underscores, which host names of
 * containers have and etcd accepts. All code that connects to URLs or checks them uses this class.
 *
 * @param host a name or an address, never empty; IPv6 without brackets
 * @param port 0 to 65535
 */
public record UrlAddress(String host, int port) {
    private static final Pattern HOST_AND_PORT = Pattern.compile("(\\[[^\\[\\]]*]|[^:\\[\\]]*):([^:\\[\\]]*)");
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,5}");
    private static final int LARGEST_PORT = 65_535;

    /** Removes the brackets around an IPv4 address in a URL. Templates write them to serve both families; etcd 3.5 accepts them, and {@link URI} does not. */
    public static String withBareIpv4(String url) {
        return url.replaceFirst("^(https?://)\\[([0-9]{1,3}(?:\\.[0-9]{1,3}){3})]", "$1$2");
    }

    /** Empty for a URL that has no host, or no port that is a number. */
    public static Optional<UrlAddress> of(URI url) {
        Matcher parts = HOST_AND_PORT.matcher(hostAndPort(url));
        if (!parts.matches() || !NUMBER.matcher(parts.group(2)).matches()) {
            return Optional.empty();
        }
        String host = bare(parts.group(1));
        int port = Integer.parseInt(parts.group(2));
        return host.isEmpty() || port > LARGEST_PORT ? Optional.empty() : Optional.of(new UrlAddress(host, port));
    }

    /**
     * The address of the host, without its name: gRPC refuses to connect to an address whose name has an underscore. Blocks while the name is looked up;
     * unresolved if there is no such host.
     */
    public InetSocketAddress resolve() {
        var named = new InetSocketAddress(host, port);
        return named.isUnresolved() ? named : new InetSocketAddress(InetAddress.ofLiteral(named.getAddress().getHostAddress()), port);
    }

    /** The IP address of a host, or its name if it has none. Blocks while the name is looked up. */
    public static String lookUp(String host) {
        try {
            return InetAddress.getByName(host).getHostAddress();
        } catch (UnknownHostException unknown) {
            return host;
        }
    }

    /** A text that is equal for URLs whose hosts have one address. The URL of a socket file, and one without host and port, stay as they are. */
    public static String resolved(URI url, UnaryOperator<String> lookUp) {
        return of(url).filter(_ -> SocketFile.of(url).isEmpty()).map(address -> url.getScheme() + "://" + lookUp.apply(address.host) + ":" + address.port)
                .orElseGet(url::toString);
    }

    /** The host, even if the port is invalid; empty if there is none, as for a socket file. */
    public static String host(URI url) {
        Matcher parts = HOST_AND_PORT.matcher(hostAndPort(url));
        return parts.matches() ? bare(parts.group(1)) : "";
    }

    /** Why a text is not a valid URL of a member, in etcd's words; empty if it is valid. */
    public static Optional<String> complaint(String url) {
        try {
            UrlList.parse(url);
            return Optional.empty();
        } catch (FlagKind.Malformed bad) {
            return Optional.of(bad.getMessage());
        }
    }

    /** Whether an authority has the form {@code host:port}, either of which may be anything. */
    public static boolean isHostAndPort(String authority) {
        return HOST_AND_PORT.matcher(authority).matches();
    }

    /** The authority without a user. */
    static String hostAndPort(URI url) {
        String authority = Optional.ofNullable(url.getRawAuthority()).orElse("");
        return authority.substring(authority.lastIndexOf('@') + 1);
    }

    private static String bare(String host) {
        return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }
}
