package io.tenon.servers;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/** A certificate authority with its files in a folder. The JDK's keytool makes and signs everything. */
public final class LocalAuthority {
    private static final String PASSWORD = "changeit";
    private static final String CA = "ca";
    private static final List<String> VALID = List.of("-validity", "30");
    private static final List<String> EXPIRED = List.of("-startdate", "-31d", "-validity", "30");

    private static final List<String> EC_KEY = List.of("-keyalg", "EC", "-groupname", "secp256r1");
    private static final List<String> RSA_KEY = List.of("-keyalg", "RSA", "-keysize", "2048", "-sigalg", "SHA256withRSA");

    private final Path folder;
    /** The options of keytool that choose the kind of all keys. */
    private final List<String> keys;

    private LocalAuthority(Path folder, List<String> keys) {
        this.folder = folder;
        this.keys = keys;
    }

    /** PEM files. */
    public record Issued(Path certificate, Path key) {
    }

    /** A new authority. */
    public static LocalAuthority in(Path folder) throws IOException {
        return in(folder, VALID);
    }

    /** A new authority whose own key and issued keys are RSA with 2,048 bits, as kubeadm's. */
    public static LocalAuthority withRsaIn(Path folder) throws IOException {
        return in(folder, RSA_KEY, VALID);
    }

    /** A new authority whose certificate expired yesterday. */
    public static LocalAuthority expiredIn(Path folder) throws IOException {
        return in(folder, EXPIRED);
    }

    /** A new authority that may only sign for hosts below {@code a.test}. */
    public static LocalAuthority ofDomainIn(Path folder) throws IOException {
        return in(folder, Stream.concat(VALID.stream(), Stream.of("-ext", "2.5.29.30:critical=30:0C:A0:0A:30:08:82:06:61:2E:74:65:73:74")).toList());
    }

    private static LocalAuthority in(Path folder, List<String> options) throws IOException {
        return in(folder, EC_KEY, options);
    }

    private static LocalAuthority in(Path folder, List<String> keys, List<String> options) throws IOException {
        var authority = new LocalAuthority(folder, keys);
        var command = new ArrayList<>(List.of("-genkeypair", "-alias", CA, "-dname", "CN=Test CA", "-ext", "bc:c"));
        command.addAll(keys);
        command.addAll(options);
        authority.keytool(command);
        authority.write(CA);
        return authority;
    }

    /** The CA certificate, for clients and servers to trust. */
    public Path certificate() {
        return folder.resolve(CA + ".pem");
    }

    /**
     * A certificate for servers and clients, with its key.
     *
     * @param alternatives names and addresses that it is for, such as {@code dns:localhost} and {@code ip:127.0.0.1}
     */
    public Issued issue(String commonName, String... alternatives) throws IOException {
        return issue(commonName, "CN=" + commonName, VALID, alternatives);
    }

    /** As {@link #issue}, for any subject. */
    public Issued issueTo(String subject, String... alternatives) throws IOException {
        return issue("subject" + subject.hashCode(), subject, VALID, alternatives);
    }

    /** As {@link #issue}, but it expired yesterday. */
    public Issued issueExpired(String commonName, String... alternatives) throws IOException {
        return issue(commonName, "CN=" + commonName, EXPIRED, alternatives);
    }

    /** As {@link #issue}, but it expires after this time, which is less than a day. */
    public Issued issueFor(Duration lifetime, String commonName, String... alternatives) throws IOException {
        // keytool counts a validity in whole days, so the certificate begins in the past.
        List<String> validity = List.of("-startdate", "-" + Duration.ofDays(1).minus(lifetime).toSeconds() + "S", "-validity", "1");
        return issue(commonName, "CN=" + commonName, validity, alternatives);
    }

    /** As {@link #issue}, with more options of keytool. */
    public Issued issueWith(String commonName, String... options) throws IOException {
        return issue(commonName, "CN=" + commonName, Stream.concat(VALID.stream(), Stream.of(options)).toList());
    }

    private Issued issue(String alias, String subject, List<String> validity, String... alternatives) throws IOException {
        var command = new ArrayList<>(List.of("-genkeypair", "-alias", alias, "-dname", subject, "-signer", CA, "-ext", "eku=serverAuth,clientAuth"));
        command.addAll(keys);
        command.addAll(validity);
        if (alternatives.length > 0) {
            command.addAll(List.of("-ext", "2.5.29.17=" + encoded(alternatives)));
        }
        keytool(command);
        write(alias);
        return new Issued(folder.resolve(alias + ".pem"), folder.resolve(alias + "-key.pem"));
    }

    /** In DER, since keytool refuses names with an underscore. */
    private static String encoded(String... alternatives) {
        var names = new ByteArrayOutputStream();
        for (String alternative : alternatives) {
            String name = alternative.substring(alternative.indexOf(':') + 1);
            boolean address = alternative.startsWith("ip:");
            byte[] content = address ? InetAddress.ofLiteral(name).getAddress() : name.getBytes(StandardCharsets.US_ASCII);
            names.write(address ? 0x87 : 0x82);
            names.write(content.length);
            names.writeBytes(content);
        }
        if (names.size() > 127) {
            throw new IllegalArgumentException("too many names for one byte of length");
        }
        return HexFormat.ofDelimiter(":").formatHex(new byte[] {0x30, (byte) names.size()}) + ":" + HexFormat.ofDelimiter(":").formatHex(names.toByteArray());
    }

    private void keytool(List<String> arguments) throws IOException {
        // It ends before thorough optimizing pays, which would take half of its processor time.
        var command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-J-XX:TieredStopAtLevel=1",
                "-J-XX:+UseSerialGC"));
        // The keys are also written in plain text beside the store, so stretching its password would only cost time.
        Stream.of("mac", "certPbe", "keyPbe").forEach(kind -> command.add("-J-Dkeystore.pkcs12." + kind + "IterationCount=1"));
        command.addAll(arguments);
        command.addAll(List.of("-keystore", store().toString(), "-storetype", "PKCS12", "-storepass", PASSWORD));
        Process process = ChildProcess.builder(command).redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        try {
            if (process.waitFor() != 0) {
                throw new IOException("keytool failed: " + said);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private Path store() {
        return folder.resolve("authority.p12");
    }

    private void write(String alias) throws IOException {
        try (InputStream in = Files.newInputStream(store())) {
            KeyStore read = KeyStore.getInstance("PKCS12");
            read.load(in, PASSWORD.toCharArray());
            Files.writeString(folder.resolve(alias + ".pem"), pem("CERTIFICATE", read.getCertificate(alias).getEncoded()));
            Files.writeString(folder.resolve(alias + "-key.pem"), pem("PRIVATE KEY", read.getKey(alias, PASSWORD.toCharArray()).getEncoded()));
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    private static String pem(String label, byte[] content) {
        return "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content) + "\n-----END " + label + "-----\n";
    }
}
