package io.tenon.api.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.tenon.api.backup.SavedChoices.Choice;
import io.tenon.api.backup.SavedChoices.Rule;
import io.tenon.api.disk.SealedText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SavedChoicesTest {
    private static final Path GOLDEN = Path.of("src/test/resources/golden/saved-choices-1");
    private static final SavedChoices SAMPLE = new SavedChoices(7, List.of("https://10.0.0.1:2380", "https://10.0.0.2:2380"), List.of(
            choice("jar/notes", "", "1.0.0 sha256:" + "0".repeat(64), Rule.WITH_JAR), choice("setting/log-level", "m 2", "debug", Rule.OVERRIDDEN),
            choice("setting/tenon-backup-url", "", "s3://backups/prod?region=eu&path-style=false", Rule.TARGET),
            choice("setting/tenon-protect", "", "/app/,/\u00e4+%/", Rule.ALWAYS), choice("setting/tenon-snapshot-every", "", "1h", Rule.SET_ASIDE)));

    private static Choice choice(String subject, String member, String value, Rule rule) {
        return new Choice(subject, member, value, rule, rule == Rule.WITH_JAR ? "notes" : rule == Rule.TARGET || rule == Rule.SET_ASIDE ? "backup" : "",
                "{\"subject\":\"" + subject + "\",\"member\":\"" + member + "\",\"value\":\"" + value + "\"}");
    }

    @Test
    void goldenFileIsReadAndWritten() throws IOException {
        ByteString golden = ChoiceFiles.read(GOLDEN).orElseThrow();
        assertEquals(SAMPLE, SavedChoices.decode(golden));
        assertEquals(golden, SAMPLE.encode());
    }

    @Test
    void emptyDocumentIsReadBack() throws IOException {
        var empty = new SavedChoices(0, List.of(), List.of());
        assertEquals(empty, SavedChoices.decode(empty.encode()));
    }

    @Test
    void everyChangedOrCutDocumentIsRefused() {
        for (int at = 0; at < SAMPLE.encode().size(); at++) {
            byte[] changed = SAMPLE.encode().toByteArray();
            changed[at] ^= 1;
            ByteString cut = SAMPLE.encode().substring(0, at);
            assertThrows(IOException.class, () -> SavedChoices.decode(ByteString.copyFrom(changed)));
            assertThrows(IOException.class, () -> SavedChoices.decode(cut));
        }
    }

    @ParameterizedTest
    @CsvSource({"2;0;;, have the format of a later release", "1;, are malformed", "1;0;;a b;, are malformed", "1;0;;a b c never e f;, are malformed"})
    void sealedDocumentWithOtherContentIsRefused(String body, String reason) {
        ByteString document = ByteString.copyFromUtf8(SealedText.UTF_8.seal("tenon saved choices " + body.replace(';', '\n')));
        assertEquals(reason, assertThrows(IOException.class, () -> SavedChoices.decode(document)).getMessage());
    }
}
