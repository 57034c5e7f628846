package io.tenon.shell.command;

import io.tenon.api.Slot;
import io.tenon.api.call.LoadReports;
import io.tenon.api.call.LoadReports.Load;
import io.tenon.api.call.LoadReports.LoadReport;
import io.tenon.api.call.LoadReports.LoadRow;
import io.tenon.api.call.LoadReports.Measure;
import io.tenon.api.call.LoadReports.Query;
import io.tenon.api.call.LoadReports.Source;
import io.tenon.api.call.LoadReports.View;
import io.tenon.api.contract.Contracts;
import io.tenon.api.text.Durations;
import io.tenon.commands.Times;
import io.tenon.shell.text.AmountFormat;
import io.tenon.shell.text.Cell;
import io.tenon.shell.text.Report;
import io.tenon.shell.text.Table;
import io.tenon.shell.text.Table.Column;
import io.tenon.shell.text.TimeFormat;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code tenon:top}: the clients, prefixes and kinds of request that cause the load. */
@Component(service = Command.class, immediate = true)
@Command.Name(function = "top")
public final class TopCommand extends Command {
    private static final String BY = "--by";
    private static final String FROM = "--from";
    private static final String SINCE = "--since";
    private static final String UNTIL = "--until";
    private static final String LIMIT = "--limit";
    private static final String LIVE = "--live";
    private static final int USUAL_ROWS = 15;
    private static final Duration REFRESH = Duration.ofSeconds(2);
    private static final Help HELP = new Help("the clients and prefixes that cause the load", List.of(
            "top                         the heaviest requests of the last ten seconds, by client, prefix and kind",
            "top VIEW                    the same by clients, connections, prefixes or kinds alone",
            "top minutes                 the heaviest requests of each minute of the last hour",
            "--by MEASURE                orders by work (the default), time, calls, bytes or watch",
            "--since TIME, --until TIME  another span of the last hour, such as --since 02:55 --until 02:58",
            "--from SOURCE               member: its own calls; log: the changes of the whole cluster, the default of a learner",
            "--limit N                   shows N rows instead of " + USUAL_ROWS,
            "--live                      shows it anew every two seconds, until Ctrl-C"), "top prefixes --by bytes");

    private static final Field MINUTE = new Field(Column.of("minute"), row -> row.minute().map(TopCommand::when).orElseGet(Cell::none));
    private static final Field CLIENT = new Field(Column.of("client"), row -> Cell.of(row.client()));
    private static final Field ADDRESS = new Field(Column.of("address"), row -> Cell.of(row.address()));
    private static final Field KIND = new Field(Column.of("kind"), row -> Cell.of(row.kind()));
    private static final Field RESOURCE = new Field(Column.forPrograms("resource"), row -> Cell.of(row.resource()));
    private static final List<Field> OF_CALLS = List.of(
            new Field(Column.of("calls"), row -> Cell.count(row.load().calls())),
            new Field(Column.of("refused"), row -> Cell.count(row.load().refused())),
            new Field(new Column("in", "requestBytes"), row -> Cell.bytes(row.load().requestBytes())),
            new Field(new Column("out", "responseBytes"), row -> Cell.bytes(row.load().responseBytes())),
            new Field(new Column("work", "workMillis"), row -> time(row.load().workMicros())),
            new Field(new Column("time", "timeMillis"), row -> time(row.load().timeMicros())),
            new Field(new Column("queued", "queuedMillis"), row -> time(row.load().queuedMicros())),
            new Field(Column.forPrograms("events"), row -> Cell.count(row.load().events())),
            new Field(new Column("watch", "eventBytes"), row -> Cell.bytes(row.load().eventBytes())));
    private static final List<Field> OF_CHANGES = List.of(
            new Field(Column.of("changes"), row -> Cell.count(row.load().calls())),
            new Field(Column.of("bytes"), row -> Cell.bytes(row.load().requestBytes())));

    private final Contracts contracts;
    private final LoadReports reports;

    private record Field(Column column, Function<LoadRow, Cell> value) {
    }

    @Activate
    public TopCommand(@Reference(target = Slot.TARGET) Contracts contracts) {
        super(HELP, BY + " MEASURE", FROM + " SOURCE", SINCE + " TIME...", UNTIL + " TIME...", LIMIT + " N", LIVE);
        this.contracts = contracts;
        reports = contracts.slot(LoadReports.class);
    }

    @Override
    public List<String> candidates(List<String> before) {
        if (before.isEmpty()) {
            return Stream.concat(words(View.values()).stream(), super.candidates(before).stream()).toList();
        }
        return switch (before.getLast()) {
            case BY -> words(Measure.values());
            case FROM -> words(Source.values());
            default -> super.candidates(before);
        };
    }

    @Override
    protected String run(CommandArguments arguments) throws InterruptedException {
        boolean live = arguments.flag(LIVE);
        Function<ZonedDateTime, Query> query = query(arguments);
        if (!contracts.awaitProvider(LoadReports.class)) {
            return arguments.answer(new Report().forPrograms("source", Cell.none()).remark(LoadReports.ABSENT));
        }
        while (true) {
            Report report = report(reports.report(query.apply(ZonedDateTime.now(ZoneId.systemDefault()))));
            if (!live) {
                return arguments.answer(report);
            }
            arguments.redraw(report);
            Thread.sleep(REFRESH);
        }
    }

