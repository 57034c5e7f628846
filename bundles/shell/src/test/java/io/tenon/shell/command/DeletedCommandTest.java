package io.tenon.shell.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.tenon.api.history.DeletedGroup;
import io.tenon.api.history.DeletionAuthors;
import io.tenon.api.history.KeyRecovery;
import io.tenon.shell.command.DeletedCommand.View;
import io.tenon.shell.text.Report;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DeletedCommandTest {

    @Test
    void controlCharactersOfKeysAreNotPrinted() throws InterruptedException {
        ByteString key = ByteString.copyFromUtf8("/registry/pods/a\u001b[2J\u009b/web");
        DeletedGroup group = new DeletedGroup(1, Instant.EPOCH, 2, ByteString.copyFromUtf8("/registry/"), "a\u001b[2J\u009b", key, key,
                DeletedGroup.Request.KEYS, "", DeletedGroup.Values.BIN, "", false,
                DeletedGroup.Undone.NO, Optional.empty());
        Report report = DeletedCommand.report(new FixedRecovery(List.of(group)), "", 20, View.DELETIONS);
        assertTrue(report.text().contains("/registry/*/'a\\x1b[2J\\xc2\\x9b'/"), report::text);
        assertEquals(0, (report.text() + report.json()).chars().filter(one -> Character.isISOControl(one) && one != '\n').count());
    }

    @ParameterizedTest
    @CsvSource({"my dir, true", "GRÖ, true", "/my dir/, true", "/größe, false", "7, false"})
    void filterFindsAPrefixOrAPartOfAName(String filter, boolean isFound) throws InterruptedException {
        ByteString key = ByteString.copyFromUtf8("/my dir/größe7");
        DeletedGroup group = new DeletedGroup(1, Instant.EPOCH, 1, ByteString.copyFromUtf8("/my dir/"), "", key, key, DeletedGroup.Request.KEYS, "",
                DeletedGroup.Values.BIN, "", false, DeletedGroup.Undone.NO, Optional.empty());
        String text = DeletedCommand.report(new FixedRecovery(List.of(group)), filter, 20, View.DELETIONS).text();
        assertEquals(isFound, text.contains("one key, größe7") && text.contains("'/my dir/'"), text);
    }

    private static Report report(DeletedGroup.Request request, String user) throws InterruptedException {
        ByteString key = ByteString.copyFromUtf8("/a");
        DeletedGroup group = new DeletedGroup(1, Instant.EPOCH, 1, key, "", key, key, request, user, DeletedGroup.Values.BIN, "", false,
                DeletedGroup.Undone.NO, Optional.empty());
        return DeletedCommand.report(new FixedRecovery(List.of(group)), "", 20, View.DELETIONS);
    }

    @Test
    void controlCharactersOfUsersAreNotPrinted() throws InterruptedException {
        String user = "\u00e9ve\u001b[2J\n\u009b" + Character.toString(0x202e);
        Report report = report(DeletedGroup.Request.KEYS, user);
        assertTrue(report.text().contains(" \u00e9ve\\x1b[2J\\x0a\\xc2\\x9b\\xe2\\x80\\xae "), report::text);
        assertTrue(report.json().chars().allMatch(one -> one >= ' ' && one < 127 || one == 0xe9), report::json);
        assertEquals(user, JsonParser.parseString(report.json()).getAsJsonObject().getAsJsonArray("deleted").get(0).getAsJsonObject().get("by").getAsString());
    }

    @ParameterizedTest
    @CsvSource({"'', a, true, a", "'', a b, false, 'a, b and unknown'", "several, a b, true, 'a, b'", "root, root, false, root", "'', a b c d, true, several"})
    void auditLogsNameClientsButHideNoUnknownOne(String user, String names, boolean isComplete, String shown) {
        ByteString key = ByteString.copyFromUtf8("/a");
        var group = new DeletedGroup(1, Instant.EPOCH, 9, key, "", key, key, DeletedGroup.Request.KEYS, user, DeletedGroup.Values.BIN, "", false,
                DeletedGroup.Undone.NO, Optional.empty());
        var authors = new DeletionAuthors(Map.of(1L, new DeletionAuthors.Clients(List.of(names.split(" ", -1)), isComplete)), List.of());
        assertEquals(shown, DeletedCommand.by(List.of(group), authors).text());
    }

    private static DeletedGroup action(long number, long keys, String namespace, String title) {
        ByteString key = ByteString.copyFromUtf8("/registry/secrets/" + namespace + "/db");
        return new DeletedGroup(number, Instant.EPOCH, keys, ByteString.copyFromUtf8("/registry/"), namespace, key, key, DeletedGroup.Request.KEYS, "",
                DeletedGroup.Values.BIN, title, false,
                DeletedGroup.Undone.NO, Optional.empty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"/registry/*/shop/", "shop", "Namespace", "7"})
    void everyPrintedWordFindsItsDeletion(String word) throws InterruptedException {
        var recovery = new FixedRecovery(List.of(action(7, 213, "shop", "namespace shop"), action(8, 2, "other", "Deployment other/web")));
        String text = DeletedCommand.report(recovery, word, 20, View.DELETIONS).text();
        assertTrue(text.matches("(?s).*\n7 .* namespace shop +213 +/registry/\\*/shop/ .*") && !text.contains("other"), text);
    }

    @Test
    void newActionIsListedAmongLargerDeletions() throws InterruptedException {
        var recovery = new FixedRecovery(List.of(action(3, 1, "shop", "Secret shop/db"), action(2, 900, "a", ""), action(1, 800, "b", "")));
        String text = DeletedCommand.report(recovery, "", 2, View.DELETIONS).text();
        assertTrue(text.contains("Secret shop/db") && text.contains("900") && !text.contains("800"), text);
    }

    /** Deletions 4 to 7 are a burst with routine cleanup in its middle, 4 is undone, and 9 is a large cleanup. */
    private static FixedRecovery burstAmongCleanup() {
        return new FixedRecovery(LongStream.of(9, 8, 7, 6, 5, 4).mapToObj(number -> {
            boolean isRoutine = number == 5 || number == 9;
            ByteString prefix = ByteString.copyFromUtf8("/registry/secrets/n" + number + "/");
            return new DeletedGroup(number, Instant.EPOCH, isRoutine ? 900 : 2, prefix, "", prefix, prefix, DeletedGroup.Request.KEYS, "",
                    DeletedGroup.Values.BIN, isRoutine ? "" : "Secret s" + number, isRoutine, number == 4 ? DeletedGroup.Undone.YES : DeletedGroup.Undone.NO,
                    Optional.of(new DeletedGroup.Burst(4, 7)).filter(_ -> !isRoutine && number <= 7));
        }).toList());
    }

    private static List<String> numbers(String filter, int most, View view) throws InterruptedException {
        return DeletedCommand.report(burstAmongCleanup(), filter, most, view).text().lines().map(line -> line.strip().split(" ", -1)[0])
                .filter(word -> word.matches("[0-9-]+")).toList();
    }

    @Test
    void burstIsOneLineThatItsRangeOpens() throws InterruptedException {
        assertEquals(List.of("8", "4-7"), numbers("", 2, View.BURSTS));
        String text = DeletedCommand.report(burstAmongCleanup(), "", 20, View.BURSTS).text();
        assertTrue(text.matches("(?s).*4-7 .* 3 deletions: Secret s4, ... +6 +/registry/secrets/ .* bin +partly\n.*hidden \\(2 lines.*"), text);
        assertEquals(List.of("7", "6", "4"), numbers("4-7", 20, View.DELETIONS));
    }

    @Test
    void routineCleanupIsListedOnlyOnRequest() throws InterruptedException {
        assertEquals(List.of("9", "8", "7", "6", "5", "4"), numbers("", 20, View.ALL));
        assertEquals(List.of("5"), numbers("5", 20, View.DELETIONS));
        String json = DeletedCommand.report(burstAmongCleanup(), "4-4", 20, View.DELETIONS).json();
        assertTrue(json.contains("\"number\":4,") && json.contains("\"routine\":false,\"burst\":\"4-7\",\"undone\":\"yes\""), json);
    }

    @Test
    void listWithoutAQuorumFails() {
        DeletedCommand command = new DeletedCommand(new FixedRecovery(List.of(), List.of(), Optional.of("no quorum")));
        String text = assertThrows(Command.FailedCheck.class, () -> command.run(new CommandArguments(command.syntax(), List.of(), System.out))).getMessage();
        assertTrue(text.contains("INCOMPLETE: no quorum"), text);
    }

    private static String runWith(KeyRecovery.Gap gap, String... words) throws InterruptedException {
        DeletedCommand command = new DeletedCommand(new FixedRecovery(List.of(), List.of(), Optional.empty(), List.of(gap)));
        return command.run(new CommandArguments(command.syntax(), List.of(words), System.out));
    }

    @Test
    void listWithAGapFails() {
        KeyRecovery.Gap gap = new KeyRecovery.Gap(5, 9);
        String text = assertThrows(Command.FailedCheck.class, () -> runWith(gap)).getMessage();
        assertTrue(text.contains("INCOMPLETE: this member has not seen the deletions in the revisions 5-9"), text);
        String json = assertThrows(Command.FailedCheck.class, () -> runWith(gap, "--json")).getMessage();
        assertTrue(json.contains("\"unknown\":[\"this member has not seen"), json);
    }

    @Test
    void listOfANewMemberNamesItsBeginning() throws InterruptedException {
        String text = runWith(new KeyRecovery.Gap(1, 9));
        assertTrue(text.contains("the records of this member begin at revision 10"), text);
    }

    @Test
    void lateDeletionHasNoTime() throws InterruptedException {
        Report report = report(DeletedGroup.Request.UNKNOWN, "");
        assertTrue(report.json().contains("\"time\":null,\"agoSeconds\":null"), report::json);
        assertTrue(report.json().contains("\"recorded\":\"1970-01-01T00:00:00Z\""), report::json);
        assertTrue(report.text().contains("1  before "), report::text);
    }
}
