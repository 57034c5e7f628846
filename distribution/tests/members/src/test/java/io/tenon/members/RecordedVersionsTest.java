package io.tenon.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tenon.harness.EtcdVersion;
import io.tenon.harness.RawCalls;
import io.tenon.harness.TokenSigner;
import io.tenon.servers.ServerAddresses;
import io.tenon.servers.ServerProcess;
import io.tenon.testkit.TestEffort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A member with {@code --tenon-compat} answers as that version of etcd did. Only the test that checks or renews the records needs the programs of etcd. */
class RecordedVersionsTest {
    private static final Path REQUESTS = Path.of("src/test/resources/versions/requests.txt");
    private static final Path RANGES = Path.of("src/test/resources/versions/ranges.txt");
    /** Versions take turns, so an ordinary build asks each combination once. A turn of this length gives each version every value of each option. */
    private static final int ROWS_IN_TURN = 7;

    @TempDir
    private Path folder;

    @ParameterizedTest
    @EnumSource(EtcdVersion.class)
    @Tag("long")
    void programsGiveRecordedAnswers(EtcdVersion version) throws IOException {
        assumeTrue(version.find("etcd").isPresent(), version::remedy);
        RequestScript script = new RequestScript(Files.readAllLines(REQUESTS));
        assertRecorded(REQUESTS, script.with(version, askEtcd(version, folder.resolve("requests"), script::run)));
        assertRecorded(RANGES, new RangeTable(Files.readAllLines(RANGES)).with(version, askEtcd(version, folder.resolve("ranges"), etcd -> {
            RangeTable.fill(etcd);
            return RangeTable.rows().stream().map(row -> RangeTable.ask(etcd, row)).toList();
        })));
    }

    private static void assertRecorded(Path file, List<String> lines) throws IOException {
        if (Boolean.getBoolean("tenon.vectors.rewrite")) {
            Files.write(file, lines);
        }
        assertIterableEquals(Files.readAllLines(file), lines, file + " is outdated; -Dtenon.vectors.rewrite=true writes it");
    }

    private static List<String> askEtcd(EtcdVersion version, Path folder, Function<RawCalls, List<String>> questions) throws IOException {
        ServerAddresses addresses = ServerAddresses.loopback();
        List<String> command = Stream.of(List.of(version.require("etcd").toString()), addresses.soleMemberFlags(folder.resolve("data")),
                TokenSigner.in(Files.createDirectory(folder)).flags()).flatMap(List::stream).toList();
        try (ServerProcess etcd = new ServerProcess(command, Map.of(), folder.resolve("log")); RawCalls calls = new RawCalls(addresses.endpoint())) {
            etcd.start();
            etcd.awaitPrinted("set initial cluster version");
            return questions.apply(calls);
        }
    }

    private ServedMember member(EtcdVersion version) throws Exception {
        return new ServedMember(folder.resolve("data"), Map.of("tenon-compat", version.toString(), "bcrypt-cost", "4", "snapshot-count", "1000",
                "unsafe-no-fsync", "true", "auth-token", TokenSigner.in(folder).tokenProvider()));
    }

    @ParameterizedTest
    @EnumSource(EtcdVersion.class)
    void requestsGetRecordedAnswers(EtcdVersion version) throws Exception {
        RequestScript script = new RequestScript(Files.readAllLines(REQUESTS));
        try (ServedMember member = member(version)) {
            assertEquals("", String.join("\n", script.differences(version, member.serve(script::run))), "as " + version);
        }
    }

    @ParameterizedTest
    @EnumSource(EtcdVersion.class)
    void rangesGetRecordedAnswers(EtcdVersion version) throws Exception {
        RangeTable table = new RangeTable(Files.readAllLines(RANGES));
        List<RangeTable.Row> all = RangeTable.rows();
        List<RangeTable.Row> rows = IntStream.range(0, all.size())
                .filter(i -> TestEffort.LONG || i / ROWS_IN_TURN % EtcdVersion.values().length == version.ordinal()).mapToObj(all::get).toList();
        try (ServedMember member = member(version)) {
            List<String> differences = member.serve(calls -> differences(calls, rows, row -> table.expected(row, version)));
            assertEquals("", String.join("\n", differences), "as " + version);
        }
    }

    private static List<String> differences(RawCalls member, List<RangeTable.Row> rows, Function<RangeTable.Row, String> expected) {
        RangeTable.fill(member);
        List<String> differences = new ArrayList<>();
        for (RangeTable.Row row : rows) {
            String answers = RangeTable.ask(member, row);
            if (!answers.equals(expected.apply(row))) {
                differences.add(row + "\n  expected: " + expected.apply(row) + "\n  Tenon:    " + answers);
            }
        }
        return differences;
    }
}
