package io.tenon.api.call;

/**
 * The sender of a call. The names are text that clients or administrators have chosen, of any length.
 *
 * @param user        the authenticated user; empty while authentication is off, and for a call without valid credentials
 * @param certificate the common name of the verified certificate; empty without one
 * @param host        the IP address of the connection, or {@link #LOCAL_HOST}
 * @param connection  tells the open connections of one host apart: the client's port, or a serial number for a socket file; 0 if it is unknown
 */
public record Client(Edge edge, String user, String certificate, String host, long connection) {
    /** The host of a client that uses a socket file, or runs in this process. */
    public static final String LOCAL_HOST = "local";

    /** The protocol by which a call has come. {@code OTHER} is that of a bundle that is no part of Tenon. */
    public enum Edge { GRPC, JSON, V2, CONSOLE, SHELL, OTHER }

    /** True if the client has proved a name. Clients without one may share a host. */
    public boolean isNamed() {
        return !user.isEmpty() || !certificate.isEmpty();
    }

    /** The name by which operators know the client: its user, otherwise the name in its certificate, otherwise its host. */
    public String name() {
        return !user.isEmpty() ? user : !certificate.isEmpty() ? certificate : host;
    }

    /** The host and the connection, as in {@code 10.0.0.1:40312} or {@code [::1]:40312}. */
    public String address() {
        if (connection == 0) {
            return host;
        }
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + connection;
    }

    /** The same client, after it was authenticated as this user. */
    public Client withUser(String name) {
        return new Client(edge, name, certificate, host, connection);
    }
}
