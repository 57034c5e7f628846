package io.tenon.tls;

import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Versions and cipher suites of TLS.
 *
 * @param versions by the JDK's names
 * @param ciphers  suites of TLS 1.2, by their IANA names; empty for those of the JDK
 */
public record Protocols(List<String> versions, List<String> ciphers) {
    /** TLS 1.2 and 1.3 with the suites of the JDK. */
    public static final Protocols DEFAULT = new Protocols(List.of("TLSv1.2", "TLSv1.3"), List.of());

    private static final Logger LOG = LoggerFactory.getLogger(Protocols.class);
    /** Weak suites that Go still supports. */
    private static final Set<String> WEAK = Set.of("TLS_RSA_WITH_RC4_128_SHA", "TLS_RSA_WITH_3DES_EDE_CBC_SHA", "TLS_RSA_WITH_AES_128_CBC_SHA",
            "TLS_RSA_WITH_AES_256_CBC_SHA", "TLS_RSA_WITH_AES_128_CBC_SHA256", "TLS_RSA_WITH_AES_128_GCM_SHA256", "TLS_RSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_ECDSA_WITH_RC4_128_SHA", "TLS_ECDHE_RSA_WITH_RC4_128_SHA", "TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA");

    private static final String OLDEST = "TLS1.2";
    private static final String NEWEST = "TLS1.3";
    private static final String TLS_1_3 = "TLSv1.3";
    /** Cheaper than the one with 256 bits, which the JDK prefers, and the choice of Go's servers. */
    private static final String PREFERRED = "TLS_AES_128_GCM_SHA256";
    /** Suites of TLS 1.3 cannot be chosen by a flag. */
    private static final String SUITES_OF_1_3 = "TLS_AES_";
    private static final String CHACHA_OF_1_3 = "TLS_CHACHA20_";

    /**
     * Reads etcd's notation.
     *
     * @param oldest  {@code --tls-min-version}
     * @param newest  {@code --tls-max-version}; empty for the newest there is
     * @param ciphers {@code --cipher-suites}
     * @throws TlsException with etcd's text
     */
    static Protocols of(String oldest, String newest, List<String> ciphers) throws TlsException {
        String min = version(oldest, OLDEST);
        String max = version(newest, NEWEST);
        if (min.compareTo(max) > 0) {
            throw new TlsException("min version (" + min + ") is greater than max version (" + max + ")");
        }
        if (min.equals(NEWEST) && !ciphers.isEmpty()) {
            throw new TlsException("cipher suites cannot be configured when only TLS1.3 is enabled");
        }
        List<String> suites = supported(ciphers);
        // Those of TLS 1.3 cannot be chosen, so that is what remains when no other one was asked for.
        String first = suites.isEmpty() && !ciphers.isEmpty() ? NEWEST : min;
        List<String> versions = DEFAULT.versions.stream().filter(one -> one.compareTo(jdkName(first)) >= 0 && one.compareTo(jdkName(max)) <= 0).toList();
        if (versions.isEmpty()) {
            throw new TlsException("Java offers none of the cipher suites " + String.join(",", ciphers) + " for " + max);
        }
        return new Protocols(versions, suites);
    }

    private static String jdkName(String version) {
        return version.replace("TLS", "TLSv");
    }

    private static String version(String given, String usual) throws TlsException {
        if (given.isEmpty()) {
            return usual;
        }
        if (!given.equals(OLDEST) && !given.equals(NEWEST)) {
            throw new TlsException("unexpected TLS version \"" + given + "\" (must be one of: TLS1.2, TLS1.3)");
        }
        return given;
    }

    /**
     * The suites of TLS 1.2 among those that were asked for. Go calls two of them by an older name, too. Weak ones that this Java does not have are left
     * out, since such lists are often copied and longer than they need to be.
     */
    private static List<String> supported(List<String> ciphers) throws TlsException {
        if (ciphers.isEmpty()) {
            // A member without TLS would load all of the JDK's TLS to start.
            return List.of();
        }
        List<String> known = Arrays.asList(defaultContext().getSupportedSSLParameters().getCipherSuites());
        List<String> suites = new ArrayList<>();
        for (String each : ciphers) {
            String suite = each.endsWith("_CHACHA20_POLY1305") ? each + "_SHA256" : each;
            if (WEAK.contains(suite)) {
                LOG.warn("cipher suite ignored, Java no longer offers it suite={}", suite);
            } else if (!known.contains(suite)) {
                throw new TlsException("unexpected TLS cipher suite \"" + each + "\"");
            } else if (!isOf13(suite)) {
                suites.add(suite);
            }
        }
        return List.copyOf(suites);
    }

    private static SSLContext defaultContext() throws TlsException {
        try {
            return SSLContext.getDefault();
        } catch (NoSuchAlgorithmException e) {
            throw new TlsException("this Java has no TLS", e);
        }
    }

    /** Sets versions and suites of a connection. */
    public void apply(SSLParameters parameters) {
        parameters.setProtocols(versions.toArray(String[]::new));
        parameters.setCipherSuites(suites(parameters.getCipherSuites()).toArray(String[]::new));
        parameters.setUseCipherSuitesOrder(true);
    }

    /** The suites to offer, of those that the JDK has enabled: all of TLS 1.3, and of TLS 1.2 those that were asked for. */
    private List<String> suites(String... enabled) {
        List<String> suites = new ArrayList<>();
        if (versions.contains(TLS_1_3)) {
            Arrays.stream(enabled).filter(PREFERRED::equals).forEach(suites::add);
            Arrays.stream(enabled).filter(one -> isOf13(one) && !one.equals(PREFERRED)).forEach(suites::add);
        }
        if (ciphers.isEmpty()) {
            Arrays.stream(enabled).filter(one -> !isOf13(one)).forEach(suites::add);
        } else {
            suites.addAll(ciphers);
        }
        return suites;
    }

    private static boolean isOf13(String suite) {
        return suite.startsWith(SUITES_OF_1_3) || suite.startsWith(CHACHA_OF_1_3);
    }
}
