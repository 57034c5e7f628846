package io.tenon.tls;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TlsFileCheckTest {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"peer-cert-file", "peer-client-cert-file", "peer-trusted-ca-file"})
    void certificateOutsideOfItsDatesIsRefused(String flag) throws Exception {
        Path file = Files.writeString(folder.resolve("one.pem"), Pem.format("CERTIFICATE", TestCertificate.authority("one").certificate().getEncoded()));
        TlsSettings settings = new TlsFlags(Map.of(flag, file.toString(), "peer-key-file", "key", "peer-client-key-file", "key"), folder).ofPeers(List.of());
        TlsFileCheck.requireCurrent(settings, Instant.now());
        for (int days : new int[] {-2, 2}) {
            Instant then = Instant.now().plus(Duration.ofDays(days));
            assertTrue(assertThrows(TlsException.class, () -> TlsFileCheck.requireCurrent(settings, then)).getMessage().contains("one.pem has expired"));
        }
    }
}
