package io.tenon.tls;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URL;
import java.time.Duration;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/** Makes HTTP requests of the JDK use an address of their host that {@link HostDialer} can reach. The request and TLS keep the host's name. Thread-safe. */
public final class UrlConnections {
    /** One for all requests: the JDK reuses a connection only with the same factory. */
    private final SSLSocketFactory sockets;
    private final Duration connectTimeout;
    private final Duration readTimeout;

    /**
     * @param tls            for {@code https}
     * @param connectTimeout for each address
     * @param readTimeout    without a byte from the server
     */
    public UrlConnections(SSLSocketFactory tls, Duration connectTimeout, Duration readTimeout) {
        sockets = new DiallingFactory(tls);
        this.connectTimeout = connectTimeout;
        this.readTimeout = readTimeout;
    }

    /** A request that is not sent yet, and follows no redirect. May block for a lookup and a trial connection. */
    public HttpURLConnection open(URI uri) throws IOException {
        URL url = uri.toURL();
        boolean isPlainAndDirect = url.getProtocol().equals("http") && ProxySelector.getDefault().select(uri).getFirst().equals(Proxy.NO_PROXY);
        var connection = (HttpURLConnection) (isPlainAndDirect ? url.openConnection(route(url)) : url.openConnection());
        if (connection instanceof HttpsURLConnection secured) {
            secured.setSSLSocketFactory(sockets);
        }
        connection.setConnectTimeout(Math.toIntExact(connectTimeout.toMillis()));
        connection.setReadTimeout(Math.toIntExact(readTimeout.toMillis()));
        connection.setInstanceFollowRedirects(false);
        return connection;
    }

    /**
     * Without TLS, the JDK's only way to another address is to name it as the proxy. The request then has the whole URL as its target, which every server has
     * to accept (RFC 9112, 3.2.2).
     */
    private Proxy route(URL url) throws IOException {
        InetSocketAddress address = HostDialer.reachable(url.getHost(), url.getPort() < 0 ? url.getDefaultPort() : url.getPort(), connectTimeout);
        return address.getAddress().equals(InetAddress.getByName(url.getHost())) ? Proxy.NO_PROXY
                : new Proxy(Proxy.Type.HTTP, new InetSocketAddress(InetAddress.ofLiteral(address.getAddress().getHostAddress()), address.getPort()));
    }

    /** The JDK asks for an unconnected socket. If that is a plain one, it connects it, and then asks for TLS on top of it. */
    private static final class DiallingFactory extends SSLSocketFactory {
        private final SSLSocketFactory tls;

        DiallingFactory(SSLSocketFactory tls) {
            this.tls = tls;
        }

        @Override
        public Socket createSocket() {
            return new Socket() {
                @Override
                public void connect(SocketAddress endpoint, int timeoutMillis) throws IOException {
                    var named = (InetSocketAddress) endpoint;
                    super.connect(HostDialer.reachable(named.getHostString(), named.getPort(), Duration.ofMillis(timeoutMillis)), timeoutMillis);
                }
            };
        }

        @Override
        public Socket createSocket(Socket plain, String host, int port, boolean autoClose) throws IOException {
            // The JDK passes an IPv6 address with the brackets of its URL.
            return tls.createSocket(plain, host.replaceAll("[\\[\\]]", ""), port, autoClose);
        }

        @Override
        public Socket createSocket(String host, int port) throws IOException {
            return tls.createSocket(host, port);
        }

        @Override
        public Socket createSocket(String host, int port, InetAddress localHost, int localPort) throws IOException {
            return tls.createSocket(host, port, localHost, localPort);
        }

        @Override
        public Socket createSocket(InetAddress host, int port) throws IOException {
            return tls.createSocket(host, port);
        }

        @Override
        public Socket createSocket(InetAddress host, int port, InetAddress localHost, int localPort) throws IOException {
            return tls.createSocket(host, port, localHost, localPort);
        }

        @Override
        public String[] getDefaultCipherSuites() {
            return tls.getDefaultCipherSuites();
        }

        @Override
        public String[] getSupportedCipherSuites() {
            return tls.getSupportedCipherSuites();
        }
    }
}
