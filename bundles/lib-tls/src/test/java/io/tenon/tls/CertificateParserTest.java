package io.tenon.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import org.junit.jupiter.api.Test;

class CertificateParserTest {

    private static String firstProvider() throws CertificateException {
        return CertificateFactory.getInstance("X.509").getProvider().getName();
    }

    @Test
    void parserIsRemovedAndCanBeInstalledAgain() throws CertificateException {
        CertificateParser.install();
        String own = firstProvider();
        CertificateParser.uninstall();
        assertNotEquals(own, firstProvider());
        CertificateParser.install();
        assertEquals(own, firstProvider());
    }
}
