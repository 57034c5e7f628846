package io.tenon.testkit.backup;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tenon.servers.Await;
import io.tenon.servers.FreePorts;
import io.tenon.servers.ServerProcess;
import io.tenon.testkit.process.TestPrograms;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** SeaweedFS on loopback, with one bucket and one user. */
public final class S3Server implements AutoCloseable {
    public static final String ACCESS_KEY = "TENONTESTACCESSKEY";
    public static final String SECRET_KEY = "tenon-test-secret-key";
    /** For processes that use the server. They ask no metadata service. */
    public static final Map<String, String> ENVIRONMENT = Map.of("AWS_ACCESS_KEY_ID", ACCESS_KEY, "AWS_SECRET_ACCESS_KEY", SECRET_KEY,
            "AWS_REGION", "us-east-1", "AWS_EC2_METADATA_DISABLED", "true");

    private final int port = FreePorts.next();
    private final ServerProcess process;

    /** Starts it, and gives this JVM its credentials. Skips the test without the program. */
    public S3Server(Path folder) throws IOException {
        Optional<Path> weed = TestPrograms.find("weed");
        assumeTrue(weed.isPresent(), "SeaweedFS is missing: run distribution/tests/programs/fetch-s3");
        Path users = Files.writeString(Files.createDirectories(folder).resolve("users.json"), """
                {"identities": [{"name": "test", "credentials": [{"accessKey": "%s", "secretKey": "%s"}], "actions": ["Admin", "Read", "Write", "List"]}]}
                """.formatted(ACCESS_KEY, SECRET_KEY));
        int filerPort = FreePorts.next();
        List<String> words = new ArrayList<>(List.of(weed.get().toString(), "server", "-s3", "-ip=127.0.0.1", "-dir=" + folder, "-s3.config=" + users,
                "-s3.port=" + port, "-filer.port=" + filerPort, "-s3.port.iceberg=0", "-master.peers=none", "-master.telemetry=false", "-volume.max=100",
                "-volume.minFreeSpace=0", "-filer.localSocket=" + folder.resolve("f"), "-s3.localSocket=" + folder.resolve("s")));
        Stream.of("master.port", "master.port.grpc", "volume.port", "volume.port.grpc", "filer.port.grpc", "s3.port.grpc")
                .forEach(flag -> words.add("-" + flag + "=" + FreePorts.next()));
        process = new ServerProcess(words, Map.of(), folder.resolve("weed.log"));
        process.launch();
        setCredentials();
        // A bucket is a folder of the filer. The file has a volume allocated, so that the first upload does not wait for that.
        Await.until("the bucket", () -> status("POST", filerPort, "/buckets/backups/") < 500 && status("PUT", filerPort, "/buckets/backups/ready") == 201);
        Await.until("the S3 port", () -> status("GET", port, "/status") == 200);
    }

    /** Does for the SDK in this JVM what {@link #ENVIRONMENT} does for a process. */
    public static void setCredentials() {
        System.setProperty("aws.accessKeyId", ACCESS_KEY);
        System.setProperty("aws.secretAccessKey", SECRET_KEY);
        System.setProperty("aws.region", "us-east-1");
        System.setProperty("aws.disableEc2Metadata", "true");
    }

    /** Above all codes if the port is closed. */
    private static int status(String method, int port, String path) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
        try {
            connection.setRequestMethod(method);
            if (method.equals("PUT")) {
                connection.setDoOutput(true);
                connection.getOutputStream().write('.');
            }
            return connection.getResponseCode();
        } catch (ConnectException closed) {
            return Integer.MAX_VALUE;
        } finally {
            connection.disconnect();
        }
    }

    public int port() {
        return port;
    }

    /** The URL of a folder in the bucket. */
    public String url(String prefix) {
        return url(prefix, port);
    }

    /** The same through a proxy on loopback. */
    public static String url(String prefix, int port) {
        return "s3://backups/" + prefix + "?endpoint=http://127.0.0.1:" + port;
    }

    @Override
    public void close() {
        process.kill();
    }
}
