package io.tenon.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.setup.Plan.Generated;
import io.tenon.setup.Plan.Use;
import io.tenon.setup.Rotation.Outcome;
import io.tenon.spi.command.CommandException;
import io.tenon.tls.IssuedCertificate;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RotationTest implements Rotation.Members {
    private final KubernetesObject secret = KubernetesObject.create("Secret", "tls", Map.of());
    private final IssuedCertificate first = wanted(Use.PEER, 0, 0).issue();
    /** The files that the slowest member has read. */
    private IssuedCertificate mounted = first;

    private static Generated wanted(Use use, long rotation, long trusted) {
        return new Generated("tls", use, "member", List.of("localhost"), rotation, trusted);
    }

    @BeforeEach
    void fillSecret() {
        Rotation.install(secret, first);
    }

    @Test
    void eachStepWaitsForTheSlowestMember() throws IOException {
        var rotation = new Rotation(wanted(Use.PEER, 1, 0), secret, this);
        for (int step = 0; step < 3; step++) {
            assertInstanceOf(Outcome.Changed.class, rotation.step());
            assertTrue(trusts(mounted, files()) && trusts(files(), mounted), "members with the old and the new files reach each other");
            String written = secret.json().toString();
            assertThrows(IOException.class, rotation::step);
            assertEquals(written, secret.json().toString());
            mounted = files();
        }
        assertInstanceOf(Outcome.Changed.class, rotation.step());
        assertEquals(new Outcome.Complete(), rotation.step());
        assertFalse(trusts(files(), first));
        assertEquals(Set.of("ca.crt", "tls.crt", "tls.key"), secret.part("data").keySet());
        assertEquals(new Outcome.Complete(), new Rotation(wanted(Use.PEER, 0, 0), secret, this).step(), "a lower number");
    }

    @Test
    void certificateForClientsWaitsForTheOperator() throws IOException {
        var rotation = new Rotation(wanted(Use.CLIENT, 2, 1), secret, this);
        rotation.step();
        mounted = files();
        assertEquals(new Outcome.AwaitsClients(2), rotation.step());
        assertEquals(first.certificate(), files().certificate());
        new Rotation(wanted(Use.CLIENT, 2, 2), secret, this).step();
        assertNotEquals(first.certificate(), files().certificate());
    }

    @Test
    void immutableSecretNeedsAnOperator() {
        secret.json().addProperty("immutable", true);
        assertThrows(CommandException.class, new Rotation(wanted(Use.PEER, 1, 0), secret, this)::step);
    }

    private IssuedCertificate files() {
        return new IssuedCertificate(secret.file("ca.crt"), secret.file("tls.crt"), secret.file("tls.key"));
    }

    @Override
    public void requireAccepted(Use port, IssuedCertificate caller) throws IOException {
        if (!trusts(caller, mounted) || (port == Use.PEER && !trusts(mounted, caller))) {
            throw new IOException("refused");
        }
    }

    @Override
    public void requireRefused(IssuedCertificate caller) throws IOException {
        if (trusts(mounted, caller)) {
            throw new IOException("accepted");
        }
    }

    private static boolean trusts(IssuedCertificate judge, IssuedCertificate shown) {
        return parse(judge.authority()).stream()
                .anyMatch(authority -> authority.getSubjectX500Principal().equals(parse(shown.certificate()).getFirst().getIssuerX500Principal()));
    }

    private static List<X509Certificate> parse(String pem) {
        try {
            return CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII))).stream()
                    .map(X509Certificate.class::cast).toList();
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }
}
