package io.tenon.console.http;

import java.security.SecureRandom;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The users who are logged in to this console. A browser gets a random token of the console, and etcd's token stays here. So a logout ends the access also if
 * etcd's token is a JWT, which cannot be revoked. Thread-safe.
 */
public final class Logins {
    static final int MAX_LOGINS = 1000;
    private static final int TOKEN_BYTES = 24;

    /** By the console's token, the least recently used one first. */
    private final Map<String, Login> logins = new LinkedHashMap<>(16, 0.75f, true);

    private record Login(String user, String etcdToken) {
    }

    /** A token that cannot be guessed. */
    public static String newToken() {
        byte[] random = new byte[TOKEN_BYTES];
        new SecureRandom().nextBytes(random);
        return Base64.getUrlEncoder().encodeToString(random);
    }

    /** Returns the console's token. At the limit, the user with most logins loses one, so that one user cannot log out the others. */
    public synchronized String begin(String user, String etcdToken) {
        if (logins.size() == MAX_LOGINS) {
            Map<String, Long> counts = logins.values().stream().collect(Collectors.groupingBy(Login::user, Collectors.counting()));
            long most = Collections.max(counts.values());
            end(logins.entrySet().stream().filter(login -> counts.get(login.getValue().user) == most).findFirst().orElseThrow().getKey());
        }
        String token = newToken();
        logins.put(token, new Login(user, etcdToken));
        return token;
    }

    public synchronized void end(String token) {
        logins.remove(token);
    }

    /** Empty, as for a client without a login, if the console's token is unknown. */
    public synchronized String etcdToken(String token) {
        return Optional.ofNullable(logins.get(token)).map(Login::etcdToken).orElse("");
    }
}
