package io.tenon.blackbox.backup;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tenon.blackbox.TenonServer;
import io.tenon.harness.OperatorShell;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;

/** What the command {@code backup} of a member shows. */
public record BackupView(JsonObject json) {
    /** The lowest value of the flag, for tests that wait for uploads. */
    public static final String SHORT_DELAY = "--tenon-backup-delay=1s";

    /** Empty lists while the bundle or the shell does not run yet. */
    static BackupView of(TenonServer server) {
        return of(server.shell());
    }

    /** As {@link #of(TenonServer)}. */
    public static BackupView of(OperatorShell shell) {
        CommandResult shown = shell.run("backup --json");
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

    /** The newest revision that can be recovered; -1 if there is none. */
    public long lastRevision() {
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
