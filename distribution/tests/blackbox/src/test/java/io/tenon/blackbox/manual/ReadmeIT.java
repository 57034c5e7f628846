package io.tenon.blackbox.manual;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.V2Client;
import io.tenon.harness.OperatorShell;
import io.tenon.harness.ServerKind;
import io.tenon.servers.Await;
import io.tenon.servers.ServerAddresses;
import io.tenon.servers.ServerProcess;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of the README in a folder that links to the distribution. Variables of etcd replace the default ports. The commands that build and test
 * cannot run inside a test, so the test only checks that they name what exists.
 *
 * <p>{@code mvn verify} needs no {@code etcdctl}, so this class makes its calls by gRPC. {@link ReadmeWithEtcdctlIT} uses the real program.
 */
@Tag("smoke")
class ReadmeIT {
    private static final Path SOURCES = Path.of("../../..");

    @Test
    void commandsPrintWhatTheReadmeShows(@TempDir Path folder) throws IOException {
        var addresses = ServerAddresses.loopback();
        var terminal = new Terminal(folder, UnaryOperator.identity(), Map.of(), System.getenv("PATH"));
        ManualPage rest = runExamples(folder, addresses,
                command -> command.startsWith("etcdctl ") ? assertDoesNotThrow(() -> call(addresses, command)) + "\n" : terminal.run(folder, command));
        assertEquals("mvn -B verify\n", rest.take("Tenon").text());
        String oneTest = new ManualPage("CONTRIBUTING.md").remaining().getFirst().text().lines().filter(line -> line.startsWith("distribution/tests/run "))
                .findFirst().orElseThrow().replaceFirst(" +#.*", "");
        String found = terminal.run(SOURCES, oneTest + " --list");
        assertTrue(found.contains("/MemTableTest.java"), found);
        assertEquals(List.of(), rest.remaining(), "blocks that no test runs");
    }

    /** Makes the call of a command of {@code etcdctl}, and returns the line that the program prints for the answer. */
    private static String call(ServerAddresses addresses, String command) throws Exception {
        String[] words = command.split(" ");
        try (var client = new EtcdClient(addresses.endpoint())) {
            if (command.matches("etcdctl put \\S+ \\S+")) {
                client.putOk(words[2], EtcdClient.bytes(words[3]));
                return "OK";
            }
            if (command.matches("etcdctl get \\S+ --print-value-only")) {
                return client.get(words[2]).getKvs(0).getValue().toStringUtf8();
            }
            assertTrue(command.matches("etcdctl del \\S+"), () -> "this test cannot make the call of: " + command);
            var request = DeleteRangeRequest.newBuilder().setKey(EtcdClient.bytes(words[2])).build();
            return Long.toString(DeleteRangeResponse.parseFrom(client.ok("KV/DeleteRange", request)).getDeleted());
        }
    }

    /**
     * Starts the README's node, and runs the examples against it.
     *
     * @param runner runs a command in the folder, and returns its output
     * @return the page with the blocks that have not run
     */
    static ManualPage runExamples(Path folder, ServerAddresses addresses, UnaryOperator<String> runner) throws IOException {
        var readme = new ManualPage("README.md");
        List<String> start = readme.take("Tenon").text().lines().toList();
        Path link = linkInstallation(folder, start.subList(0, start.size() - 1));
        Map<String, String> ports = Map.of("ETCD_LISTEN_CLIENT_URLS", addresses.clientUrl(), "ETCD_ADVERTISE_CLIENT_URLS", addresses.clientUrl(),
                "ETCD_LISTEN_PEER_URLS", addresses.peerUrl(), "ETCD_INITIAL_ADVERTISE_PEER_URLS", addresses.peerUrl());
        try (var node = new ServerProcess(List.of("bash", "-c", "cd \"$0\" && exec " + start.getLast(), folder.toString()), ports, folder.resolve("log"))) {
            node.start();
            // The bundle history starts after clients are served, and a deletion before that may get no time. A person does not type that fast.
            var shell = new OperatorShell(folder.resolve("default.etcd"));
            Await.until("the record of deletions", () -> shell.run("deleted").exitCode() == 0);
            assertEquals(404, statusOfV2(addresses));
            Terminal.compare(readme.take("Tenon"), UnaryOperator.identity(), runner);
            assertEquals(200, statusOfV2(addresses));
            assertTrue(Files.readAllLines(folder.resolve("default.etcd/member/tenon/MANIFEST")).contains("engine=rocksdb"));
            Terminal.compare(readme.take("What it adds to etcd"), UnaryOperator.identity(), runner);
        }
        // JUnit warns of links that lead out of its folder.
        Files.delete(link);
        return readme;
    }

    private static int statusOfV2(ServerAddresses addresses) {
        try (var client = new V2Client(addresses.endpoint())) {
            return assertDoesNotThrow(() -> client.send(V2Client.Call.get("/v2/keys/"))).status();
        }
    }

    /** Once the release has its addresses, the README downloads an archive instead of building. {@code ReleaseIT} runs those commands. */
    private static Path linkInstallation(Path folder, List<String> commands) throws IOException {
        if (Files.readString(SOURCES.resolve("distribution/release/settings.json")).contains("\"url\"")) {
            assertEquals(List.of("curl", "tar"), commands.stream().map(command -> command.split(" ", 2)[0]).toList());
            return Files.createSymbolicLink(folder.resolve("bin"), ServerKind.image().resolve("bin"));
        }
        assertEquals(List.of(), commands);
        return Files.createSymbolicLink(folder.resolve("tenon"), SOURCES.resolve("tenon").toAbsolutePath());
    }

    @Test
    void pagesWithoutTestHaveNoCommands() throws IOException {
        assertEquals(List.of(), new ManualPage("docs/differences.md").remaining());
        // SamplesIT runs this block.
        assertEquals(List.of("Audit log"), new ManualPage("docs/security.md").remaining().stream().map(ManualPage.Block::section).toList());
    }
}
