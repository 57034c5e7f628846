package io.tenon.shell.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.history.DeletedGroup;
import io.tenon.shell.text.Report;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeletedCommandTest {

    @Test
    void controlCharactersOfKeysAreNotPrinted() {
        ByteString key = ByteString.copyFromUtf8("/registry/pods/a\u001b[2J\u009b/web");
        DeletedGroup group = new DeletedGroup(1, Instant.EPOCH, 2, ByteString.copyFromUtf8("/registry/"), "a\u001b[2J\u009b", key, key,
                DeletedGroup.Request.KEYS, "", DeletedGroup.Values.BIN);
        Report report = DeletedCommand.report(new FixedRecovery(List.of(group)), ByteString.EMPTY, 20);
        assertTrue(report.text().contains("/registry/*/a\\x1b[2J\\xc2\\x9b/"), report::text);
        assertEquals(0, (report.text() + report.json()).chars().filter(one -> Character.isISOControl(one) && one != '\n').count());
    }
}
