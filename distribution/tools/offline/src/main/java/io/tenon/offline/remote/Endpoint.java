package io.tenon.offline.remote;

import io.tenon.spi.command.CommandException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The address of a server.
 *
 * @param scheme {@code http}, {@code https}, or empty: then the connection is encrypted if certificates are given
 */
public record Endpoint(String scheme, String host, int port) {
    private static final Pattern FORM = Pattern.compile("(?:(https?)://)?(\\[[^\\[\\]]+]|[^:/\\[\\]]+):([0-9]{1,5})/?");
    private static final int LAST_PORT = 65_535;

    public static Endpoint of(String text) throws CommandException {
        Matcher parts = FORM.matcher(text.strip());
        if (text.contains(",")) {
            throw new CommandException("snapshot must be requested to one selected node, not multiple [" + text.replace(',', ' ') + "]");
        }
        if (!parts.matches() || Integer.parseInt(parts.group(3)) > LAST_PORT) {
            throw new CommandException("--endpoints must be HOST:PORT, http://HOST:PORT or https://HOST:PORT (set to " + text + ")");
        }
        String host = parts.group(2);
        return new Endpoint(Optional.ofNullable(parts.group(1)).orElse(""), host.startsWith("[") ? host.substring(1, host.length() - 1) : host,
                Integer.parseInt(parts.group(3)));
    }

    @Override
    public String toString() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
