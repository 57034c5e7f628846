package io.tenon.tls;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * Shows the certificate that is in the files at the time of each handshake. A handshake asks for an alias and then for its certificate and key, so an alias
 * names one version of the files, and the previous one stays known for handshakes in progress. Thread-safe.
 */
final class ReloadingKeyManager extends X509ExtendedKeyManager {
    private final ReloadingValue<Credentials> credentials;
    private Credentials newest;
    private Credentials before;
    private int readings;

    ReloadingKeyManager(TlsSettings.Files files) throws IOException {
        credentials = new ReloadingValue<>(List.of(files.certificate(), files.key()), () -> Credentials.read(files.certificate(), files.key()));
        newest = credentials.get();
        before = newest;
    }

    private synchronized String[] aliases(String keyType) {
        Credentials now = credentials.get();
        if (now != newest) {
            before = newest;
            newest = now;
            readings++;
        }
        String algorithm = newest.key().getAlgorithm();
        boolean fits = keyType.equals(algorithm) || algorithm.equals("EC") && keyType.startsWith("EC_");
        return fits ? new String[] {String.valueOf(readings)} : null;
    }

    private synchronized Credentials named(String alias) {
        return alias.equals(String.valueOf(readings)) ? newest : before;
    }

    private String firstFor(String[] keyTypes) {
        return Arrays.stream(keyTypes).map(this::aliases).filter(names -> names != null).map(names -> names[0]).findFirst().orElse(null);
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return aliases(keyType);
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return aliases(keyType);
    }

    @Override
    public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return firstFor(keyTypes);
    }

    @Override
    public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return firstFor(new String[] {keyType});
    }

    @Override
    public String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        return firstFor(keyTypes);
    }

    @Override
    public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
        return firstFor(new String[] {keyType});
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return named(alias).chain().toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return named(alias).key();
    }

    /** A certificate with its chain, and its key. */
    private record Credentials(List<X509Certificate> chain, PrivateKey key) {

        /** @throws TlsException a file cannot be read, or the two do not belong together */
        static Credentials read(Path certificate, Path key) throws IOException {
            Credentials read = new Credentials(Pem.certificates(certificate), NativeCrypto.prepared(Pem.privateKey(key)));
            if (!read.belongTogether()) {
                throw new TlsException("tls: private key does not match public key");
            }
            return read;
        }

        private boolean belongTogether() throws TlsException {
            PublicKey open = chain.getFirst().getPublicKey();
            String algorithm = switch (key.getAlgorithm()) {
                case "EC" -> "SHA256withECDSA";
                case "RSA" -> "SHA256withRSA";
                default -> key.getAlgorithm();
            };
            try {
                Signature signature = Signature.getInstance(algorithm);
                signature.initSign(key);
                byte[] signed = signature.sign();
                signature.initVerify(open);
                return signature.verify(signed);
            } catch (InvalidKeyException other) {
                return false;
            } catch (GeneralSecurityException e) {
                throw new TlsException("tls: " + e.getMessage(), e);
            }
        }
    }
}
