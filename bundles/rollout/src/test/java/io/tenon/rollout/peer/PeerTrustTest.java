package io.tenon.rollout.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.tenon.api.Reply;
import io.tenon.api.config.Flags;
import io.tenon.rollout.code.SignedJars;
import io.tenon.servers.LocalAuthority;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerRequest;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerTrustTest {
    @TempDir
    private Path folder;

    /** The status of a request for a jar that the member lacks. */
    private int statusOfJar(PeerTrust trust) {
        var transfer = new JarTransfer(new SignedJars(folder.resolve("jars"), Optional.empty(), Optional.empty()), new PeerAccess(null, null, null, trust));
        var answer = new CompletableFuture<PeerAnswer>();
        transfer.serve(new PeerRequest("GET", JarTransfer.PATH, "digest=" + "0".repeat(64) + "&offset=0", Map.of(), ByteString.EMPTY),
                Reply.of(answer::complete, refusal -> answer.completeExceptionally(new AssertionError(refusal.text()))));
        return answer.join().status();
    }

    @ParameterizedTest
    @CsvSource({"peers, '', false", "peers, member, true", "clients, '', true"})
    void authorityOfClientsNeedsAnAllowedName(String authorityOfClients, String allowedName, boolean isTrusted) throws IOException {
        Map<String, Path> authorities = Map.of("peers", LocalAuthority.in(Files.createDirectory(folder.resolve("peers"))).certificate(),
                "clients", LocalAuthority.in(Files.createDirectory(folder.resolve("clients"))).certificate());
        PeerTrust trust = PeerTrust.of(Flags.parse(Map.of("tenon-rollout", "verified", "peer-trusted-ca-file", authorities.get("peers").toString(),
                "trusted-ca-file", authorities.get(authorityOfClients).toString(), "peer-cert-allowed-cn", allowedName)));
        assertEquals(isTrusted, trust.refusal(URI.create("https://m2:2380")).isEmpty());
        assertEquals(isTrusted ? 404 : 403, statusOfJar(trust));
    }
}
