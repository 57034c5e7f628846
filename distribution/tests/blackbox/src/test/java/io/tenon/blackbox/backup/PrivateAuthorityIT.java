package io.tenon.blackbox.backup;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.TenonServer;
import io.tenon.harness.ServerKind;
import io.tenon.servers.CommandResult;
import io.tenon.testkit.backup.MinioServer;
import io.tenon.testkit.backup.S3Server;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A member and {@code tenon util} reach a locked bucket over TLS, by each way of naming the server's authority. */
class PrivateAuthorityIT {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    /** With no setting of the user who runs the test, and with the server as the only STS. */
    private Map<String, String> environment(MinioServer minio, Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(S3Server.ENVIRONMENT);
        all.putAll(Map.of("AWS_ENDPOINT_URL_STS", minio.endpoint(), "AWS_CA_BUNDLE", "", "AWS_PROFILE", "default",
                "AWS_CONFIG_FILE", folder.resolve("config").toString(), "AWS_SHARED_CREDENTIALS_FILE", folder.resolve("none").toString()));
        all.putAll(settings);
        return all;
    }

    private void assertLists(String part, MinioServer minio, String parameters, Map<String, String> settings) {
        String output = CommandResult.of(List.of(ServerKind.image().resolve("bin/tenon").toString(), "util", "backup", "list", minio.url("prod") + parameters),
                environment(minio, settings), "").output();
        assertTrue(output.contains(part), output);
    }

    @Test
    void memberWithARoleUploadsAndUtilReads() throws Exception {
        try (MinioServer minio = new MinioServer(folder.resolve("minio"))) {
            String authority = minio.authority().toString();
            Files.writeString(folder.resolve("config"), """
                    [profile user]
                    aws_access_key_id = %s
                    aws_secret_access_key = %s
                    [profile role]
                    source_profile = user
                    role_arn = arn:minio:iam:::role/backup
                    ca_bundle = %s
                    [profile distrusting]
                    source_profile = user
                    role_arn = arn:minio:iam:::role/backup
                    """.formatted(S3Server.ACCESS_KEY, S3Server.SECRET_KEY, authority));
            try (TenonServer server = TenonServer.startWith(environment(minio, Map.of("AWS_PROFILE", "role", "AWS_ACCESS_KEY_ID", "")), folder.resolve("node"),
                    "--tenon-backup-url=" + minio.url("prod")); EtcdClient client = new EtcdClient(server)) {
                BackupView.await(server, 1);
                BackupView.await(server, client.putOk("key", EtcdClient.bytes("value")));
            }
            assertLists("to revision 2", minio, "&ca-file=" + authority, Map.of("AWS_CA_BUNDLE", "/none"));
            assertLists("to revision 2", minio, "", Map.of("AWS_CA_BUNDLE", authority));
            // The Java runtime of the packages has no trust store, so the system's authorities must do.
            assertLists("to revision 2", minio, "", Map.of("SSL_CERT_FILE", authority));
            assertLists("the credentials of the role cannot be fetched", minio, "&ca-file=" + authority,
                    Map.of("AWS_PROFILE", "distrusting", "AWS_ACCESS_KEY_ID", ""));
        }
    }
}
