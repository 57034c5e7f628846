package io.tenon.shell.command;

import io.tenon.api.Slot;
import io.tenon.api.contract.Contracts;
import io.tenon.api.history.ChangeAuthors;
import io.tenon.api.history.ChangeAuthors.Author;
import io.tenon.api.history.DecodedValue;
import io.tenon.api.history.KeyRecovery;
import io.tenon.api.history.KeyRecovery.VersionOption;
import io.tenon.api.history.KeyVersion;
import io.tenon.commands.KeyPattern;
import io.tenon.shell.text.Cell;
import io.tenon.shell.text.Report;
import io.tenon.shell.text.Table;
import io.tenon.shell.text.Table.Column;
import io.tenon.shell.text.TimeFormat;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code tenon:history}: the versions of a key. */
@Component(service = Command.class, immediate = true)
@Command.Name(function = "history")
public final class HistoryCommand extends Command {
    private static final String DIFF = "--diff";
    private static final String LIMIT = "--limit";
    private static final String YAML = "--yaml";
    private static final String BACKUP = "--backup";
    private static final String REVISION = "--revision";
    /** Of the versions among which {@value #YAML} chooses. */
    private static final int MAX_SEARCHED_VERSIONS = 10_000;
    private static final int USUAL_LIMIT = 20;
    /** Of the values in an answer with {@code --json}. A byte may become five characters there, and the answer is copied several times. */
    private static final long MAX_JSON_CHARACTERS = 8 << 20;
    private static final Help HELP = new Help("versions of a key that are still there", List.of(
            "history KEY             the newest " + USUAL_LIMIT + " versions: when, revision, size, and how the value begins",
            "history KEY --diff      the same with the changes of each",
            "history KEY --limit N   the newest N",
            "history KEY --yaml      a Kubernetes object for 'kubectl apply', also a deleted one; --revision N takes an older version",
            "history KEY --backup    also the versions in the continuous backup, which may take minutes; the default if the member has none",
            "Without a backup, versions before a compaction are gone, except the last ones of deleted keys."), "history /any/key");

    private final KeyRecovery recovery;

    @Activate
    public HistoryCommand(@Reference(target = Slot.TARGET) Contracts contracts) {
        super(HELP, DIFF, LIMIT + " N", YAML, REVISION + " N", BACKUP);
        recovery = contracts.slot(KeyRecovery.class);
    }

    @Override
    protected String run(CommandArguments arguments) throws InterruptedException {
        boolean diff = arguments.flag(DIFF);
        int limit = Math.clamp(arguments.number(LIMIT).orElse(USUAL_LIMIT), 1, Integer.MAX_VALUE - 1);
        boolean yaml = arguments.flag(YAML);
        OptionalLong revision = arguments.number(REVISION);
        Search search = new Search(arguments, revision.orElse(Long.MAX_VALUE));
        String key = arguments.next().orElseThrow(() -> arguments.complaint("needs a key"));
        arguments.end();
        if (yaml) {
            String manifest = manifest(key, revision, search);
            return arguments.wantsJson() ? new Report().fact("yaml", Cell.of(manifest)).json() : manifest;
        }
        if (revision.isPresent()) {
            throw arguments.complaint(REVISION + " needs " + YAML);
        }
        Set<VersionOption> options = diff ? EnumSet.allOf(VersionOption.class) : EnumSet.of(VersionOption.RECYCLE_BIN);
        List<KeyVersion> versions = search.versions(key, limit, options);
        Optional<ChangeAuthors.Found> found = recovery.authors(versions.stream().map(KeyVersion::revision).toList());
        Instant now = Instant.now();
        Table table = new Table(new Column("when", "time"), Column.of("revision"), Column.of("size"), Column.of("lease"),
                found.isPresent() ? Column.of("by") : Column.forPrograms("by"), Column.forPrograms("address"),
                diff ? Column.of("changes") : Column.of("value"));
        long characters = 0;
        for (KeyVersion version : versions) {
            Optional<Author> author = found.map(known -> known.authors().get(version.revision()));
            Cell content = diff ? changes(version) : value(version, arguments);
            characters += content.json().toString().length();
            if (arguments.wantsJson() && characters > MAX_JSON_CHARACTERS && !table.isEmpty()) {
                break;
            }
            table.row(version.time().map(time -> TimeFormat.when(time, now)).orElseGet(Cell::none), Cell.number(version.revision()),
                    version.value().map(value -> Cell.bytes(value.size())).orElseGet(Cell::none),
                    version.lease() == 0 ? Cell.none() : Cell.lease(version.lease()), Cell.of(author.map(Author::client)),
                    Cell.of(author.map(Author::address)), content);
        }
        Report report = new Report().table("versions", table, "no version of " + key + " is " + search.place());
        DeletedCommand.addAuthorGaps(report, found.map(ChangeAuthors.Found::gaps).orElse(List.of()));
        return arguments.answer(recovery.hasBackup() && !search.readsBackup ? report.remark(BACKUP + " adds older versions from the backup") : report);
    }

