package io.tenon.rollout.code;

import static io.tenon.rollout.code.SampleBundles.CODE;
import static io.tenon.rollout.code.SampleBundles.assertRefused;
import static io.tenon.rollout.code.SampleBundles.bytes;
import static io.tenon.rollout.code.SampleBundles.change;
import static io.tenon.rollout.code.SampleBundles.editManifest;
import static io.tenon.rollout.code.SampleBundles.put;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.servers.JarSigning;
import io.tenon.servers.LocalAuthority;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.zip.ZipFile;
import jdk.security.jarsigner.JarSigner;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which jars and which signers files a store accepts. */
class JarSignatureTest {
    /** Offsets in an entry of a zip file's central directory. */
    private static final int UNPACKED_SIZE_OFFSET = 24;
    private static final int NAME_OFFSET = 46;

    @TempDir
    Path folder;
    private JarSigning ops;
    private Path signers;
    private Path jar;
    private SignedJars store;

    @BeforeEach
    void createKeyAndUnsignedJar() throws IOException {
        ops = JarSigning.newKey("ops");
        signers = ops.writeSignersFile(folder.resolve("signers.pem"));
        jar = SampleBundles.bundle(folder.resolve("fix.jar"), "watch", "1.0.1");
        store = new SignedJars(folder.resolve("jars"), Optional.of(signers), Optional.empty());
    }

    private void assertJarRefused(String cause) throws IOException {
        assertRefused(cause, () -> store.add(jar));
        assertEquals(List.of(), InstalledBundles.children(folder.resolve("jars")));
    }

