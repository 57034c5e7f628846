package io.tenon.offline.recover;

import io.tenon.api.cluster.MemberIds;
import io.tenon.api.text.JsonStrings;
import io.tenon.offline.choices.RestoredChoices;
import io.tenon.offline.command.OutputFormat;
import io.tenon.offline.recover.Decision.Chosen;
import io.tenon.offline.recover.Destination.Plan;
import io.tenon.offline.snapshot.SnapshotWriter;
import io.tenon.offline.store.GivenKeys;
import io.tenon.offline.store.MemberKeys;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The output of a recovery: lines while it goes on, or one object of JSON at its end. One thread. */
final class Report {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSXXX");

    private final PrintWriter out;
    private final OutputFormat format;
    private final Map<String, Object> json = new LinkedHashMap<>();

    Report(PrintWriter out, OutputFormat format) {
        this.out = out;
        this.format = format;
    }

    /** In the local zone, as {@code --at} takes it. */
    static String time(Instant time) {
        return TIME.format(time.atZone(ZoneId.systemDefault()));
    }

    /** Quoted for a shell, if that is needed. */
    static String word(String text) {
        return text.matches("[\\w@%+=:,./-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    /** Names and reasons come from damaged files, so their control characters must not reach the terminal. */
    private void line(String label, String text) {
        if (format != OutputFormat.JSON) {
            out.println(String.format(Locale.ROOT, "%-10s %s", label, text.replaceAll("\\p{Cc}", "?")));
        }
    }

    private static String lower(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    /** @param histories are numbered if there are several */
    void sources(List<Source> sources, List<List<Source>> histories) {
        List<Object> all = new ArrayList<>();
        for (Source source : sources) {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("name", source.name());
            fields.put("kind", lower(source.kind()));
            fields.put("status", lower(source.status()));
            source.reach().clusterId().ifPresent(id -> fields.put("clusterId", MemberIds.hex(id)));
            String has = source.status().name();
            if (source.state().isPresent()) {
                int history = 1 + histories.stream().takeWhile(each -> !each.contains(source)).toList().size();
                fields.put("revision", source.revision());
                fields.put("time", source.usable().time().toString());
                fields.put("history", history);
                has = "revision " + source.revision() + ", " + time(source.usable().time()) + (histories.size() > 1 ? ", history " + history : "");
            }
            fields.put("knownRevision", source.reach().revision());
            fields.put("notes", source.notes());
            all.add(fields);
            line(source.kind() == Source.Kind.UNKNOWN ? "source" : lower(source.kind()), source.name() + ": " + has);
            source.notes().forEach(note -> line("", "  " + note));
        }
        json.put("sources", all);
    }

    /** @param revision the first one of the new cluster */
    void chosen(Chosen choice, long revision) {
        Source source = choice.source();
        json.put("chosen", source.name());
        json.put("revision", source.revision());
        json.put("time", source.usable().time().toString());
        json.put("newRevision", revision);
        json.put("lost", choice.losses());
        line("chosen", source.name() + ", at revision " + source.revision());
        choice.losses().forEach(loss -> line("lost", loss));
        if (choice.losses().isEmpty()) {
            line("lost", "any writes after " + time(source.usable().time()) + "; no source shows one");
        }
        line("revision", revision > source.revision() ? revision + " from now on, marked as compacted, so that watching clients read all keys again"
                : revision + ", unchanged: clients that watch or cache may miss changes");
    }

    void plan(Plan plan) {
        if (!plan.members().isEmpty()) {
            json.put("initialCluster", Destination.text(plan.members()));
            line("members", Destination.text(plan.members()));
        }
    }

    void choices(RestoredChoices choices) {
        json.put("choices", choices.lines().stream().map(String::strip).toList());
        choices.lines().forEach(text -> line(text.startsWith(" ") ? "" : "choices", text));
    }

    /** @param keys of the new directories, by the name of their member */
    void keys(Map<String, MemberKeys> keys, RestoredChoices choices) {
        Map<String, String> ids = new LinkedHashMap<>();
        keys.forEach((name, own) -> own.describeNew(choices.keySourceOf(name)).ifPresent(text -> {
            ids.put(name, own.recorded().current().id());
            line("encrypted", name + " " + text);
        }));
        if (!ids.isEmpty()) {
            json.put("keyIds", ids);
        }
    }

    /** For an operator who has given any key. A continuous backup does not say whether its members were encrypted. */
    void plainResults(Plan plan, Map<String, MemberKeys> keys) {
        plan.snapshot().ifPresent(file -> line("note", SnapshotWriter.plainNote(file)));
        if (keys.values().stream().anyMatch(own -> !own.isEncrypted())) {
            line("note", "the new data are not encrypted; for that, recover with " + GivenKeys.OPTION);
        }
    }

    void onlyLooked() {
        json.put("result", "looked");
        next(List.of("Nothing was written. To recover, run the command with --data-dir DIR --name MEMBER, --data-dirs FOLDER or --output FILE, and without --dry-run."));
    }

    void kept(Path directory) {
        json.put("result", "kept");
        line("kept", directory + " has a member, so nothing was read or written");
    }

    void written(Plan plan, Optional<String> clusterId, RestoredChoices choices) {
        json.put("result", "recovered");
        clusterId.ifPresent(id -> json.put("clusterId", id));
        List<String> steps = new ArrayList<>();
        if (plan.snapshot().isPresent()) {
            json.put("snapshot", plan.snapshot().get().toString());
            line("written", plan.snapshot().get().toString());
            steps.add("Restore this file on each member, with \"tenon util snapshot restore\" or etcdutl. It needs no --bump-revision.");
        } else {
            json.put("dataDirs", plan.directories());
            plan.directories().forEach((name, directory) -> line("written", directory + ", for " + name + " of cluster " + clusterId.orElseThrow()));
            steps.addAll(startSteps(plan, clusterId.orElseThrow()));
        }
        choices.awaitedJars().forEach(bundle -> steps.add("After the start, run \"rollout deploy FILE --yes\" with the signed jar of " + bundle
                + " in the shell of one member. No member serves until then."));
        steps.add("Restart the clients that cache, such as every kube-apiserver and the controllers.");
        next(steps);
    }

    private static List<String> startSteps(Plan plan, String clusterId) {
        List<String> steps = new ArrayList<>();
        List<String> others = plan.members().keySet().stream().filter(name -> !plan.directories().containsKey(name)).toList();
        if (!others.isEmpty()) {
            steps.add("Before any member starts, run this command for " + String.join(" and ", others) + ", with the same sources. Each has to print cluster "
                    + clusterId + ".");
        }
        if (plan.directories().size() > 1) {
            steps.add("Stop the old members, and put each directory in the place of its member's data, with the same owner.");
            steps.add("Start " + String.join(", ", plan.directories().keySet()) + " with their usual flags.");
        } else {
            plan.directories().forEach((name, directory) -> steps.add("Start " + name + " with its usual flags, and --name " + word(name) + " --data-dir "
                    + word(directory.toString())));
        }
        if (!plan.leftOut().isEmpty()) {
            steps.add("Start " + String.join(" and ", plan.leftOut()) + " with no folder member. With --tenon-peers, members join by themselves; "
                    + "otherwise each first needs \"etcdctl member add\".");
        }
        return steps;
    }

    private void next(List<String> steps) {
        json.put("next", steps);
        steps.forEach(step -> line("next", step));
    }

    void failed(String reason) {
        json.put("result", "failed");
        json.put("error", reason);
    }

    void finish() {
        if (format == OutputFormat.JSON) {
            out.println(text(json));
        }
    }

    private static String text(Object value) {
        return switch (value) {
            case Map<?, ?> fields -> fields.entrySet().stream().map(field -> text(field.getKey()) + ":" + text(field.getValue())).collect(Collectors.joining(",", "{", "}"));
            case List<?> items -> items.stream().map(Report::text).collect(Collectors.joining(",", "[", "]"));
            case Number number -> number.toString();
            default -> JsonStrings.LOG.quote(value.toString());
        };
    }
}