    /** The query depends on the present, so that {@code --since 1m} moves with a live view. */
    private static Function<ZonedDateTime, Query> query(CommandArguments arguments) {
        Measure measure = arguments.option(BY).map(word -> choice(arguments, word, Measure.values())).orElse(Measure.WORK);
        Optional<Source> source = arguments.option(FROM).map(word -> choice(arguments, word, Source.values()));
        OptionalLong limit = arguments.number(LIMIT);
        Optional<String> since = timeOption(arguments, SINCE);
        Optional<String> until = timeOption(arguments, UNTIL);
        View view = arguments.next().map(word -> choice(arguments, word, View.values())).orElse(View.REQUESTS);
        arguments.end();
        return now -> {
            Instant to = until.flatMap(phrase -> Times.parse(phrase, now)).orElse(now.toInstant());
            Instant from = since.flatMap(phrase -> Times.parse(phrase, now)).orElse(to.minus(view.usualSpan()));
            return new Query(view, measure, source, from, to, (int) Math.min(limit.orElse(USUAL_ROWS), Integer.MAX_VALUE));
        };
    }

    private static Optional<String> timeOption(CommandArguments arguments, String option) {
        ZonedDateTime now = ZonedDateTime.now(ZoneId.systemDefault());
        Optional<String> phrase = arguments.phraseOption(option, words -> Times.parse(words, now).isPresent(), 0);
        if (phrase.isPresent() && Times.parse(phrase.get(), now).isEmpty()) {
            throw arguments.complaint(option + " takes a time such as " + Times.EXAMPLES + ", not " + phrase.get() + Durations.advice(phrase.get()));
        }
        return phrase;
    }

    private static <E extends Enum<E>> E choice(CommandArguments arguments, String word, E[] choices) {
        List<String> words = words(choices);
        if (!words.contains(word)) {
            throw arguments.complaint("does not know " + word + "; there are " + String.join(", ", words));
        }
        return choices[words.indexOf(word)];
    }

    private static List<String> words(Enum<?>[] choices) {
        return Stream.of(choices).map(choice -> choice.name().toLowerCase(Locale.ROOT)).toList();
    }

    private static Report report(LoadReport load) {
        boolean isLog = load.source() == Source.LOG;
        long calls = load.total().calls();
        long millis = Math.max(1_000, Duration.between(load.from(), load.to()).toMillis());
        Report report = new Report()
                .fact("source", Cell.of(load.source()).reads(isLog ? "the log: changes of keys through all members" : "the calls of this member"))
                .fact("span", "from", when(load.from()).reads(when(load.from()).text() + " to " + when(load.to()).text()))
                .forPrograms("to", when(load.to()))
                .fact(isLog ? "changes" : "calls", Cell.count(calls).reads(String.format(Locale.ROOT, "%,d (%,.1f a second)", calls, calls * 1e3 / millis)))
                .fact("ordered by", Cell.of(load.measure()))
                .table("rows", table(load), "There was no load in that time.")
                .forPrograms("notes", Cell.list(load.notes()));
        load.notes().forEach(report::remark);
        return report;
    }

    /** The last row is the rest, if there is any. Programs know it by its field {@code rest}. */
    private static Table table(LoadReport load) {
        List<Field> fields = new ArrayList<>(names(load));
        fields.addAll(load.source() == Source.LOG ? OF_CHANGES : OF_CALLS);
        Table table = new Table(Stream.concat(fields.stream().map(Field::column), Stream.of(Column.forPrograms("rest"))).toArray(Column[]::new));
        load.rows().forEach(row -> table.row(cells(fields, row, Cell.no())));
        if (!load.rest().equals(Load.NONE)) {
            Optional<String> none = Optional.empty();
            Cell[] cells = cells(fields, new LoadRow(Optional.empty(), none, none, none, none, none, load.rest()), Cell.yes());
            cells[0] = cells[0].reads("(the rest)");
            table.row(cells);
        }
        return table;
    }

    private static Cell[] cells(List<Field> fields, LoadRow row, Cell isRest) {
        return Stream.concat(fields.stream().map(field -> field.value().apply(row)), Stream.of(isRest)).toArray(Cell[]::new);
    }

    private static List<Field> names(LoadReport load) {
        boolean hasResources = load.rows().stream().anyMatch(row -> row.resource().isPresent());
        Field prefix = new Field(new Column(hasResources ? "resource or prefix" : "prefix", "prefix"), TopCommand::prefix);
        return switch (load.view()) {
            case REQUESTS -> load.source() == Source.LOG ? List.of(prefix, RESOURCE, KIND) : List.of(CLIENT, prefix, RESOURCE, KIND);
            case CLIENTS -> List.of(CLIENT);
            case CONNECTIONS -> List.of(CLIENT, ADDRESS);
            case PREFIXES -> List.of(prefix, RESOURCE);
            case KINDS -> List.of(KIND);
            case MINUTES -> List.of(MINUTE, CLIENT, prefix, RESOURCE, KIND);
        };
    }

    /** People read the name of a resource in the place of its prefix. */
    private static Cell prefix(LoadRow row) {
        return row.prefix().map(prefix -> Cell.of(prefix).reads(row.resource().orElse(prefix.isEmpty() ? "(any key)" : prefix))).orElseGet(Cell::none);
    }

    private static Cell when(Instant time) {
        return TimeFormat.when(time, Instant.now());
    }

    private static Cell time(long micros) {
        Duration time = Duration.of(micros, ChronoUnit.MICROS);
        return Cell.millis(time).reads(micros == 0 ? "0" : time.toSeconds() < 1 ? AmountFormat.millis(time) : AmountFormat.seconds(time));
    }
}
