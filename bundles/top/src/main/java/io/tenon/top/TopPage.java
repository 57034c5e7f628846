package io.tenon.top;

import io.tenon.api.RefusedException;
import io.tenon.api.call.LoadReports;
import io.tenon.api.call.LoadReports.Measure;
import io.tenon.api.call.LoadReports.Query;
import io.tenon.api.call.LoadReports.Source;
import io.tenon.api.call.LoadReports.View;
import io.tenon.api.contract.Contracts;
import io.tenon.api.text.Durations;
import io.tenon.commands.Times;
import io.tenon.spi.console.PageSource;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The page Load of the console. Its parameters are {@code view}, {@code by}, {@code from}, {@code since} and {@code until}, as in the shell. Thread-safe. */
final class TopPage implements PageSource {
    private static final int MAX_ROWS = 25;

    private final LoadReports reports;

    TopPage(Contracts contracts) {
        reports = contracts.slot(LoadReports.class);
    }

    @Override
    public String name() {
        return "top";
    }

    @Override
    public String title() {
        return "Load";
    }

    @Override
    public String script() {
        try (InputStream script = TopPage.class.getResourceAsStream("page.js")) {
            return new String(script.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException failure) {
            throw new UncheckedIOException("the script of the page top cannot be read from its bundle", failure);
        }
    }

    @Override
    public Object data(Map<String, String> query) {
        ZonedDateTime now = ZonedDateTime.now(ZoneId.systemDefault());
        View view = choice(query, "view", View.values()).orElse(View.REQUESTS);
        Instant to = time(query, "until", now).orElse(now.toInstant());
        Instant from = time(query, "since", now).orElse(to.minus(view.usualSpan()));
        try {
            return reports.report(new Query(view, choice(query, "by", Measure.values()).orElse(Measure.WORK), choice(query, "from", Source.values()), from, to,
                    MAX_ROWS));
        } catch (RefusedException refused) {
            throw new IllegalArgumentException(refused.refusal().text(), refused);
        }
    }

    private static <E extends Enum<E>> Optional<E> choice(Map<String, String> query, String name, E[] choices) {
        return Optional.ofNullable(query.get(name)).map(word -> Stream.of(choices).filter(choice -> choice.name().equalsIgnoreCase(word)).findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the parameter " + name + " has an unknown value")));
    }

    private static Optional<Instant> time(Map<String, String> query, String name, ZonedDateTime now) {
        return Optional.ofNullable(query.get(name)).map(word -> Times.parse(word, now)
                .orElseThrow(() -> new IllegalArgumentException("the parameter " + name + " takes a time, such as " + Times.EXAMPLES + Durations.advice(word))));
    }
}
