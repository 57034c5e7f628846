package io.tenon.top;

import io.tenon.api.call.Client;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.KeyAccess;
import io.tenon.api.call.LoadReports.Load;
import io.tenon.api.call.LoadReports.LoadRow;
import io.tenon.api.call.LoadReports.View;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The key of a row. Its size is bounded. The parts that a view does not tell apart are empty.
 *
 * @param prefix as {@link Prefixes#of} returns it; absent for a call without keys
 * @param kind   absent for a change from the log
 */
record Origin(String client, String host, long connection, Optional<String> prefix, Optional<ClientCall.Kind> kind, String operation) {
    static final int MAX_NAME_LENGTH = 64;
    private static final String CUT = "...";
    private static final int HASH_DIGITS = 8;

    /** @param branch that a transaction has taken */
    static Origin of(ClientCall call, KeyAccess.Branch branch) {
        Client client = call.client();
        return new Origin(shorten(client.name()), shorten(client.host()), client.connection(), prefix(call.keys(), branch), Optional.of(call.kind()),
                shorten(call.operation()));
    }

    /** A call counts for one prefix, so that the rows add up: that of its first operation that was carried out, or else that of its first key. */
    private static Optional<String> prefix(List<KeyAccess> keys, KeyAccess.Branch branch) {
        if (keys.isEmpty()) {
            return Optional.empty();
        }
        KeyAccess chosen = keys.getFirst();
        for (KeyAccess access : keys) {
            if (access.use() != KeyAccess.Use.COMPARE && access.branch() == branch) {
                chosen = access;
                break;
            }
        }
        return Optional.of(Prefixes.of(chosen.key(), chosen.rangeEnd()));
    }

    /** A long name ends with its hash, so that two names with the same beginning stay apart. */
    private static String shorten(String name) {
        if (name.length() <= MAX_NAME_LENGTH) {
            return name;
        }
        int kept = MAX_NAME_LENGTH - CUT.length() - HASH_DIGITS;
        return name.substring(0, Character.isLowSurrogate(name.charAt(kept)) ? kept - 1 : kept) + CUT + HexFormat.of().toHexDigits(name.hashCode());
    }

    /** The key of the row that includes this origin. */
    Origin in(View view) {
        return switch (view) {
            case REQUESTS, MINUTES -> new Origin(client, "", 0, prefix, kind, operation);
            case CLIENTS -> new Origin(client, "", 0, Optional.empty(), Optional.empty(), "");
            case CONNECTIONS -> new Origin(client, host, connection, Optional.empty(), Optional.empty(), "");
            case PREFIXES -> new Origin("", "", 0, prefix, Optional.empty(), "");
            case KINDS -> new Origin("", "", 0, Optional.empty(), kind, operation);
        };
    }

    LoadRow toRow(Optional<Instant> minute, Load load) {
        String address = new Client(Client.Edge.OTHER, "", "", host, connection).address();
        String words = kind.map(known -> known.name().toLowerCase(Locale.ROOT) + " ").orElse("") + operation;
        return new LoadRow(minute, unlessEmpty(client), unlessEmpty(address), prefix.map(Prefixes::printable), prefix.flatMap(Prefixes::resource),
                unlessEmpty(words), load);
    }

    private static Optional<String> unlessEmpty(String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(text);
    }
}
