package io.tenon.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

class UnitConverterTest {

    private static Object value(String command, String option, String text) {
        return new CommandLine(new Bench()).parseArgs(command, option, text).subcommand().matchedOption(option).getValue();
    }

    @Test
    void plainNumberCountsTheUnitOfTheOption() {
        assertEquals(90, value("put", "--seconds", "90"));
        assertEquals(4096, value("put", "--value-size", "4096"));
    }

    @Test
    void valueWithAUnitIsConverted() {
        assertEquals(90, value("put", "--seconds", "1m30s"));
        assertEquals(4096, value("put", "--value-size", "4KiB"));
        assertEquals(1500, new UnitConverter.Millis().convert("1.5s"));
        assertEquals(2048, new UnitConverter.Mebibytes().convert("2GiB"));
    }

    @Test
    void valueIsNeitherRoundedNorCut() {
        assertThrows(ParameterException.class, () -> value("put", "--seconds", "1500ms"));
        assertThrows(ParameterException.class, () -> value("put", "--seconds", "1KiB"));
        assertThrows(ParameterException.class, () -> value("put", "--value-size", "4GiB"));
        assertThrows(ParameterException.class, () -> value("put", "--value-size", "4294967296"));
    }

    @Test
    void everyOptionOfATimeOrSizeTakesUnits() {
        List<OptionSpec> amounts = new CommandLine(new Bench()).getSubcommands().values().stream()
                .flatMap(command -> command.getCommandSpec().options().stream())
                .filter(option -> option.userObject().toString().matches(".*([sS]econds|Millis|Bytes|Mib)")).toList();
        assertTrue(amounts.size() > 20, amounts::toString);
        assertEquals(List.of(), amounts.stream().filter(option -> option.converters().length == 0).toList());
    }
}
