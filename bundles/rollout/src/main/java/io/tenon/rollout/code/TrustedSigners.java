package io.tenon.rollout.code;

import com.google.protobuf.ByteString;
import io.tenon.api.config.SmallTextFile;
import io.tenon.tls.Pem;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The keys of a signers file. A certificate only carries a key and a name. Its issuer is ignored, so that an authority cannot make further signers. Its
 * dates are ignored, because a member that joins after years has to adopt the same jars as the others.
 *
 * @param names of the keys, by their X.509 encoding, in the order of the file
 */
record TrustedSigners(Path file, Map<ByteString, String> names) {
    static final String FLAG = "--tenon-rollout-signers-file";
    /** Either end of a block, also if it has lost dashes or has another label. */
    private static final Pattern BOUNDARY = Pattern.compile("(?:BEGIN|END) [A-Z0-9 ]*(?:CERTIFICATE|PUBLIC KEY)");
    /** A key whose lines are commented out is withdrawn. A line of Base64 may begin with two slashes, so they hide only a line with a boundary. */
    private static final Pattern COMMENT = Pattern.compile("(?m)^[\\h\\ufeff]*(?:#|;|//(?=.*-----)).*$");
    private static final int KEY_ID_DIGITS = 16;
    private static final String REMEDY = "; write certificates in PEM into it, as \"keytool -exportcert -rfc\" does";

    static TrustedSigners read(Path file) throws CodeRefusedException {
        Map<ByteString, String> names = new LinkedHashMap<>();
        try {
            String text = COMMENT.matcher(SmallTextFile.read(file)).replaceAll("");
            List<Pem.Block> blocks = Pem.blocks(text).stream().filter(block -> block.isCertificate() || block.label().equals("PUBLIC KEY")).toList();
            if (2L * blocks.size() != BOUNDARY.matcher(text).results().count()) {
                throw new GeneralSecurityException("a block lacks an intact BEGIN or END line, has another label than CERTIFICATE or PUBLIC KEY, "
                        + "or is not Base64");
            }
            for (Pem.Block block : blocks) {
                PublicKey key = block.publicKey();
                names.putIfAbsent(encoded(key), block.isCertificate() ? nameOf(block.certificate()) : idOf(key));
            }
        } catch (IOException unreadable) {
            throw new CodeRefusedException("cannot read " + FLAG + " " + unreadable.getMessage() + REMEDY, unreadable);
        } catch (GeneralSecurityException malformed) {
            throw new CodeRefusedException(FLAG + " " + file + " has a malformed certificate or key (" + malformed.getMessage() + ")" + REMEDY, malformed);
        }
        if (names.isEmpty()) {
            throw new CodeRefusedException(FLAG + " " + file + " has no certificate and no public key" + REMEDY);
        }
        return new TrustedSigners(file, names);
    }

    static ByteString encoded(PublicKey key) {
        return ByteString.copyFrom(key.getEncoded());
    }

    static String nameOf(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().getName() + " (" + idOf(certificate.getPublicKey()) + ")";
    }

    private static String idOf(PublicKey key) {
        return "key " + JarContent.digestOf(key.getEncoded()).substring(0, KEY_ID_DIGITS);
    }

    /** The name in this file of the first of these keys that it has. The name in a jar's own certificate proves nothing. */
    Optional<String> firstOf(Set<ByteString> keys) {
        return names.entrySet().stream().filter(signer -> keys.contains(signer.getKey())).map(Map.Entry::getValue).findFirst();
    }
}
