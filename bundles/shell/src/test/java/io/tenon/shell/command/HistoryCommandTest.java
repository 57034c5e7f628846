package io.tenon.shell.command;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.tenon.api.history.KeyVersion;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HistoryCommandTest {

    private static String run(List<KeyVersion> versions, String... words) {
        var command = new HistoryCommand(new FixedRecovery(List.of(), versions));
        return assertDoesNotThrow(() -> command.run(new CommandArguments(command.syntax(), List.of(words), System.out)));
    }

    @Test
    void linesOfADifferenceCannotReorderTheText() {
        String line = "+ a" + Character.toString(0x2066) + "b" + Character.toString(0x2028);
        String text = run(List.of(new KeyVersion(2, Optional.empty(), Optional.of(ByteString.EMPTY), 0, List.of("- old", line), Optional.empty())),
                "/a", "--diff");
        assertTrue(text.endsWith("+ a\\xe2\\x81\\xa6b\\xe2\\x80\\xa8"), text);
        assertEquals(3, text.lines().count());
    }

    @Test
    void binaryValuesShortenOnlyTheListForPrograms() {
        KeyVersion binary = new KeyVersion(2, Optional.empty(), Optional.of(ByteString.copyFrom(new byte[1 << 19])), 0, List.of(), Optional.empty());
        List<KeyVersion> versions = Collections.nCopies(20, binary);
        assertEquals(21, run(versions, "/a").lines().count());
        assertEquals(3, JsonParser.parseString(run(versions, "/a", "--json")).getAsJsonObject().getAsJsonArray("versions").size());
    }
}
