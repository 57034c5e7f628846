package io.tenon.blackbox.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.InitialCluster;
import io.tenon.blackbox.TenonServer;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The audit logs of two members name the authors of changes, and {@code undo --by} takes those of one client. The second member is a learner at first. */
class UndoByClientIT {
    @TempDir
    private Path folder;

    private static JsonObject json(TenonServer server, String command, int exitCode) {
        CommandResult answer = server.shell().run(command + " --json");
        assertEquals(exitCode, answer.exitCode(), answer::output);
        return JsonParser.parseString(answer.output()).getAsJsonObject();
    }

    private static List<String> column(JsonObject answer, String table, String field) {
        return answer.getAsJsonArray(table).asList().stream().map(row -> row.getAsJsonObject().get(field))
                .map(value -> value.isJsonNull() ? "-" : value.getAsString()).toList();
    }

    /** The login has the timeout of the dial. */
    private static Etcdctl as(String user, TenonServer server) {
        return new Etcdctl(server.endpoint(), "--user=" + user + ":pw", "--dial-timeout=60s", "--command-timeout=60s");
    }

    /** Each step is a user and the arguments of etcdctl. Returns the last revision. */
    private static long run(TenonServer server, String... steps) {
        long revision = 0;
        for (String step : steps) {
            List<String> words = List.of(step.split(" ", -1));
            String[] arguments = Stream.concat(Stream.of("-w=json"), words.stream().skip(1)).toArray(String[]::new);
            JsonElement answer = JsonParser.parseString(as(words.getFirst(), server).run(arguments).ok());
            revision = answer.getAsJsonObject().getAsJsonObject("header").get("revision").getAsLong();
        }
        return revision;
    }

    private static String stored(TenonServer server, String prefix) {
        return as("root", server).run("get", "--prefix", prefix).ok().lines().collect(Collectors.joining(" ")).replace(prefix, "");
    }

    @Test
    void changesOfOneClientAreUndoneAndNoAuthorIsGuessed() {
        InitialCluster one = InitialCluster.of("m1");
        InitialCluster both = one.with("m2");
        try (TenonServer first = TenonServer.start(folder.resolve("m1"), one.flags("m1", "--tenon-audit", "--bcrypt-cost=4",
                "--tenon-backup-url=" + folder.resolve("backups"), BackupView.SHORT_DELAY, "--tenon-backup-verify-every=0s"))) {
            BackupView.await(first, 1);
            for (String user : List.of("root", "rogue")) {
                Etcdctl.ok(first.endpoint(), "user", "add", user + ":pw");
                Etcdctl.ok(first.endpoint(), "user", "grant-role", user, "root");
            }
            Etcdctl.ok(first.endpoint(), "auth", "enable");
            assertCompactedChangesComeFromTheBackup(first);
            assertRevocationHasAnAuthor(first);
            String id = JsonParser.parseString(as("root", first).run("member", "add", "m2", "--learner", "-w=json",
                    "--peer-urls=" + both.urls().get("m2")).ok()).getAsJsonObject().getAsJsonObject("member").get("ID").getAsBigInteger().toString(16);
            try (TenonServer second = TenonServer.start(folder.resolve("m2"), both.flags("m2", "--initial-cluster-state=existing", "--tenon-audit"))) {
                Await.until("the promotion", () -> as("root", first).run("member", "promote", id).exitCode() == 0);
                Await.until("the learner knows of its promotion", () -> as("root", second).run("get", "/a/").exitCode() == 0);
                assertBothMembersAreAsked(first, second, id);
            }
        }
    }

    private static void assertCompactedChangesComeFromTheBackup(TenonServer server) {
        long good = run(server, "root put /c/loop good", "root put /c/other good");
        long last = run(server, "rogue put /c/loop bad", "root put /c/other mine", "rogue put /c/loop worse", "root put /c/other still",
                "rogue put /c/loop worst", "root put /c/other final");
        BackupView.await(server, last);
        as("root", server).run("compact", Long.toString(last)).ok();
        awaitAuthors(server, "/c/other", "root");
        assertEquals("backup", json(server, "undo --revisions " + (good + 1) + "-" + last + " --by rogue --yes", 0).get("source").getAsString());
        assertEquals("loop good other final", stored(server, "/c/"));
    }

    private static void assertRevocationHasAnAuthor(TenonServer server) {
        String lease = as("root", server).run("lease", "grant", "3600").ok().split(" ", -1)[1];
        long revoked = run(server, "root put /l/key good --lease=" + lease, "rogue lease revoke " + lease);
        awaitAuthors(server, "/l/key", "rogue", "root");
        json(server, "undo --revisions " + revoked + " --by rogue --without-lease --yes", 0);
        assertEquals("key good", stored(server, "/l/"));
    }

    /** Records are written after the answer, which may take long on a busy machine. */
    private static void awaitAuthors(TenonServer server, String key, String... newest) {
        Await.value("the authors of " + key, () -> column(json(server, "history " + key, 0), "versions", "by"),
                authors -> authors.stream().limit(newest.length).toList().equals(List.of(newest)));
    }

    private static void assertBothMembersAreAsked(TenonServer first, TenonServer second, String secondId) {
        long good = run(first, "root put /a/changed good", "root put /a/gone1 good", "root put /a/gone2 good", "root put /a/gone3 good",
                "root put /a/later good");
        run(second, "rogue put /a/changed bad", "rogue del /a/gone1", "rogue put /a/later bad", "rogue put /a/shared bad", "root del /a/gone2");
        run(first, "root put /a/later mine", "rogue del /a/gone3", "root put /a/shared mine");
        long last = run(second, "rogue put /a/shared worse");
        awaitAuthors(first, "/a/shared", "rogue", "root", "rogue");
        Await.value("the authors of the deletions", () -> String.join(", ", column(json(first, "deleted /a/", 0), "deleted", "by")),
                names -> names.contains("rogue") && names.contains("root") && !names.contains("several"));
        String undo = "undo --revisions " + (good + 1) + "-" + last;
        assertTrue(first.shell().run(undo + " --by typo --yes").output().contains("the audit logs name rogue, root"));
        assertTrue(first.shell().run(undo + " --by rogue").ok().contains("run:  " + undo + " --by rogue --yes"));

        second.shell().run("stop audit").ok();
        JsonObject partial = json(first, undo + " --by rogue --yes", 1);
        String unknown = partial.get("unknown").toString();
        assertTrue(unknown.contains("the revisions " + (good + 1) + "-" + (good + 5) + ", " + last + ": member " + secondId + " does not answer"), unknown);
        assertEquals("changed bad gone3 good later mine shared worse", stored(first, "/a/"));

        second.shell().run("start audit").ok();
        awaitAuthors(first, "/a/shared", "rogue");
        JsonObject whole = json(first, undo + " --by rogue --yes", 1);
        assertEquals("[]", whole.get("unknown").toString());
        assertEquals(List.of("/a/later"), column(whole, "problems", "key"));
        assertEquals("changed good gone1 good gone3 good later mine shared mine", stored(first, "/a/"));
    }
}
