package io.tenon.api.call;

import io.tenon.api.contract.Contract;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/** Says which clients, prefixes and kinds of request cause the load (ADR 72). Provided by the bundle {@code top}, which a node may lack. Thread-safe. */
@ProviderType
@Contract(absent = LoadReports.ABSENT)
public interface LoadReports {
    /** For the operator of a node without a provider. */
    String ABSENT = "This member does not record its load, because the bundle top does not run, or --tenon-top is false.";

    /**
     * Returns the heaviest rows of a span of time. Reading the log blocks for a few seconds at most, so no loop calls this.
     *
     * @throws io.tenon.api.RefusedException the span is empty or not recorded, or the source does not have this view; the message says which
     */
    LoadReport report(Query query);

    /** What a row stands for. */
    enum View {
        /** One kind of request of one client for one prefix. */
        REQUESTS,
        CLIENTS,
        CONNECTIONS,
        PREFIXES,
        KINDS,
        /** The heaviest row of {@link #REQUESTS} in each minute. The rows are in the order of time, and are not limited. */
        MINUTES;

        /** The span of a report for an operator who has named none. */
        public Duration usualSpan() {
            return this == MINUTES ? Duration.ofHours(1) : Duration.ofSeconds(10);
        }
    }

    /** What makes a row heavy. */
    enum Measure {
        CALLS,
        /** The bytes of requests and answers together. */
        BYTES,
        TIME,
        /** The bytes of events. */
        WATCH,
        WORK
    }

    /** Where the numbers come from. */
    enum Source {
        /** The calls that this member has served. */
        MEMBER,
        /** The changes of keys, through whichever member they were made. A change counts as a call, and its key and value as the request. */
        LOG
    }

    /**
     * Asks for the span {@code [from, to)}.
     *
     * @param source  if empty, a learner uses the log for the views that the log has, and a voter its own calls
     * @param maxRows at least 1
     */
    record Query(View view, Measure measure, Optional<Source> source, Instant from, Instant to, int maxRows) {
    }

    /**
     * The answer to a query.
     *
     * @param measure the order of the rows; the log knows only calls and bytes
     * @param from    the span that was counted, which is rounded to the recorded steps and ends where the records do
     * @param rows    heaviest first
     * @param rest    all that is in no row, so that the rows and the rest add up to the exact total
     * @param notes   sentences that say what the report cannot know
     */
    record LoadReport(View view, Measure measure, Source source, Instant from, Instant to, List<LoadRow> rows, Load rest, Load total, List<String> notes) {
    }

    /**
     * One origin of load. The parts that the view does not tell apart are empty.
     *
     * @param client   as {@link Client#name}, shortened if it is long. It may contain control characters
     * @param prefix   printable ASCII, with {@code \xNN} for other bytes and a doubled backslash; "" stands for any key. Absent for calls without keys
     * @param resource the resource of Kubernetes that is stored below the prefix, as kubectl names it; {@code pods in /a} if its root is not {@code /registry}
     * @param kind     such as {@code list Range}
     * @param load     never too high. It is too low if the row was not among the heaviest for a part of the span
     */
    record LoadRow(Optional<Instant> minute, Optional<String> client, Optional<String> address, Optional<String> prefix, Optional<String> resource,
                   Optional<String> kind, Load load) {
    }

    /**
     * Sums over calls, each of which counts when it ends.
     *
     * @param refused      the calls that have ended with an error
     * @param timeMicros   from arrival to end
     * @param queuedMicros the part of that time for which filters have delayed the calls
     * @param workMicros   the time for which the calls have kept threads of the member busy; it is partly estimated (ADR 72)
     */
    record Load(long calls, long refused, long requestBytes, long responseBytes, long timeMicros, long queuedMicros, long events, long eventBytes,
                long workMicros) {
        /** No calls and no events. */
        public static final Load NONE = new Load(0, 0, 0, 0, 0, 0, 0, 0, 0);
    }
}
