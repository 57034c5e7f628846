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
    /** The name under which a member calls itself during the trial of a rollout. It logs no user in. */
    public static final String TRIAL_NAME = "tenon-trial";

    /** The protocol by which a call has come. {@code OTHER} is that of a bundle that is no part of Tenon. */
    public enum Edge { GRPC, JSON, V2, CONSOLE, SHELL, OTHER }

    /** True if the client has proved a name. Clients without one may share a host. */
    public boolean isNamed() {
        return !user.isEmpty() || !certificate.isEmpty();
    }

    /** True for the calls of a rollout's trial. No real connection has the number 0, so a client cannot pass for the trial by its certificate. */
    public boolean isTrial() {
        return connection == 0 && certificate.equals(TRIAL_NAME);
    }

    /**
     * The name by which operators know the client: its user, otherwise the name in its certificate, otherwise its host. A trial keeps its own name while it
     * acts as root, so that it shares no limit with that user.
     */
    public String name() {
        return !user.isEmpty() && !isTrial() ? user : !certificate.isEmpty() ? certificate : host;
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
