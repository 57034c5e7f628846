package io.tenon.shell.command;

import io.tenon.api.ReplyFuture;
import io.tenon.api.Slot;
import io.tenon.api.comparison.ComparedMember;
import io.tenon.api.comparison.ComparedMember.Difference;
import io.tenon.api.comparison.ComparisonResult;
import io.tenon.api.comparison.MemberComparison;
import io.tenon.api.contract.Contracts;
import io.tenon.api.kv.KeyValues;
import io.tenon.shell.text.Cell;
import io.tenon.shell.text.Report;
import io.tenon.shell.text.Table;
import io.tenon.spi.transport.PeerCalls;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code tenon:compare}: whether all members have the same data, and which one has not. */
@Component(service = Command.class, immediate = true)
@Command.Name(function = "compare")
public final class CompareCommand extends Command {
    static final String ALL_KEYS = "--all-keys";
    static final String NO_KEYS = "--no-keys";
    private static final String NOW = "--now";
    private static final Duration USUAL_KEYS_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration ALL_KEYS_TIMEOUT = Duration.ofDays(1);
    /** Each member may take a minute for its hash. */
    private static final long PATIENCE_SECONDS = 600;
    private static final Help HELP = new Help("whether all members have the same data, and which one differs", List.of(
            "compare          the last comparison: program, revision, hash and verdict of every member",
            "compare --now    compares now; every member hashes its whole keyspace for it, one after the other",
            "If members differ, it fails, and reads their keys for " + USUAL_KEYS_TIMEOUT.toSeconds() + " s to name those that differ; " + ALL_KEYS
                    + " reads all, " + NO_KEYS + " none",
            "This member compares by itself every minute, and large keyspaces less often (--tenon-compare-interval)",
            "A keyspace whose hash takes more than two seconds is compared as a whole only with --now, because members of etcd apply no writes meanwhile"),
            "compare");
    private static final DateTimeFormatter CLOCK = DateTimeFormatter.ofPattern("HH:mm", Locale.ROOT);
    private static final DateTimeFormatter DAY_AND_CLOCK = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm", Locale.ROOT);

    private final MemberComparison comparison;
    private final KeyValues keys;
    private final PeerCalls peers;

    @Activate
    public CompareCommand(@Reference(target = Slot.TARGET) Contracts contracts, @Reference(target = Slot.TARGET) KeyValues keys,
                          @Reference(target = Slot.TARGET) PeerCalls peers) {
        super(HELP, NOW, ALL_KEYS, NO_KEYS);
        this.keys = keys;
        this.peers = peers;
        comparison = contracts.slot(MemberComparison.class);
    }

    @Override
    protected String run(CommandArguments arguments) throws InterruptedException {
        boolean now = arguments.flag(NOW);
        Duration time = arguments.flag(ALL_KEYS) ? ALL_KEYS_TIMEOUT : USUAL_KEYS_TIMEOUT;
        boolean namesKeys = !arguments.flag(NO_KEYS);
        arguments.end();
        ComparisonResult result = ReplyFuture.<ComparisonResult>begin(now ? comparison::compareNow : comparison::latest).await(PATIENCE_SECONDS);
        Report report = report(result, ZoneId.systemDefault(), Instant.now());
        if (!result.hasDifference()) {
            return arguments.answer(report);
        }
        if (namesKeys) {
            addKeys(report, result, time, arguments);
        }
        throw new FailedCheck(arguments.answer(report));
    }

    /** Reads one member for each hash that is not that of this member. */
    private void addKeys(Report report, ComparisonResult result, Duration time, CommandArguments arguments) throws InterruptedException {
        Set<Long> hashes = result.members().stream().filter(member -> member.member().id() == result.self()).flatMap(member -> member.data().stream())
                .map(ComparedMember.Data::hash).collect(Collectors.toCollection(HashSet::new));
        Table table = Table.of("other member", "key", "difference");
        List<String> notes = new ArrayList<>();
        for (ComparedMember member : result.members()) {
            if (member.data().isPresent() && hashes.add(member.data().get().hash())) {
                String name = member.member().name();
                arguments.progress("reading the keys of member " + Long.toHexString(member.member().id()));
                KeyComparison.Outcome found = new KeyComparison(keys, peers, member.member()).run(time);
                found.differences().forEach(one -> table.row(Cell.of(name), Cell.typedKey(one.key()), Cell.of(one.how())));
                found.incomplete().or(() -> found.differences().isEmpty() ? Optional.of("its present keys are equal; only older versions differ")
                        : Optional.empty())
                        .ifPresent(text -> notes.add(name + ": " + text));
            }
        }
        notes.forEach(report.table("keys", table, "").forPrograms("keyNotes", Cell.list(notes))::remark);
    }

