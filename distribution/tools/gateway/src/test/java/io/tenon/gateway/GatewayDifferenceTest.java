package io.tenon.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.tenon.servers.ChildProcess;
import io.tenon.servers.FreePorts;
import io.tenon.testkit.process.TestPrograms;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Gives random command lines to {@code etcd gateway} 3.5 and to Tenon's parser, and compares whether they start, on which port, and with which endpoints.
 * {@code -Dtenon.arguments.cases} is their number, and {@code -Dtenon.arguments.seed} the first; each case has a seed of its own.
 *
 * <p>Forms that only Tenon accepts are not generated: a boolean flag without a value directly before {@code start}, one dash before a name, and empty
 * elements in a list of endpoints.
 */
@Tag("full")
class GatewayDifferenceTest {
    private static final long FIRST_SEED = Long.getLong("tenon.arguments.seed", 1);
    private static final int CASES = Integer.getInteger("tenon.arguments.cases", 40);
    private static final String REFUSED = "refused";
    private static final Flag INSECURE = new Flag("--insecure-discovery", List.of("true", "0", "T", "False", "", "yes"));

    private final List<Integer> listenPorts = List.of(FreePorts.next(), FreePorts.next());
    /** The gateway connects to them only for a client, and there is none. */
    private final List<String> members = Stream.generate(() -> "127.0.0.1:" + FreePorts.next()).limit(2).toList();

    private record Flag(String name, List<String> values) {
    }

    @Test
    void commandLinesHaveTheOutcomeOfEtcd() throws IOException {
        Path etcd = TestPrograms.find("etcd").orElseGet(() -> Assumptions.abort(TestPrograms.missing()));
        List<String> differences = new ArrayList<>();
        for (long seed = FIRST_SEED; seed < FIRST_SEED + CASES; seed++) {
            List<String> line = commandLine(new SplittableRandom(seed));
            String expected = outcomeOfEtcd(etcd, line);
            String actual = outcomeOfTenon(line);
            if (!expected.equals(actual)) {
                differences.add("-Dtenon.arguments.seed=" + seed + " -Dtenon.arguments.cases=1: " + line + "\n  etcd:  " + expected + "\n  Tenon: " + actual);
            }
        }
        assertEquals("", String.join("\n", differences));
    }

    /** Each line names its own port and endpoints, so that no case uses the default ones. */
    private List<String> commandLine(SplittableRandom random) {
        var listen = new Flag("--listen-addr", listenPorts.stream().map(port -> "127.0.0.1:" + port).toList());
        var endpoints = new Flag("--endpoints", List.of(members.getFirst(), members.getLast(), String.join(",", members), "http://" + members.getFirst(),
                "\"" + members.getFirst() + "\"," + members.getLast(), ""));
        List<Flag> choices = List.of(listen, endpoints, INSECURE, new Flag("--retry-delay", List.of("30s", "1m30s", "0", "1.5h", "-1s", "5", "")),
                new Flag("--discovery-srv", List.of("")), new Flag("--discovery-srv-name", List.of("", "start", "--help", "--")),
                new Flag("--trusted-ca-file", List.of("", "-h")));
        List<Flag> flags = new ArrayList<>(List.of(listen, endpoints));
        for (int count = random.nextInt(5); count > 0; count--) {
            flags.add(random.nextInt(30) == 0 ? new Flag("--namespace", List.of("")) : pick(random, choices));
        }
        List<String> before = new ArrayList<>();
        List<String> behind = new ArrayList<>();
        for (Flag flag : flags) {
            boolean isBefore = random.nextBoolean();
            String value = pick(random, flag.values());
            // The word behind a boolean flag is a stray argument, which both ignore.
            boolean isOneWord = random.nextBoolean() || isBefore && flag.equals(INSECURE);
            (isBefore ? before : behind).addAll(isOneWord ? List.of(flag.name() + "=" + value) : List.of(flag.name(), value));
        }
        List<String> end = pick(random, List.of(List.of(), List.of(), List.of(), List.of("--help=false"), List.of("--", "--other"), List.of("--endpoints")));
        return Stream.of(before, List.of("start"), behind, end).flatMap(List::stream).toList();
    }

    private static <T> T pick(SplittableRandom random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static String outcomeOfTenon(List<String> line) {
        try {
            GatewayArguments arguments = GatewayArguments.parse(line);
            if (arguments.asksForHelp()) {
                return "help";
            }
            GatewayOptions options = GatewayOptions.of("gateway", arguments);
            return List.of(options.listen().port()) + " to " + options.endpoints().stream().map(TcpGateway::text).toList();
        } catch (IllegalArgumentException refused) {
            return REFUSED;
        }
    }

    private String outcomeOfEtcd(Path etcd, List<String> line) throws IOException {
        Process process = ChildProcess.builder(Stream.concat(Stream.of(etcd.toString(), "gateway"), line.stream()).toList()).redirectErrorStream(true).start();
        try (BufferedReader log = process.inputReader(StandardCharsets.UTF_8)) {
            for (String printed = log.readLine(); printed != null; printed = log.readLine()) {
                if (printed.contains("ready to proxy client requests")) {
                    List<JsonElement> endpoints = JsonParser.parseString(printed).getAsJsonObject().getAsJsonArray("endpoints").asList();
                    return boundPorts() + " to " + endpoints.stream().map(JsonElement::getAsString).toList();
                }
            }
            return process.onExit().join().exitValue() == 0 ? "help" : REFUSED;
        } finally {
            process.destroyForcibly().onExit().join();
        }
    }

    /** etcd does not log its port. */
    private List<Integer> boundPorts() throws IOException {
        List<Integer> bound = new ArrayList<>();
        for (int port : listenPorts) {
            try {
                new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
            } catch (BindException inUse) {
                bound.add(port);
            }
        }
        return bound;
    }
}