    /** Looks for versions on the member, and in its backup if that was asked for or the member has none. */
    private final class Search {
        private final CommandArguments arguments;
        private final long maxRevision;
        private boolean readsBackup;

        Search(CommandArguments arguments, long maxRevision) {
            this.arguments = arguments;
            readsBackup = arguments.flag(BACKUP);
            this.maxRevision = maxRevision;
        }

        List<KeyVersion> versions(String key, int limit, Set<VersionOption> options) throws InterruptedException {
            List<KeyVersion> own = recovery.versions(KeyPattern.key(key), limit, options);
            readsBackup |= recovery.hasBackup() && own.size() < limit
                    && own.stream().noneMatch(version -> version.revision() <= maxRevision && version.value().isPresent());
            return readsBackup ? recovery.versionsWithBackup(KeyPattern.key(key), limit, options, arguments::progress) : own;
        }

        String place() {
            return readsBackup ? "on this member or in its backup" : "on this member";
        }
    }

    /** Without a revision: of the newest version in which the deletion of the object had not begun, or else of the last one. */
    private String manifest(String key, OptionalLong revision, Search search) throws InterruptedException {
        List<KeyVersion> versions = search.versions(key, MAX_SEARCHED_VERSIONS, EnumSet.of(VersionOption.RECYCLE_BIN)).stream()
                .filter(version -> version.revision() <= revision.orElse(Long.MAX_VALUE)).dropWhile(version -> version.value().isEmpty())
                .takeWhile(version -> version.value().isPresent()).toList();
        if (versions.isEmpty()) {
            throw new IllegalStateException(revision.isPresent() ? "that version is not " + search.place() + "; 'history " + key + "' lists those that are"
                    : "no version of " + key + " is " + search.place()
                            + "; Services are below /registry/services/specs/, and custom resources below their group");
        }
        DecodedValue decoded = versions.stream().flatMap(version -> recovery.decode(version.value().orElseThrow()).stream())
                .filter(one -> revision.isPresent() || !one.beingDeleted()).findFirst().or(() -> recovery.decode(versions.getFirst().value().orElseThrow()))
                .orElseThrow(() -> new IllegalStateException("the value of " + key + " is no object of Kubernetes, or the bundle kubernetes does not run"));
        return decoded.manifest().orElseThrow(() -> new IllegalStateException(decoded.note().orElse("") + " 'undelete' and 'restore' bring it back as it is."));
    }

    /** Only programs get the whole value. */
    private Cell value(KeyVersion version, CommandArguments arguments) {
        return version.value().map(value -> arguments.wantsJson() ? Cell.key(value)
                : recovery.summarize(value).map(Cell::of).orElseGet(() -> Cell.beginning(value)))
                .orElseGet(() -> Cell.none().reads("(deleted)"));
    }

    private static Cell changes(KeyVersion version) {
        Cell lines = Cell.list(version.changes());
        return lines.reads(version.value().isEmpty() ? "(deleted)" : version.changes().isEmpty() ? "(no older version, or the same value)"
                : String.join("\n", version.changes()));
    }
}