    /** @param now times of another day are shown with their date */
    static Report report(ComparisonResult result, ZoneId zone, Instant now) {
        Table table = new Table(Table.Column.of("member"), Table.Column.forPrograms("id"), Table.Column.of("program"), Table.Column.of("revision"),
                Table.Column.of("hash"), Table.Column.of("verdict"), Table.Column.forPrograms("sinceRevision"), Table.Column.forPrograms("sinceTime"),
                Table.Column.forPrograms("agreedRevision"));
        for (ComparedMember member : result.members().stream().sorted(Comparator.comparing(one -> one.member().name())).toList()) {
            Optional<Difference> difference = member.difference();
            Cell name = Cell.of(member.member().name().isEmpty() ? Long.toHexString(member.member().id()) : member.member().name());
            table.row(member.member().id() == result.self() ? name.reads(name.text() + " *") : name, Cell.id(member.member().id()),
                    member.program().isEmpty() ? Cell.none() : Cell.of(member.program()),
                    member.data().map(data -> Cell.number(data.revision())).orElseGet(Cell::none),
                    member.data().map(data -> Cell.of(HexFormat.of().toHexDigits((int) data.hash()))).orElseGet(Cell::none),
                    Cell.of(member.verdict()).reads(words(member, result.finding(), zone, now)),
                    difference.map(since -> Cell.number(since.revision())).orElseGet(Cell::none),
                    difference.map(since -> Cell.of(since.time().toString())).orElseGet(Cell::none),
                    difference.flatMap(Difference::agreedRevision).map(Cell::number).orElseGet(Cell::none));
        }
        Report report = new Report().fact("compared at revision", "revision", Cell.number(result.revision()))
                .fact("time", Cell.of(result.time().toString()).reads(clock(result.time(), zone, now)))
                .fact("finding", Cell.of(result.finding()).reads(words(result)))
                .table("members", table, "no members").forPrograms("text", Cell.of(words(result)))
                .forPrograms("next", Cell.of(result.nextCommand()));
        result.nextCommand().ifPresent(next -> report.remark("next: " + next));
        return report;
    }

    private static String words(ComparisonResult result) {
        return switch (result.finding()) {
            case AGREEMENT -> {
                long agreeing = result.members().stream().filter(member -> member.verdict() == ComparedMember.Verdict.AGREES).count();
                yield agreeing == result.members().size() ? "all members have the same data"
                        : agreeing > 1 ? "all members that could be compared have the same data" : "no other member could be compared";
            }
            case MAJORITY -> "a majority agrees, and the other members are wrong";
            case NO_MAJORITY -> "members differ, and no majority agrees: it is not known which of them is wrong";
            case LOST_KEYS -> "a member had no keys at a revision at which others had some: it has lost them";
            case PROGRAMS_DIFFER -> "most members agree, but another program does not: one program has a defect, or a store is damaged (storage verify)";
        };
    }

    private static String words(ComparedMember member, ComparisonResult.Finding finding, ZoneId zone, Instant now) {
        String verdict = switch (member.verdict()) {
            case AGREES -> finding == ComparisonResult.Finding.LOST_KEYS ? "has its keys" : "agrees";
            case DIFFERS, UNDECIDED -> "differs";
            case LOST_KEYS -> "has lost keys";
            case LISTS_OTHER_MEMBERS -> "lists other members";
            case HAS_OTHER_USERS -> "has other users or roles";
            case BEHIND -> "not compared, it has been behind";
            case NOT_COMPARED -> "not compared, it has another compaction";
            case NO_HASH -> "not compared, it serves no hashes; start its bundle corruption";
            case NO_ANSWER -> "does not answer";
        };
        return member.difference().map(since -> verdict + " since revision " + since.revision() + " (" + clock(since.time(), zone, now) + ")").orElse(verdict);
    }

    private static String clock(Instant time, ZoneId zone, Instant now) {
        boolean today = time.atZone(zone).toLocalDate().equals(now.atZone(zone).toLocalDate());
        return (today ? CLOCK : DAY_AND_CLOCK).format(time.atZone(zone));
    }
}
