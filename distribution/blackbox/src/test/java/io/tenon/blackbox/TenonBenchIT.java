package io.tenon.blackbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tenon.harness.CommandResult;
import io.tenon.harness.ServerKind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code bin/tenon-bench}, whose loads a node has to serve without an error. */
class TenonBenchIT {
    @RegisterExtension
    private static final SharedServer SHARED = new SharedServer();

    @ParameterizedTest
    @ValueSource(strings = {"put", "range --key-space 100", "txn-put --operations 128", "stm --key-space 2", "lease-keepalive",
        "lease-keepalive --new-streams"})
    void loadsRunWithoutErrors(String load) {
        List<String> command = new ArrayList<>(List.of(ServerKind.image().resolve("bin/tenon-bench").toString()));
        command.addAll(Arrays.asList(load.split(" ")));
        command.addAll(List.of("--endpoints", SHARED.server().endpoint(), "--clients", "4", "--total", "50", "--warmup", "0", "--seconds", "60", "--json"));
        String said = CommandResult.of(command).ok();
        JsonObject report = JsonParser.parseString(said).getAsJsonObject();
        assertTrue(report.get("requests").getAsInt() > 0, said);
        assertEquals(0, report.getAsJsonObject("errors").size(), said);
    }

    @Test
    void ordinaryLoadIsAnsweredWithTls() {
        Path image = ServerKind.image().resolve("bin");
        String said = CommandResult.of(image.resolve("tenon-bench").toString(), "ordinary", "--server", "tenon=" + image.resolve("tenon"), "--members", "1",
                "--tls", "--puts", "20", "--reads", "20", "--windows", "1", "--warmup", "0").ok();
        assertTrue(said.lines().anyMatch(line -> line.matches("\\| 0 to 1 \\| tenon .* \\| 0 \\|")), said);
    }

    @Test
    void costsAreMeasuredWithAndWithoutTls() {
        Path image = ServerKind.image().resolve("bin");
        String said = CommandResult.of(image.resolve("tenon-bench").toString(), "costs", "--server", "tenon=" + image.resolve("tenon"), "--idle", "1",
                "--seconds", "1", "--warmup", "0").ok();
        assertTrue(said.lines().anyMatch(line -> line.matches("\\| tenon( \\| [0-9.,]+){8} \\|")), said);
    }
}
