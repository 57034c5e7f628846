package io.tenon.blackbox.backup;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tenon.blackbox.TenonServer;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;

/** What the command {@code backup} of a member shows. */
public record BackupView(JsonObject json) {

    /** Empty lists while the bundle or the shell does not run yet. */
    static BackupView of(TenonServer server) {
        CommandResult shown = server.shell().run("backup --json");
        return new BackupView(JsonParser.parseString(shown.exitCode() == 0 && shown.out().contains("ranges") ? shown.out() : "{ranges: [], gaps: []}")
                .getAsJsonObject());
    }

    /** Waits until a revision and all that the member has applied can be recovered. */
    public static BackupView await(TenonServer server, long revision) {
        return Await.value("revision " + revision + " in the backup", () -> of(server),
                view -> view.lastRevision() >= revision && view.json.get("lagMillis").getAsDouble() == 0);
    }

    long firstRevision() {
        return json.getAsJsonArray("ranges").get(0).getAsJsonObject().getAsJsonObject("from").get("revision").getAsLong();
    }

    private long lastRevision() {
        return json.getAsJsonArray("ranges").asList().stream().mapToLong(range -> range.getAsJsonObject().getAsJsonObject("to").get("revision").getAsLong())
                .max().orElse(-1);
    }

    int gaps() {
        return json.getAsJsonArray("gaps").size();
    }

    String timeline() {
        return json.get("timeline").getAsString();
    }
}
