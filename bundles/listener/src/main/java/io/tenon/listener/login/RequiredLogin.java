package io.tenon.listener.login;

import io.tenon.api.CallContext;
import io.tenon.api.Reply;
import io.tenon.api.auth.Admission;
import io.tenon.api.auth.Demand;
import io.tenon.api.auth.Gate;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.wiring.BundleWiring;

/**
 * The check of a client before it reaches an HTTP path or a gRPC service, while authentication is on (ADR 90). Thread-safe.
 *
 * @param demand any user, or the role {@code root}
 */
public record RequiredLogin(Gate gate, Demand demand) {
    /** Service property: {@code true} admits anonymous clients. The service then checks permissions itself, or reveals nothing. */
    public static final String PUBLIC = "tenon.public";
    private static final String GATE = "io/tenon/api/auth/Gate";
    /** These contracts reach keys with all permissions. A lease names its keys, and its revocation deletes them. */
    private static final List<String> READERS = Stream.of("kv/KeyValues", "kv/KeyHistory", "watch/Watches", "lease/Leases", "history/KeyRecovery",
            "maintenance/Maintenance", "proposal/Proposals", "v2/V2Tree").map("io/tenon/api/"::concat).toList();

    /**
     * The login for the services of a bundle. Any user is enough, unless the bundle reads keys without asking for the user's permissions. Its class files
     * tell that before the first request, in whichever way it gets its services.
     */
    public static RequiredLogin of(Gate gate, Bundle bundle) {
        BundleWiring wiring = bundle.adapt(BundleWiring.class);
        boolean readsKeys = false;
        for (String name : wiring.listResources("/", "*.class", BundleWiring.LISTRESOURCES_LOCAL | BundleWiring.LISTRESOURCES_RECURSE)) {
            try (InputStream file = Objects.requireNonNull(wiring.getClassLoader().getResourceAsStream(name), name)) {
                String content = new String(file.readAllBytes(), StandardCharsets.ISO_8859_1);
                readsKeys |= READERS.stream().anyMatch(content::contains);
                if (content.contains(GATE)) {
                    return new RequiredLogin(gate, new Demand.User());
                }
            } catch (IOException unreadable) {
                throw new UncheckedIOException("the class file " + name + " cannot be read", unreadable);
            }
        }
        return new RequiredLogin(gate, readsKeys ? new Demand.Admin() : new Demand.User());
    }

    /** False while authentication is off. */
    public boolean applies() {
        return !gate.isOpen();
    }

    /**
     * Checks a client, and answers on its executor.
     *
     * @param certificateName the user that the client's certificate names
     */
    public void admit(String token, Optional<String> certificateName, Executor executor, Reply<Admission> reply) {
        var call = new CallContext(executor, token);
        gate.admit(demand, certificateName.map(call::certified).orElse(call), Reply.of(executor, reply::accept, reply::refuse));
    }
}
