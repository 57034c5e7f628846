package io.tenon.membership.rules;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.FlagValues;
import io.tenon.api.config.ManagedDirectory;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.UrlAddress;
import java.net.Inet6Address;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * {@code --tenon-peers} and {@code --tenon-cluster-size}: where the members of a cluster with managed membership should run (ADR 52). Peer URLs are compared
 * in the form of {@link #normalize}.
 *
 * @param size number of peers in a complete list; 0 if every list that can be read is complete
 * @param own  this member's first advertised peer URL, which gives the scheme and the port to entries that have none
 */
public record PeersChoice(Source source, int size, URI own) {
    public static final String FLAG = "tenon-peers";
    /** The file in the data directory by which an operator asks for {@code --force-new-cluster} at the next start. */
    public static final String FORCE_FILE = ManagedDirectory.FORCE_FILE;
    /** More members than any cluster should have. */
    public static final int MAX_PEERS = 32;
    private static final String SIZE_FLAG = "tenon-cluster-size";
    /** A prefix that digits alone follow is a host with its port. */
    private static final Pattern PREFIXED = Pattern.compile("(?is)(file|dns|srv):(?![0-9]+(?:[,\\s]|$))(.*)");
    private static final Pattern ENTRY = Pattern.compile("(?i)(?:(https?)://)?(\\[[0-9a-f:.]+]|[a-z0-9_][a-z0-9_.-]{0,253})(?::([0-9]{1,5}))?/?");
    private static final int MAX_PORT = 65_535;
    private static final int MAX_QUOTED_CHARS = 80;

    /** Where the list comes from. */
    public sealed interface Source {
    }

    /** The flag itself has the peers. */
    public record Listed(List<String> urls) implements Source {
    }

    /** A file has them, and may change while the member runs. */
    public record ListFile(Path path) implements Source {
    }

    /** Each address of this DNS name is a peer. */
    public record Addresses(String name) implements Source {
    }

    /** Each target of the SRV records of this DNS name is a peer. */
    public record Services(String name) implements Source {
    }

    /**
     * Empty without {@code --tenon-peers}.
     *
     * @param flags readable ones, as in {@link NodeConfig#flags()}
     * @throws BadFlagException the flags cannot be used
     */
    public static Optional<PeersChoice> of(Map<String, String> flags) {
        FlagValues values = FlagValues.checked(flags);
        String text = flags.getOrDefault(FLAG, "").strip();
        long size = flags.containsKey(SIZE_FLAG) ? values.number(SIZE_FLAG) : 0;
        if (text.isEmpty()) {
            if (size != 0) {
                throw BadFlagException.refused("--" + SIZE_FLAG + " needs --" + FLAG);
            }
            return Optional.empty();
        }
        if (size > MAX_PEERS) {
            throw BadFlagException.refused("--" + SIZE_FLAG + " must be at most " + MAX_PEERS + " (set to " + size + ")");
        }
        URI own = values.urls("initial-advertise-peer-urls").getFirst();
        if (normalize(own.toString()).isEmpty()) {
            throw BadFlagException.refused("--" + FLAG + " needs an http or https URL in --initial-advertise-peer-urls (set to " + own + ")");
        }
        try {
            return Optional.of(new PeersChoice(source(text, (int) size, own), (int) size, own));
        } catch (IllegalArgumentException unusable) {
            throw BadFlagException.refused("--" + FLAG + ": " + unusable.getMessage());
        }
    }

    private static Source source(String text, int size, URI own) {
        Matcher prefixed = PREFIXED.matcher(text);
        if (!prefixed.matches()) {
            List<String> urls = parse(text, own);
            if (size != 0 && size != urls.size()) {
                throw new IllegalArgumentException("the list has " + urls.size() + " peers, but --" + SIZE_FLAG + " is " + size);
            }
            return new Listed(urls);
        }
        String kind = prefixed.group(1).toLowerCase(Locale.ROOT);
        String name = prefixed.group(2).strip().replaceFirst("^//", "");
        if (kind.equals("file") && !name.isEmpty()) {
            return new ListFile(Path.of(name));
        }
        if (!name.matches("[A-Za-z0-9_][A-Za-z0-9_.-]{0,253}")) {
            throw new IllegalArgumentException(kind + ": must be followed by " + (kind.equals("file") ? "a path" : "one DNS name, without scheme or port"));
        }
        if (size == 0) {
            throw new IllegalArgumentException("an answer of DNS may be incomplete, so " + kind + ": needs the number of members in --" + SIZE_FLAG);
        }
        return kind.equals("dns") ? new Addresses(name) : new Services(name);
    }

    /**
     * Reads a list of peers. Commas or white space separate them, and {@code #} begins a comment. An entry is a URL, a host, or a host with a port. It may
     * follow {@code name=}, as in {@code --initial-cluster}; then only the first entry of each name counts.
     *
     * @return normalized URLs, sorted and distinct; at least one
     * @throws IllegalArgumentException the text is no such list
     */
    public List<String> parse(String text) {
        return parse(text, own);
    }

    private static List<String> parse(String text, URI own) {
        Set<String> urls = new TreeSet<>();
        Set<String> names = new HashSet<>();
        for (String word : text.replaceAll("#.*", "").split("[,\\s\\u00a0]+", -1)) {
            int equals = word.indexOf('=');
            if (!word.isEmpty() && (equals < 0 || names.add(word.substring(0, equals)))) {
                String quoted = word.substring(0, Math.min(word.length(), MAX_QUOTED_CHARS)).replaceAll("\\p{Cntrl}", "?");
                urls.add(url(word.substring(equals + 1), own.getScheme(), UrlAddress.of(own).orElseThrow().port())
                        .orElseThrow(() -> new IllegalArgumentException("\"" + quoted + "\" is neither a host nor an http or https URL")));
            }
            if (urls.size() > MAX_PEERS) {
                throw new IllegalArgumentException("the list has more than " + MAX_PEERS + " peers");
            }
        }
        if (urls.isEmpty()) {
            throw new IllegalArgumentException("the list has no peer");
        }
        return List.copyOf(urls);
    }

    /** A peer URL in lower case, with one spelling of an IPv6 address and without a final dot or slash. Empty if it is no http or https URL with a port. */
    public static Optional<String> normalize(String url) {
        return url.contains("://") ? url(url, "", 0) : Optional.empty();
    }

    private static Optional<String> url(String entry, String defaultScheme, int defaultPort) {
        Matcher parts = ENTRY.matcher(UrlAddress.withBareIpv4(entry.toLowerCase(Locale.ROOT)));
        if (!parts.matches()) {
            return Optional.empty();
        }
        int port = parts.group(3) == null ? defaultPort : Integer.parseInt(parts.group(3));
        String scheme = parts.group(1) == null ? defaultScheme : parts.group(1);
        return port == 0 || port > MAX_PORT ? Optional.empty() : host(parts.group(2)).map(host -> scheme + "://" + host + ":" + port);
    }

    private static Optional<String> host(String text) {
        try {
            return Optional.of(text.startsWith("[") ? "[" + Inet6Address.ofLiteral(text).getHostAddress() + "]" : text.replaceFirst("\\.$", ""))
                    .filter(host -> !host.startsWith("[") || host.contains(":"));
        } catch (IllegalArgumentException noAddress) {
            return Optional.empty();
        }
    }
}
