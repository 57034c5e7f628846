package io.tenon.rollout.code;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.security.CodeSigner;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Stream;

/**
 * The keys that have signed a whole jar. The JDK verifies each entry alone, so it accepts a jar to which entries or sections of the manifest were added,
 * or from which entries were removed. This class refuses those.
 *
 * @param signers the names that the jar claims, by the X.509 encoding of the key; never empty
 */
record JarSignature(Map<ByteString, String> signers) {
    private static final List<String> DIGESTS = List.of("SHA-256", "SHA-384", "SHA-512", "SHA3-256", "SHA3-384", "SHA3-512");
    private static final List<String> BLOCK_SUFFIXES = List.of(".RSA", ".DSA", ".EC");
    /** A signature file and a block for each of four signers. The JDK parses all of them into memory. */
    private static final int MAX_SIGNATURE_FILES = 8;
    private static final String SIGN_AGAIN = "; build it again, and sign it with jarsigner";

    /** @param label names the jar in messages */
    static JarSignature verify(Path file, JarContent content, String label) throws CodeRefusedException, IOException {
        List<String> signatureFiles = content.digests().keySet().stream().filter(JarContent.SIGNATURE_FILE.asMatchPredicate()).toList();
        if (signatureFiles.isEmpty()) {
            throw new CodeRefusedException(label + " is not signed; sign it with jarsigner and a key of " + TrustedSigners.FLAG);
        } else if (signatureFiles.size() > MAX_SIGNATURE_FILES) {
            throw new CodeRefusedException(label + " has more than " + MAX_SIGNATURE_FILES / 2 + " signatures" + SIGN_AGAIN);
        }
        // This constructor selects no version of a multi-release jar, so the entries of all versions are verified under their own names.
        try (JarFile jar = new JarFile(file.toFile(), true)) {
            Map<ByteString, String> signers = signersOf(jar, JarFile.MANIFEST_NAME);
            if (signers.isEmpty()) {
                throw new CodeRefusedException(label + " has a signature that is damaged or uses a disabled algorithm, such as SHA-1" + SIGN_AGAIN);
            }
            for (String name : content.digests().keySet()) {
                if (!name.equals(JarFile.MANIFEST_NAME) && !isPartOfSignature(name, signatureFiles)) {
                    // The JDK would also accept a copy of a signed entry under a name that begins with "/" or "./".
                    signers.keySet().retainAll(content.manifest().getEntries().containsKey(name) ? signersOf(jar, name).keySet() : Set.of());
                }
                if (signers.isEmpty()) {
                    throw new CodeRefusedException(label + " has the entry " + name + ", which its signature does not cover" + SIGN_AGAIN);
                }
            }
            requireSignedEntries(content, label);
            requireNoEmptyDirectory(content, label);
            requireWholeManifest(jar, signatureFiles, label);
            return new JarSignature(signers);
        } catch (SecurityException changed) {
            throw new CodeRefusedException(label + " was changed after it was signed (" + changed.getMessage() + ")" + SIGN_AGAIN, changed);
        }
    }

    private static Map<ByteString, String> signersOf(JarFile jar, String name) throws IOException {
        JarEntry entry = jar.getJarEntry(name);
        // The signers are known only after the last byte.
        try (InputStream in = jar.getInputStream(entry)) {
            in.transferTo(OutputStream.nullOutputStream());
        }
        Map<ByteString, String> signers = new LinkedHashMap<>();
        CodeSigner[] found = entry.getCodeSigners();
        for (CodeSigner signer : found == null ? new CodeSigner[0] : found) {
            // Only the first certificate has made the signature. The JDK does not verify the rest of the chain, to which any certificate can be added.
            var own = (X509Certificate) signer.getSignerCertPath().getCertificates().getFirst();
            signers.put(TrustedSigners.encoded(own.getPublicKey()), TrustedSigners.nameOf(own));
        }
        return signers;
    }

    /** A signature is a pair of files, such as {@code OPS.SF} and {@code OPS.EC}. */
    private static boolean isPartOfSignature(String name, List<String> signatureFiles) {
        if (!signatureFiles.contains(name)) {
            return false;
        }
        String base = name.substring(0, name.lastIndexOf('.'));
        List<String> pair = BLOCK_SUFFIXES.stream().map(base::concat).filter(signatureFiles::contains).limit(1)
                .flatMap(block -> Stream.of(block, base + ".SF")).toList();
        return pair.contains(name) && signatureFiles.containsAll(pair);
    }

    private static void requireSignedEntries(JarContent content, String label) throws CodeRefusedException {
        for (Map.Entry<String, Attributes> section : content.manifest().getEntries().entrySet()) {
            boolean signed = section.getValue().keySet().stream().anyMatch(header -> header.toString().toLowerCase(Locale.ROOT).endsWith("-digest"));
            if (signed && !section.getKey().endsWith("/") && !content.digests().containsKey(section.getKey())) {
                throw new CodeRefusedException(label + " lacks the signed entry " + section.getKey() + SIGN_AGAIN);
            }
        }
    }

    /** No signature covers a directory. A search for {@code name} also finds {@code name/}, which would hide that class or resource of an embedded jar. */
    private static void requireNoEmptyDirectory(JarContent content, String label) throws CodeRefusedException {
        for (String directory : content.directories()) {
            if (content.digests().tailMap(directory).keySet().stream().limit(1).noneMatch(name -> name.startsWith(directory))) {
                throw new CodeRefusedException(label + " has the empty directory " + directory + ", which no signature covers; leave it out of the jar");
            }
        }
    }

    /** The JDK does not tell which file belongs to which signer, so every signature has to have the digest of the present manifest. */
    private static void requireWholeManifest(JarFile jar, List<String> signatureFiles, String label) throws CodeRefusedException, IOException {
        byte[] manifest;
        try (InputStream in = jar.getInputStream(jar.getEntry(JarFile.MANIFEST_NAME))) {
            manifest = in.readAllBytes();
        }
        for (String name : signatureFiles.stream().filter(each -> each.endsWith(".SF")).toList()) {
            try (InputStream in = jar.getInputStream(jar.getEntry(name))) {
                Attributes signed = new Manifest(in).getMainAttributes();
                if (DIGESTS.stream().noneMatch(algorithm -> digestOf(manifest, algorithm).equals(signed.getValue(algorithm + "-Digest-Manifest")))) {
                    throw new CodeRefusedException(label + " has a manifest that the signature " + name + " does not cover as a whole" + SIGN_AGAIN
                            + " without -sectionsonly");
                }
            }
        }
    }

    private static String digestOf(byte[] bytes, String algorithm) {
        try {
            return Base64.getEncoder().encodeToString(MessageDigest.getInstance(algorithm).digest(bytes));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("the JDK lacks " + algorithm, impossible);
        }
    }

    /** Returns the name of a signer that the member trusts. */
    String requireTrusted(TrustedSigners trusted, String label) throws CodeRefusedException {
        return trusted.firstOf(signers.keySet()).orElseThrow(() -> new CodeRefusedException(label + " is signed by "
                + String.join(" and ", signers.values()) + ", which " + trusted.file() + " does not list; sign it with a listed key, or add this one"));
    }
}
