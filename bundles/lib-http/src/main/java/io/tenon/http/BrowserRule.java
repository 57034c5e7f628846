package io.tenon.http;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps web pages of other sites from a member that the user's browser can reach, such as one on 127.0.0.1. Pages cannot change or leave out the headers that
 * this rule reads. Other clients send none of them and are always served. ADR 34 has the attacks and the reasons.
 *
 * @param origins   pages of these origins are served as well
 * @param names     host names of this member
 * @param hostsFile true for names that the machine knows by itself
 */
public record BrowserRule(Set<String> origins, Set<String> names, Predicate<String> hostsFile) {
    private static final Path HOSTS = Path.of("/etc/hosts");
    /** Top-level domains that public name servers never have. */
    private static final List<String> PRIVATE = List.of(".localhost", ".local", ".internal", ".home.arpa", ".test", ".svc", ".lan");
    private static final Pattern IPV4 = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}");
    private static final Pattern HOST = Pattern.compile("(\\[[^\\[\\]]*]|[^:\\[\\]]*)(:\\d*)?");
    /** Browsers send no path. Programs with a WebSocket library of Go do. */
    private static final Pattern ORIGIN = Pattern.compile("[a-zA-Z][a-zA-Z0-9+.-]*://([^/]*)(/.*)?");

    /** What becomes of a request. */
    public enum Verdict {
        SERVED,
        /** A page of another site sends it. */
        FOREIGN_PAGE,
        /** A browser sends it to a host name that may only have been pointed here (DNS rebinding). */
        UNKNOWN_NAME
    }

    /**
     * A request, as far as the rule reads it.
     *
     * @param authority host and port for which it is meant, empty if unknown
     * @param secure    true if the connection has TLS: the browser has verified the name
     * @param header    returns a header by its name, an empty text if it has no value
     */
    public record Asked(String authority, boolean secure, Function<String, Optional<String>> header) {

        private boolean has(String name) {
            return header.apply(name).isPresent();
        }
    }

    public BrowserRule {
        origins = Set.copyOf(origins);
        names = Set.copyOf(names);
    }

    /** With the names in {@code /etc/hosts}, which is read when one is asked for. */
    public BrowserRule(Set<String> origins, Set<String> names) {
        this(origins, names, BrowserRule::isInHostsFile);
    }

    /** Decides about a request. Thread-safe; may read a small file. */
    public Verdict verdict(Asked asked) {
        String site = asked.header.apply("Sec-Fetch-Site").orElse("");
        if (site.equals("same-origin") || site.equals("none")) {
            // The browser has compared the origins itself. A proxy in front may have changed the names that are visible here.
            return Verdict.SERVED;
        }
        Optional<String> origin = asked.header.apply("Origin");
        boolean embedded = site.equals("cross-site") && !asked.header.apply("Sec-Fetch-Mode").orElse("").equals("navigate");
        if (origin.map(page -> !mayAsk(page, asked)).orElse(embedded)) {
            return Verdict.FOREIGN_PAGE;
        }
        // Browsers leave out Sec-Fetch-Site where neither TLS nor a loopback address vouches for the host.
        boolean unproven = site.isEmpty() && !asked.secure;
        return unproven && isBrowser(asked) && isReboundable(asked.authority) ? Verdict.UNKNOWN_NAME : Verdict.SERVED;
    }

    private boolean mayAsk(String page, Asked asked) {
        Matcher parts = ORIGIN.matcher(page);
        String host = parts.matches() ? name(parts.group(1)) : "";
        return origins.contains(page) || !host.isEmpty() && (isLoopback(host) || host.equals(name(asked.authority))
                || host.equals(name(asked.header.apply("X-Forwarded-Host").orElse(""))));
    }

    /** Every browser sends a language. Node.js does, too, but then also a mode without a site. */
    private static boolean isBrowser(Asked asked) {
        return asked.has("Origin") || asked.has("Accept-Language") && !asked.has("Sec-Fetch-Mode");
    }

    /** True if a stranger may own this name. Without a port the browser has asked port 80, so that a proxy passes the request on. */
    private boolean isReboundable(String authority) {
        String name = name(authority);
        boolean isPublic = name.indexOf('.') > 0 && !name.startsWith("[") && !IPV4.matcher(name).matches() && PRIVATE.stream().noneMatch(name::endsWith);
        return isPublic && authority.indexOf(':') > 0 && !names.contains(name) && !hostsFile.test(name);
    }

    private static boolean isLoopback(String host) {
        return host.equals("localhost") || host.endsWith(".localhost") || host.equals("[::1]") || host.startsWith("127.") && IPV4.matcher(host).matches();
    }

    /** The host without its port, in small letters; IPv6 in brackets. Empty if there is none. */
    private static String name(String authority) {
        Matcher parts = HOST.matcher(authority.strip().toLowerCase(Locale.ROOT));
        String host = parts.matches() ? parts.group(1) : "";
        return host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
    }

    private static boolean isInHostsFile(String name) {
        try {
            return Files.readAllLines(HOSTS, StandardCharsets.ISO_8859_1).stream().map(line -> line.replaceFirst("#.*", "").strip().split("\\s+"))
                    .anyMatch(words -> Arrays.stream(words).skip(1).anyMatch(name::equalsIgnoreCase));
        } catch (IOException unreadable) {
            return false;
        }
    }
}
