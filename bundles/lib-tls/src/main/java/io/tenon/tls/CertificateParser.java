package io.tenon.tls;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.security.Provider;
import java.security.Security;
import java.security.cert.CRL;
import java.security.cert.CRLException;
import java.security.cert.CertPath;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateFactorySpi;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * The JDK's parser of X.509 certificates, extended by those with an empty subject or issuer ({@link EmptyNameCertificate}). The JDK's TLS parses the
 * certificates of a handshake before any trust manager sees them, with the first security provider that has a parser. So {@link #install} is the only way to
 * accept such a certificate from a client or a peer. Thread-safe.
 */
final class CertificateParser extends CertificateFactorySpi {
    private static final String TYPE = "X.509";
    private static final String PROVIDER = "TenonCertificates";
    /** True if the provider is that of this class, and not of another framework in the same JVM. Guarded by the class. */
    private static boolean installed;

    /** The JDK's own parser, or the one that was installed before this one. */
    private final CertificateFactory standard;

    private CertificateParser(CertificateFactory standard) {
        this.standard = standard;
    }

    /** Makes this the parser of the whole JVM. Idempotent. */
    static synchronized void install() {
        if (Security.getProvider(PROVIDER) == null) {
            try {
                installed = Security.insertProviderAt(new ParserProvider(new CertificateParser(CertificateFactory.getInstance(TYPE))), 1) > 0;
            } catch (CertificateException missing) {
                throw new IllegalStateException("this Java cannot read X.509 certificates", missing);
            }
        }
    }

    /** Undoes {@link #install}. Idempotent. */
    static synchronized void uninstall() {
        if (installed) {
            Security.removeProvider(PROVIDER);
            installed = false;
        }
    }

    /** Parses one certificate in DER, whether or not this parser is installed. */
    static X509Certificate parse(byte[] der) throws CertificateException {
        return (X509Certificate) new CertificateParser(CertificateFactory.getInstance(TYPE)).engineGenerateCertificate(new ByteArrayInputStream(der));
    }

    @Override
    public Certificate engineGenerateCertificate(InputStream in) throws CertificateException {
        // TLS passes each certificate in an array of its own. Other streams cannot be read twice.
        if (!(in instanceof ByteArrayInputStream bytes)) {
            return standard.generateCertificate(in);
        }
        bytes.mark(0);
        try {
            return standard.generateCertificate(bytes);
        } catch (CertificateException refused) {
            bytes.reset();
            return EmptyNameCertificate.parse(bytes.readAllBytes(), standard).orElseThrow(() -> refused);
        }
    }

    @Override
    public Collection<? extends Certificate> engineGenerateCertificates(InputStream in) throws CertificateException {
        return standard.generateCertificates(in);
    }

    @Override
    public CertPath engineGenerateCertPath(InputStream in) throws CertificateException {
        return standard.generateCertPath(in);
    }

    @Override
    public CertPath engineGenerateCertPath(InputStream in, String encoding) throws CertificateException {
        return standard.generateCertPath(in, encoding);
    }

    @Override
    public CertPath engineGenerateCertPath(List<? extends Certificate> certificates) throws CertificateException {
        return standard.generateCertPath(certificates);
    }

    @Override
    public Iterator<String> engineGetCertPathEncodings() {
        return standard.getCertPathEncodings();
    }

    @Override
    public CRL engineGenerateCRL(InputStream in) throws CRLException {
        return standard.generateCRL(in);
    }

    @Override
    public Collection<? extends CRL> engineGenerateCRLs(InputStream in) throws CRLException {
        return standard.generateCRLs(in);
    }

    private static final class ParserProvider extends Provider {
        private static final long serialVersionUID = 1L;

        ParserProvider(CertificateParser parser) {
            super(PROVIDER, "1", "X.509 certificates with an empty subject or issuer");
            putService(new Service(this, "CertificateFactory", TYPE, CertificateParser.class.getName(), List.of("X509"), Map.of()) {
                @Override
                public Object newInstance(Object parameter) {
                    return parser;
                }
            });
        }
    }
}