    private void sign(JarSigner.Builder signer) throws IOException {
        ByteArrayOutputStream signed = new ByteArrayOutputStream();
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            signer.build().sign(zip, signed);
        }
        Files.write(jar, signed.toByteArray());
    }

    @Test
    void signedJarIsAcceptedWithItsSigner() throws Exception {
        assertTrue(store.add(ops.sign(jar)).signer().matches("CN=ops \\(key [0-9a-f]{16}\\)"));
    }

    @Test
    void unsignedJarIsRefused() throws IOException {
        assertJarRefused("is not signed");
    }

    @Test
    void otherKeyWithTheSameNameIsRefused() throws IOException {
        JarSigning.newKey("ops").sign(jar);
        assertJarRefused("signers.pem does not list");
    }

    @Test
    void keyIssuedByAListedAuthorityIsRefused() throws Exception {
        LocalAuthority authority = LocalAuthority.in(folder);
        LocalAuthority.Issued issued = authority.issue("intern");
        PrivateKey key = KeyFactory.getInstance("EC").generatePrivate(
                new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(Files.readString(issued.key()).replaceAll("-----.*-----", ""))));
        byte[] chain = bytes(Files.readString(issued.certificate()) + Files.readString(authority.certificate()));
        sign(new JarSigner.Builder(new KeyStore.PrivateKeyEntry(key,
                CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(chain)).toArray(Certificate[]::new))));
        Files.writeString(signers, Files.readString(authority.certificate()));
        assertJarRefused("is signed by CN=intern");
    }

    @Test
    void expiredCertificateStillCounts() throws Exception {
        JarSigning old = JarSigning.expiredKey("old");
        old.writeSignersFile(signers);
        assertEquals("watch", store.add(old.sign(jar)).name().text());
    }

    @Test
    void changedEntryIsRefused() throws IOException {
        put(ops.sign(jar), CODE, "other code");
        assertJarRefused("was changed after it was signed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"io/Extra.class", "META-INF/tenon/flags.conf", "META-INF/services/x", "META-INF/SIG-X", "META-INF/X.SF", "META-INF/X.RSA",
            "META-INF/sub/OPS.SF", "META-INF/INDEX.LIST", "META-INF/versions/25/" + CODE, "/" + CODE, "./" + CODE})
    void addedEntryIsRefused(String name) throws IOException {
        editManifest(jar, "Bundle-Name", "Multi-Release: true\r\nBundle-Name");
        put(ops.sign(jar), name, "code of watch");
        assertJarRefused("has the entry " + name + ", which its signature does not cover");
    }

    @Test
    void secondManifestInOtherCaseIsRefused() throws IOException {
        put(ops.sign(jar), "meta-inf/manifest.mf", "Bundle-Version: 9.0.0\r\n\r\n");
        assertJarRefused("sign it with jarsigner");
    }

    @Test
    void signedMultiReleaseJarIsAccepted() throws Exception {
        put(editManifest(jar, "Bundle-Name", "Multi-Release: true\r\nBundle-Name"), "META-INF/versions/25/" + CODE, "newer code");
        assertEquals("1.0.1", store.add(ops.sign(jar)).value().version());
    }

    @Test
    void removedEntryIsRefused() throws IOException {
        change(ops.sign(jar), entries -> entries.remove(CODE));
        assertJarRefused("lacks the signed entry " + CODE);
    }

    @Test
    void entryRemovedWithItsSectionIsRefused() throws IOException {
        editManifest(change(ops.sign(jar), entries -> entries.remove(CODE)), "(?s)Name: " + CODE + ".*?\r\n\r\n", "");
        assertJarRefused("was changed after it was signed");
    }

    @Test
    void raisedVersionOfASignedJarIsRefused() throws IOException {
        editManifest(ops.sign(jar), "Bundle-Version: 1.0.1", "Bundle-Version: 9.0.0");
        assertJarRefused("was changed after it was signed");
    }

    @Test
    void addedSectionOfTheManifestIsRefused() throws IOException {
        editManifest(ops.sign(jar), "\\z", "Name: io/tenon/\r\nSealed: true\r\n\r\n");
        assertJarRefused("does not cover as a whole");
    }

    @Test
    void duplicateEntryIsRefused() throws IOException {
        put(ops.sign(jar), "io/tenon/Copy.class", "other code");
        Files.writeString(jar, Files.readString(jar, ISO_8859_1).replace("Copy.class", "Code.class"), ISO_8859_1);
        assertJarRefused("two entries named " + CODE);
    }

    @Test
    void directoryWithContentIsRefused() throws IOException {
        put(ops.sign(jar), "io/Extra.class/", "other code");
        assertJarRefused("has content");
    }

    @ParameterizedTest
    @ValueSource(strings = {"rules.txt/", "META-INF/versions/25/", "zzz/"})
    void addedEmptyDirectoryIsRefused(String name) throws IOException {
        put(ops.sign(jar), name, "");
        assertJarRefused("the empty directory " + name);
    }

    @Test
    void secondSignerOfTheSameContentDoesNoHarm() throws Exception {
        assertTrue(store.add(JarSigning.newKey("vendor").sign(ops.sign(jar))).signer().startsWith("CN=ops"));
    }

    @Test
    void secondSignerCannotAddAnEntry() throws IOException {
        JarSigning.newKey("vendor").sign(put(ops.sign(jar), "io/Extra.class", "more code"));
        assertJarRefused("does not cover as a whole");
    }

    @Test
    void signatureWithSha1IsRefused() throws Exception {
        sign(new JarSigner.Builder(ops.key()).digestAlgorithm("SHA-1").signatureAlgorithm("SHA1withECDSA"));
        assertJarRefused("disabled algorithm");
    }

    @Test
    void fileThatIsNoJarIsRefused() throws IOException {
        Files.writeString(jar, "<html>not found</html>");
        assertJarRefused("is not a usable jar");
    }

    @Test
    void jarThatIsNoBundleIsRefused() throws IOException {
        ops.sign(editManifest(jar, "Bundle-SymbolicName", "Other"));
        assertJarRefused("is not a bundle");
    }

    @Test
    void malformedVersionIsRefused() throws IOException {
        ops.sign(editManifest(jar, "1\\.0\\.1", "1.0.1-SNAPSHOT"));
        assertJarRefused("invalid Bundle-Version");
    }

    private void claimSizeOfCode(int sizeBytes) throws IOException {
        byte[] zip = Files.readAllBytes(jar);
        int entry = new String(zip, ISO_8859_1).lastIndexOf(CODE) - NAME_OFFSET;
        Files.write(jar, ByteBuffer.wrap(zip).order(ByteOrder.LITTLE_ENDIAN).putInt(entry + UNPACKED_SIZE_OFFSET, sizeBytes).array());
    }

    @Test
    void jarThatUnpacksBeyondTheLimitIsRefused() throws IOException {
        claimSizeOfCode((int) JarContent.MAX_UNPACKED_BYTES);
        assertJarRefused("unpacks to more than 256 MiB");
    }

    @Test
    void entryThatHidesItsSizeIsRefused() throws IOException {
        claimSizeOfCode(1);
        assertJarRefused("larger than its header says");
    }

    @Test
    void hugeManifestIsRefused() throws IOException {
        editManifest(jar, "\\z", "\n".repeat(JarContent.MAX_METADATA_BYTES));
        assertJarRefused("MANIFEST.MF is larger than 4 MiB");
    }

    @Test
    void signatureFileWithTooManyHeadersIsRefused() throws IOException {
        put(jar, "META-INF/X.SF", "a: b\n".repeat(JarContent.MAX_HEADERS + 1));
        assertJarRefused("X.SF has more than 60000 headers");
    }

    @Test
    void jarWithHugeNamesIsRefusedBeforeItIsOpened() throws IOException {
        change(jar, entries -> IntStream.range(0, 80).forEach(number -> entries.put(number + "n".repeat(60_000), new byte[0])));
        assertJarRefused("directory of entries is larger than 4 MiB");
    }

    @Test
    void jarWithTooManyEntriesIsRefused() throws IOException {
        change(jar, entries -> IntStream.range(0, JarContent.MAX_ENTRIES).forEach(number -> entries.put(number + "/", new byte[0])));
        assertJarRefused("more than 20000 entries");
    }

    @Test
    void messageHasNoControlCharactersOfTheJar() {
        assertEquals("a?[2Jb?", new CodeRefusedException("a\u001b[2Jb\n").getMessage());
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16", "x-UTF-16LE-BOM"})
    void signersFileMayComeFromAnyEditor(String charset) throws Exception {
        String text = "subject=CN = other\n" + JarSigning.newKey("other").certificate() + "\n# ours\n" + ops.certificate().indent(2).stripTrailing();
        Files.writeString(signers, text.replace("\n", " \r\n"), Charset.forName(charset));
        assertTrue(store.add(ops.sign(jar)).signer().startsWith("CN=ops"));
    }

    @Test
    void signersFileMayHaveAPublicKey() throws Exception {
        Files.writeString(signers, "-----BEGIN PUBLIC KEY-----\n" + Base64.getEncoder().encodeToString(ops.key().getCertificate().getPublicKey().getEncoded())
                + "\n-----END PUBLIC KEY-----\n");
        assertTrue(store.add(ops.sign(jar)).signer().startsWith("key "));
    }

    @ParameterizedTest
    @ValueSource(strings = {"# ", ";", "//", "  // "})
    void keyThatIsCommentedOutIsWithdrawn(String mark) throws IOException {
        Files.writeString(signers, ops.certificate().replaceAll("(?m)^", mark) + JarSigning.newKey("next").certificate());
        ops.sign(jar);
        assertJarRefused("does not list");
    }

    @Test
    void base64ThatBeginsWithSlashesIsNoComment() throws Exception {
        String ed25519 = "MCowBQYDK2VwAyEA\n//8BAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4=";
        Files.writeString(signers, "-----BEGIN PUBLIC KEY-----\n" + ed25519 + "\n-----END PUBLIC KEY-----\n");
        assertEquals(Set.of(ByteString.copyFrom(Base64.getMimeDecoder().decode(ed25519))), TrustedSigners.read(signers).names().keySet());
    }

    @Test
    void unusableSignersFileIsNamed() throws Exception {
        ops.sign(jar);
        Files.writeString(signers, ops.certificate().substring(0, 100) + "\n" + ops.certificate());
        assertJarRefused("signers.pem has a malformed certificate");
        Files.writeString(signers, ops.certificate().substring(1) + ops.certificate());
        assertJarRefused("lacks an intact BEGIN or END line");
        Files.writeString(signers, ops.certificate().replace("CERTIFICATE", "TRUSTED CERTIFICATE") + ops.certificate());
        assertJarRefused("has another label");
        Files.write(signers, ops.key().getCertificate().getEncoded());
        assertJarRefused("keytool -exportcert -rfc");
        Files.writeString(signers, "");
        assertJarRefused("signers.pem has no certificate");
        Files.delete(signers);
        assertJarRefused("signers.pem: no such file");
        assertFalse(Files.exists(folder.resolve("jars")));
    }
}
