package io.tenon.chaos.swap;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The planned start and the end of every request in a stretch of time. Thread-safe. */
final class RequestTimings {
    private final List<Request> requests = new ArrayList<>();
    private final Map<String, Long> failures = new TreeMap<>();
    private final List<String> wrong = new ArrayList<>();

    /**
     * @param member    asked
     * @param dueNanos  the planned start, even if the client was late
     * @param doneNanos when its answer arrived
     */
    record Request(int member, boolean write, long dueNanos, long doneNanos) {
    }

    /**
     * The figures of a stretch.
     *
     * @param p99Micros     from the moment a request was due
     * @param silence       the longest time in which no member answered a write
     * @param memberSilence the longest such time of any single member; the others may have answered
     */
    record Summary(long requests, long failed, long p50Micros, long p99Micros, long longestMicros, Silence silence, Silence memberSilence) {
    }

    /** A time without answers. */
    record Silence(long fromNanos, long nanos) {

        Silence longer(Silence other) {
            return other.nanos > nanos ? other : this;
        }
    }

    synchronized void ended(Request request) {
        requests.add(request);
    }

    synchronized void failed(String reason) {
        failures.merge(reason, 1L, Long::sum);
    }

    synchronized void wrong(String what) {
        wrong.add(what);
    }

    synchronized Map<String, Long> failures() {
        return new TreeMap<>(failures);
    }

    synchronized List<String> wrong() {
        return List.copyOf(wrong);
    }

    /** The summary of the requests that were due in a time. */
    synchronized Summary between(long fromNanos, long toNanos) {
        List<Request> due = requests.stream().filter(request -> request.dueNanos - fromNanos >= 0 && request.dueNanos - toNanos < 0).toList();
        long[] nanos = due.stream().mapToLong(request -> request.doneNanos - request.dueNanos).sorted().toArray();
        long failed = failures.values().stream().mapToLong(Long::longValue).sum();
        List<Request> writes = due.stream().filter(Request::write).toList();
        // Includes a member that answers no write at all.
        Silence memberSilence = due.stream()
                .collect(Collectors.groupingBy(Request::member, Collectors.filtering(Request::write, Collectors.toList()))).values().stream()
                .map(ofMember -> silence(ofMember, fromNanos, toNanos)).reduce(new Silence(fromNanos, 0), Silence::longer);
        return new Summary(nanos.length, failed, at(nanos, 0.5) / 1_000, at(nanos, 0.99) / 1_000, at(nanos, 1) / 1_000,
                silence(writes, fromNanos, toNanos), memberSilence);
    }

    private static long at(long[] sorted, double share) {
        return sorted.length == 0 ? 0 : sorted[Math.min(sorted.length - 1, (int) (sorted.length * share))];
    }

    private static Silence silence(List<Request> writes, long fromNanos, long toNanos) {
        Silence longest = new Silence(fromNanos, 0);
        long last = fromNanos;
        for (long done : writes.stream().mapToLong(Request::doneNanos).filter(nanos -> nanos - toNanos < 0).sorted().toArray()) {
            longest = longest.longer(new Silence(last, done - last));
            last = done;
        }
        return longest.longer(new Silence(last, toNanos - last));
    }
}
