package io.tenon.testkit.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tenon.servers.Await;
import io.tenon.servers.FreePorts;
import io.tenon.servers.LocalAuthority;
import io.tenon.servers.ServerProcess;
import io.tenon.testkit.process.TestPrograms;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.cert.CertificateFactory;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * MinIO on loopback, with TLS from a private authority, and the user of {@link S3Server}. Its bucket {@code backups} is versioned, and Object Lock protects
 * each version for a day.
 */
public final class MinioServer implements AutoCloseable {
    private static final String RETENTION = "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention>"
            + "<Mode>COMPLIANCE</Mode><Days>1</Days></DefaultRetention></Rule></ObjectLockConfiguration>";
    /** Without these, MinIO asks its maker for updates, and opens a second port. */
    private static final Map<String, String> ENVIRONMENT = Map.of("MINIO_UPDATE", "off", "MINIO_CALLHOME_ENABLE", "off", "MINIO_BROWSER", "off",
            "MINIO_ROOT_USER", S3Server.ACCESS_KEY, "MINIO_ROOT_PASSWORD", S3Server.SECRET_KEY);

    private final String address = "127.0.0.1:" + FreePorts.next();
    private final Path authority;
    private final HttpClient client;
    private final ServerProcess process;

    /** Starts it, and gives this JVM its credentials. Skips the test without the program. */
    public MinioServer(Path folder) throws IOException, GeneralSecurityException, InterruptedException {
        Optional<Path> minio = TestPrograms.find("minio");
        assumeTrue(minio.isPresent(), "MinIO is missing: run distribution/tests/programs/fetch-s3");
        LocalAuthority issuer = LocalAuthority.in(Files.createDirectories(folder.resolve("authority")));
        LocalAuthority.Issued issued = issuer.issue("minio", "ip:127.0.0.1");
        Path certificates = Files.createDirectories(folder.resolve("certificates"));
        Files.copy(issued.certificate(), certificates.resolve("public.crt"));
        Files.copy(issued.key(), certificates.resolve("private.key"));
        authority = issuer.certificate();
        client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(trusting(authority)).build();
        process = new ServerProcess(List.of(minio.get().toString(), "server", "--quiet", "--address=" + address, "--certs-dir=" + certificates,
                folder.resolve("data").toString()), ENVIRONMENT, folder.resolve("minio.log"));
        process.launch();
        S3Server.setCredentials();
        Await.until("the bucket", this::createBucket);
        HttpResponse<String> locked = send("PUT", "/backups?object-lock=", RETENTION);
        if (locked.statusCode() != 200) {
            throw new IOException("MinIO refuses the retention: " + locked.body());
        }
    }

    private static SSLContext trusting(Path authority) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        try (InputStream pem = Files.newInputStream(authority)) {
            store.setCertificateEntry("authority", CertificateFactory.getInstance("X.509").generateCertificate(pem));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    private boolean createBucket() throws IOException, GeneralSecurityException, InterruptedException {
        try {
            return send("PUT", "/backups?", "").statusCode() == 200;
        } catch (ConnectException closed) {
            return false;
        }
    }

    /**
     * Sends a request with Signature Version 4, as an administrator would, and without the code under test. A bucket that it creates has Object Lock.
     *
     * @param target the path, {@code ?}, and the parameters as they are signed: encoded, sorted, and each with {@code =}
     */
    public HttpResponse<String> send(String method, String target, String body) throws IOException, GeneralSecurityException, InterruptedException {
        String time = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString().replaceAll("[-:]", "");
        String scope = time.substring(0, 8) + "/us-east-1/s3/aws4_request";
        String names = "host;x-amz-bucket-object-lock-enabled;x-amz-content-sha256;x-amz-date";
        String canonical = String.join("\n", method, target.replace('?', '\n'), "host:" + address, "x-amz-bucket-object-lock-enabled:true",
                "x-amz-content-sha256:" + sha256(body), "x-amz-date:" + time, "", names, sha256(body));
        byte[] key = ("AWS4" + S3Server.SECRET_KEY).getBytes(UTF_8);
        for (String part : scope.split("/", -1)) {
            key = hmac(key, part);
        }
        String signature = HexFormat.of().formatHex(hmac(key, String.join("\n", "AWS4-HMAC-SHA256", time, scope, sha256(canonical))));
        return client.send(HttpRequest.newBuilder(URI.create(endpoint() + target)).method(method, HttpRequest.BodyPublishers.ofString(body))
                .header("x-amz-bucket-object-lock-enabled", "true").header("x-amz-content-sha256", sha256(body)).header("x-amz-date", time)
                .header("Content-MD5", Base64.getEncoder().encodeToString(MessageDigest.getInstance("MD5").digest(body.getBytes(UTF_8))))
                .header("Authorization", "AWS4-HMAC-SHA256 Credential=" + S3Server.ACCESS_KEY + "/" + scope + ", SignedHeaders=" + names + ", Signature="
                        + signature).build(), HttpResponse.BodyHandlers.ofString());
    }

    private static String sha256(String text) throws GeneralSecurityException {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
    }

    private static byte[] hmac(byte[] key, String text) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key, "HmacSHA256"));
        return mac.doFinal(text.getBytes(UTF_8));
    }

    /** Of S3 and of STS. */
    public String endpoint() {
        return "https://" + address;
    }

    /** The PEM file of the authority that has signed its certificate. */
    public Path authority() {
        return authority;
    }

    /** The URL of a folder in the bucket, without {@code ca-file}. */
    public String url(String prefix) {
        return "s3://backups/" + prefix + "?region=us-east-1&endpoint=" + endpoint();
    }

    @Override
    public void close() {
        process.kill();
        client.shutdownNow();
    }
}
