package io.tenon.shell.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.tenon.api.history.DeletedGroup;
import io.tenon.shell.text.Report;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeletedCommandTest {

    @Test
    void controlCharactersOfKeysAreNotPrinted() {
        ByteString key = ByteString.copyFromUtf8("/registry/pods/a\u001b[2J\u009b/web");
        DeletedGroup group = new DeletedGroup(1, Instant.EPOCH, 2, ByteString.copyFromUtf8("/registry/"), "a\u001b[2J\u009b", key, key,
                DeletedGroup.Request.KEYS, "", DeletedGroup.Values.BIN);
        Report report = DeletedCommand.report(new FixedRecovery(List.of(group)), "", 20);
        assertTrue(report.text().contains("/registry/*/a\\x1b\\x5b2J\\xc2\\x9b/"), report::text);
        assertEquals(0, (report.text() + report.json()).chars().filter(one -> Character.isISOControl(one) && one != '\n').count());
    }

    private static Report report(DeletedGroup.Request request, String user) {
        ByteString key = ByteString.copyFromUtf8("/a");
        DeletedGroup group = new DeletedGroup(1, Instant.EPOCH, 1, key, "", key, key, request, user, DeletedGroup.Values.BIN);
        return DeletedCommand.report(new FixedRecovery(List.of(group)), "", 20);
    }

    @Test
    void controlCharactersOfUsersAreNotPrinted() {
        String user = "\u00e9ve\u001b[2J\n\u009b" + Character.toString(0x202e);
        Report report = report(DeletedGroup.Request.KEYS, user);
        assertTrue(report.text().contains(" \u00e9ve\\x1b[2J\\x0a\\xc2\\x9b\\xe2\\x80\\xae "), report::text);
        assertTrue(report.json().chars().allMatch(one -> one >= ' ' && one < 127 || one == 0xe9), report::json);
        assertEquals(user, JsonParser.parseString(report.json()).getAsJsonObject().getAsJsonArray("deleted").get(0).getAsJsonObject().get("by").getAsString());
    }

    private static DeletedGroup action(long number, long keys, String namespace, String title) {
        ByteString key = ByteString.copyFromUtf8("/registry/secrets/" + namespace + "/db");
        return new DeletedGroup(number, Instant.EPOCH, keys, ByteString.copyFromUtf8("/registry/"), namespace, key, key, DeletedGroup.Request.KEYS, "",
                DeletedGroup.Values.BIN, title);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/registry/*/shop/", "shop", "Namespace", "7"})
    void everyPrintedWordFindsItsDeletion(String word) {
        var recovery = new FixedRecovery(List.of(action(7, 213, "shop", "namespace shop"), action(8, 2, "other", "Deployment other/web")));
        String text = DeletedCommand.report(recovery, word, 20).text();
        assertTrue(text.matches("(?s).*\n7 .* namespace shop +213 +/registry/\\*/shop/ .*") && !text.contains("other"), text);
    }

    @Test
    void newActionIsListedAmongLargerDeletions() {
        var recovery = new FixedRecovery(List.of(action(3, 1, "shop", "Secret shop/db"), action(2, 900, "a", ""), action(1, 800, "b", "")));
        String text = DeletedCommand.report(recovery, "", 2).text();
        assertTrue(text.contains("Secret shop/db") && text.contains("900") && !text.contains("800"), text);
    }

    @Test
    void lateDeletionHasNoTime() {
        Report report = report(DeletedGroup.Request.UNKNOWN, "");
        assertTrue(report.json().contains("\"time\":null,\"agoSeconds\":null"), report::json);
        assertTrue(report.json().contains("\"recorded\":\"1970-01-01T00:00:00Z\""), report::json);
        assertTrue(report.text().contains("1  before "), report::text);
    }
}
