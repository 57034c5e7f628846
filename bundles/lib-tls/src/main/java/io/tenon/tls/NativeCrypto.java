package io.tenon.tls;

import com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.Security;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.crypto.Cipher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets AWS-LC, through the Amazon Corretto Crypto Provider, compute AES-GCM and signatures for the whole JVM. The JDK's own code for them is fast only after
 * the optimizing compiler has reached it (ADR 49). The protocol of TLS and the checks of certificates stay those of the JDK and of this bundle. Thread-safe.
 */
public final class NativeCrypto {
    /** System property. The value {@code jdk} keeps the native library out of the process. */
    static final String CHOICE = "tenon.crypto";
    static final String PROVIDER = "TenonNativeCrypto";

    private static final Logger LOG = LoggerFactory.getLogger(NativeCrypto.class);
    private static final String AES_GCM = "AES/GCM/NoPadding";
    /** Key agreement is missing on purpose: the library has no X25519, and its ECDH refuses the name under which newer JDKs ask for the secret. */
    private static final List<String> SIGNATURES = List.of("RSASSA-PSS", "SHA256withRSA", "SHA384withRSA", "SHA512withRSA", "SHA256withECDSA",
            "SHA384withECDSA", "SHA512withECDSA");

    /** Guarded by the class. */
    private static boolean tried;
    private static volatile boolean installed;

    private NativeCrypto() {
    }

    /**
     * Loads the library from the JVM's library path and prefers it from now on. If that is impossible, logs one line, and the JDK's code stays in use. Does
     * nothing in the JVM of an application. Idempotent; the first call blocks for the library's self-tests.
     */
    public static synchronized void install() {
        if (tried || Tls.isInApplication()) {
            return;
        }
        tried = true;
        obstacle().or(NativeCrypto::load)
                .ifPresent(reason -> LOG.info("encrypting in Java, which is slow after a start, since the native library is not used reason=\"{}\"", reason));
    }

    private static Optional<String> obstacle() {
        if ("jdk".equals(System.getProperty(CHOICE))) {
            return Optional.of("-D" + CHOICE + "=jdk is set");
        }
        try {
            // An operator who has put another provider first, such as a certified one, wants it to be used.
            String preferred = Cipher.getInstance(AES_GCM).getProvider().getName();
            if (!preferred.equals("SunJCE")) {
                return Optional.of("this Java prefers the provider " + preferred);
            }
            // With musl, a library for glibc may be loaded and then crash the JVM.
            return Files.readString(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1).contains("/ld-musl-")
                    ? Optional.of("it needs glibc, and this Java uses musl") : Optional.empty();
        } catch (GeneralSecurityException | IOException failure) {
            return Optional.of(failure.toString());
        }
    }

    /** Returns the reason of a failure. */
    private static Optional<String> load() {
        // Otherwise the provider would unpack its library into the temp folder, which may be mounted noexec.
        System.setProperty("com.amazon.corretto.crypto.provider.useExternalLib", "true");
        try {
            AmazonCorrettoCryptoProvider library = AmazonCorrettoCryptoProvider.INSTANCE;
            Throwable failure = library.getLoadingError();
            if (failure != null) {
                return Optional.of(Stream.of(failure.getSuppressed()).findFirst().orElse(failure).toString());
            }
            library.assertHealthy();
            installed = Security.insertProviderAt(new ChosenAlgorithms(library), 1) > 0;
            // Oracle's builds of Java silently skip the ciphers of a provider that Oracle has not signed.
            return Cipher.getInstance(AES_GCM).getProvider().getName().equals(PROVIDER) ? Optional.empty()
                    : Optional.of("this Java takes ciphers only from signed providers");
        } catch (GeneralSecurityException | RuntimeException | LinkageError failure) {
            return Optional.of(failure.toString());
        }
    }

    /** Undoes {@link #install}. Idempotent. */
    static synchronized void uninstall() {
        if (installed) {
            Security.removeProvider(PROVIDER);
        }
        installed = false;
        tried = false;
    }

    /** The same key in the library's own form, if it has one. The library would otherwise parse and check the key in each handshake. */
    static PrivateKey prepared(PrivateKey key) {
        if (!installed || !List.of("RSA", "EC").contains(key.getAlgorithm())) {
            return key;
        }
        try {
            return KeyFactory.getInstance(key.getAlgorithm(), AmazonCorrettoCryptoProvider.INSTANCE).generatePrivate(new PKCS8EncodedKeySpec(key.getEncoded()));
        } catch (GeneralSecurityException | RuntimeException unsupported) {
            LOG.info("signing in Java, since the native library does not take the key reason=\"{}\"", unsupported.toString());
            return key;
        }
    }

    /** The whole provider would also replace the JVM's random numbers, and the keys that are parsed from certificates. */
    private static final class ChosenAlgorithms extends Provider {
        private static final long serialVersionUID = 1L;

        ChosenAlgorithms(Provider library) {
            super(PROVIDER, "1", "AES-GCM and signatures of AWS-LC");
            offer(library.getService("Cipher", AES_GCM));
            SIGNATURES.forEach(algorithm -> offer(library.getService("Signature", algorithm)));
        }

        private void offer(Service original) {
            putService(new Service(this, original.getType(), original.getAlgorithm(), original.getClassName(), List.of(), Map.of()) {
                @Override
                public Object newInstance(Object parameter) throws NoSuchAlgorithmException {
                    return original.newInstance(parameter);
                }
            });
        }
    }
}
