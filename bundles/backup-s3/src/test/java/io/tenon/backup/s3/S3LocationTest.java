package io.tenon.backup.s3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.tenon.api.backup.BackupUrl;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class S3LocationTest {

    private static S3Location of(String url, Map<String, String> environment) throws IOException {
        return S3Location.of(BackupUrl.parse(url), environment);
    }

    @ParameterizedTest
    @ValueSource(strings = {"s3://backups/prod/eu", "S3://backups/prod/eu/", " s3://backups//prod/eu "})
    void usualSpellingsNameOneFolder(String url) throws IOException {
        assertEquals(new S3Location("backups", "prod/eu/", Optional.empty(), Optional.empty(), false, Optional.empty()), of(url, Map.of()));
    }

    @Test
    void serverOfTheUrlComesBeforeThatOfAVariable() throws IOException {
        Map<String, String> environment = Map.of("AWS_ENDPOINT_URL", "http://other:1");
        assertEquals(new S3Location("b", "", Optional.of(URI.create("https://minio:9000")), Optional.of("eu"), true, Optional.empty()),
                of("s3://b?endpoint=minio:9000&region=eu", environment));
        assertEquals(new S3Location("b", "", Optional.of(URI.create("http://other:1")), Optional.empty(), false, Optional.empty()),
                of("s3://b?path-style=false", environment));
    }

    @ParameterizedTest
    @ValueSource(strings = {"s3://host:9000/bucket", "s3:///prod", "s3://b?endpiont=http://h", "s3://b?endpoint=ftp://h", "s3://b?path-style=maybe",
            "s3://b--usw2-az1--x-s3", "s3://b?endpoint=http://h&ca-file=/ca.pem"})
    void unusableUrlIsRefused(String url) {
        assertThrows(IOException.class, () -> of(url, Map.of()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/etc/my ca+1.pem", "%2Fetc%2Fmy%20ca%2B1.pem"})
    void caFileMayHaveSpacesAndPlusSigns(String name) throws IOException {
        assertEquals(Optional.of("/etc/my ca+1.pem"), of("s3://b?ca-file=" + name, Map.of()).caFile().map(CaFile::name));
    }

    @Test
    void passwordInAVariableIsNotRepeated() {
        assertFalse(assertThrows(IOException.class, () -> of("s3://b", Map.of("AWS_ENDPOINT_URL", "http://me:hunter2@h"))).getMessage().contains("hunter2"));
    }
}
