package io.tenon.blackbox.certificate;

import io.tenon.blackbox.certificate.CertificateDraft.IssuedCertificate;
import io.tenon.blackbox.certificate.CertificateDraft.KeyKind;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.NameConstraints;

/** The authorities of all cases. The servers trust most of them, also those that are good for nothing. */
final class CertificateAuthorities {
    private final Instant now;
    private final List<Authority> trusted = new ArrayList<>();
    private final List<Authority> others = new ArrayList<>();

    /** An authority with the word for it in a case's description. */
    record Authority(String name, IssuedCertificate certificate) {
    }

    CertificateAuthorities(Instant now) {
        this.now = now;
        trust("good", _ -> { });
        trust("rsa", draft -> draft.kind = KeyKind.RSA_2048);
        trust("p384", draft -> draft.kind = KeyKind.P384);
        trust("ed25519", draft -> draft.kind = KeyKind.ED25519);
        trust("expired", draft -> shift(draft, CertificateDraft.DAY.multipliedBy(-2)));
        trust("future", draft -> shift(draft, CertificateDraft.DAY.multipliedBy(2)));
        trust("without-constraints", draft -> draft.remove(Extension.basicConstraints));
        trust("no-authority", draft -> draft.put(Extension.basicConstraints, true, new BasicConstraints(false)));
        trust("no-signing", draft -> draft.put(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature)));
        trust("without-usage", draft -> draft.remove(Extension.keyUsage));
        trust("path-length-0", draft -> draft.put(Extension.basicConstraints, true, new BasicConstraints(0)));
        trust("for-servers", draft -> draft.put(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth)));
        trust("for-clients", draft -> draft.put(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(KeyPurposeId.id_kp_clientAuth)));
        trust("for-the-domain", draft -> draft.put(Extension.nameConstraints, true,
                new NameConstraints(new GeneralSubtree[] {new GeneralSubtree(new GeneralName(GeneralName.dNSName, "cluster.test"))}, null)));
        trust("version-1", draft -> draft.isVersion1 = true);
        trust("sha1", draft -> draft.digest = "SHA1");
        others.add(new Authority("unknown", draft("unknown", _ -> { }).selfSigned()));
        others.add(new Authority("impostor", draft("good", _ -> { }).selfSigned()));
    }

    private void trust(String name, Consumer<CertificateDraft> change) {
        trusted.add(new Authority(name, draft(name, change).selfSigned()));
    }

    private CertificateDraft draft(String name, Consumer<CertificateDraft> change) {
        CertificateDraft draft = CertificateDraft.authority(SubjectNames.of(name + " authority"), BigInteger.ONE, now);
        change.accept(draft);
        draft.useOwnKey();
        return draft;
    }

    private static void shift(CertificateDraft draft, Duration by) {
        draft.notBefore = draft.notBefore.plus(by);
        draft.notAfter = draft.notAfter.plus(by);
    }

    Instant now() {
        return now;
    }

    IssuedCertificate good() {
        return trusted.getFirst().certificate();
    }

    List<Authority> all() {
        List<Authority> all = new ArrayList<>(trusted);
        all.addAll(others);
        return all;
    }

    /** Writes the trusted ones to a file for {@code --trusted-ca-file}. */
    Path write(Path file) throws IOException {
        return Files.writeString(file, trusted.stream().map(one -> one.certificate().pem()).reduce("", String::concat));
    }
}
