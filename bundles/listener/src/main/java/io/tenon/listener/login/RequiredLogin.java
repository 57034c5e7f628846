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
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.wiring.BundleWiring;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The check of a client before it reaches an HTTP path or a gRPC service, while authentication is on (ADR 90). Thread-safe.
 *
 * @param demand any user, or the role {@code root}
 */
public record RequiredLogin(Gate gate, Demand demand) {
    /** Service property: {@code true} admits anonymous clients. The service then checks permissions itself, or reveals nothing. */
    public static final String PUBLIC = "tenon.public";
    private static final Logger LOG = LoggerFactory.getLogger(RequiredLogin.class);
    private static final String GATE = "io/tenon/api/auth/Gate";
    private static final String CLIENT_CALLS = "io/tenon/api/call/ClientCalls";
    /** These contracts reach keys with all permissions. A lease names its keys, and its revocation deletes them. */
    private static final List<String> READERS = Stream.of("kv/KeyValues", "kv/KeyHistory", "watch/Watches", "lease/Leases", "history/KeyRecovery",
            "maintenance/Maintenance", "proposal/Proposals", "v2/V2Tree").map("io/tenon/api/"::concat).toList();

    /**
     * The login for the services of a bundle. Any user is enough, unless the bundle reads keys without asking for the user's permissions. Its class files
     * tell that before the first request, in whichever way it gets its services.
     */
    public static RequiredLogin of(Gate gate, Bundle bundle) {
        BundleWiring wiring = bundle.adapt(BundleWiring.class);
        Set<String> used = new HashSet<>();
        for (String name : wiring.listResources("/", "*.class", BundleWiring.LISTRESOURCES_LOCAL | BundleWiring.LISTRESOURCES_RECURSE)) {
            try (InputStream file = Objects.requireNonNull(wiring.getClassLoader().getResourceAsStream(name), name)) {
                String content = new String(file.readAllBytes(), StandardCharsets.ISO_8859_1);
                Stream.concat(READERS.stream(), Stream.of(GATE, CLIENT_CALLS)).filter(content::contains).forEach(used::add);
            } catch (IOException unreadable) {
                throw new UncheckedIOException("the class file " + name + " cannot be read", unreadable);
            }
        }
        boolean readsKeys = READERS.stream().anyMatch(used::contains);
        if (readsKeys && used.contains(GATE) && !used.contains(CLIENT_CALLS)) {
            LOG.warn("a bundle reaches keys for its clients past the quotas, the rate limits and the audit log bundle={} hint=\"use ClientKeys\"",
                    bundle.getSymbolicName());
        }
        return new RequiredLogin(gate, readsKeys && !used.contains(GATE) ? new Demand.Admin() : new Demand.User());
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
