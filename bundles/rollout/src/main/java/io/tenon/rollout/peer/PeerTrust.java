package io.tenon.rollout.peer;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.NodeConfig;
import io.tenon.tls.TlsFlags;
import java.net.URI;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * From which peer URLs this member accepts choices.
 *
 * @param verifiesCertificates true if the transport checks a peer's certificate against an authority that the operator has named, and if no client's
 *                             certificate passes that check. A peer gets more from a rollout than from etcd's peer port: settings, bundles and jars
 */
public record PeerTrust(Mode mode, boolean verifiesCertificates) {
    private static final String FLAG = "tenon-rollout";
    private static final Set<String> TLS_SCHEMES = Set.of("https", "unixs");

    /** The values of {@code --tenon-rollout}. */
    public enum Mode { VERIFIED, INSECURE, OFF }

    /** @throws BadFlagException the flag has another value */
    public static PeerTrust of(NodeConfig config) {
        Mode mode = switch (config.text(FLAG).strip().toLowerCase(Locale.ROOT)) {
            case "verified" -> Mode.VERIFIED;
            case "insecure" -> Mode.INSECURE;
            // YAML 1.1 reads the word "off" as a boolean.
            case "off", "false" -> Mode.OFF;
            default -> throw BadFlagException.refused("--" + FLAG + " is verified, insecure or off, not '" + config.text(FLAG) + "'");
        };
        return new PeerTrust(mode, !config.text("peer-trusted-ca-file").isEmpty() && !config.isOn("peer-auto-tls")
                && new TlsFlags(config.flags(), config.dataDirectory()).sharedAuthority().isEmpty());
    }

    /** False if this member takes part in no rollout, whatever the URLs of its peers are. */
    boolean acceptsAnyPeer() {
        return mode == Mode.INSECURE || mode == Mode.VERIFIED && verifiesCertificates;
    }

    /** Why this member accepts no choices from that URL, as the rest of a sentence about this member. */
    Optional<String> refusal(URI peer) {
        return switch (mode) {
            case OFF -> Optional.of("has --" + FLAG + "=off");
            case INSECURE -> Optional.empty();
            case VERIFIED -> verifiesCertificates && TLS_SCHEMES.contains(String.valueOf(peer.getScheme())) ? Optional.empty()
                    : Optional.of("accepts choices only from peers with a verified certificate: use https peer URLs with --peer-trusted-ca-file and without "
                            + "--peer-auto-tls, and set --peer-cert-allowed-cn if clients have the same authority; or start all members with --" + FLAG + "=insecure");
        };
    }
}
