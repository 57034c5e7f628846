package io.tenon.history;

import io.tenon.api.RefusedException;
import io.tenon.api.history.ChangeAuthors;
import io.tenon.api.history.DeletionAuthors;
import io.tenon.api.history.DeletionAuthors.Clients;
import io.tenon.api.kv.KeyHistory;
import io.tenon.history.DeletedGroups.Group;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** Finds the clients behind recorded deletions. The console asks every few seconds, so the answers are kept. Thread-safe; blocks for some seconds. */
final class GroupAuthors {
    /** No further question begins after this time. The next call continues with the remaining deletions. */
    private static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(5);
    /** An incomplete answer is kept so long, because a member may come back. */
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(10);
    /** After this age, records that no member has do not arrive any more. */
    private static final Duration SETTLED_AGE = Duration.ofMinutes(2);
    private static final String UNFINISHED = "the search for authors is not finished, and continues when the command is repeated";

    private final ChangeAuthors authors;
    private final KeyHistory history;
    /** By the number of a recorded deletion. */
    private final Map<Long, Answer> answers = new ConcurrentHashMap<>();

    /** @param keys of the group when it was asked for; it may have grown since */
    private record Answer(long keys, Optional<Clients> clients, List<String> gaps, long nanos, boolean isFinal) {

        boolean holdsFor(Group group) {
            return keys == group.keys() && (isFinal || System.nanoTime() - nanos < RETRY_TIMEOUT.toNanos());
        }
    }

    GroupAuthors(ChangeAuthors authors, KeyHistory history) {
        this.authors = authors;
        this.history = history;
    }

    /** As {@link ChangeAuthors#find}, but a refusal is a gap: a list of deletions or versions is useful without its authors. */
    Optional<ChangeAuthors.Found> find(SortedSet<Long> revisions) throws InterruptedException {
        try {
            return authors.find(revisions);
        } catch (RefusedException refused) {
            return Optional.of(new ChangeAuthors.Found(Map.of(), List.of("the audit log cannot be searched: " + refused.refusal().text())));
        }
    }

    DeletionAuthors of(List<Long> numbers, RecorderThread.Opened records) throws InterruptedException {
        Map<Long, Group> recorded = records.recorder().groups().stream().collect(Collectors.toMap(Group::number, Function.identity()));
        answers.keySet().retainAll(recorded.keySet());
        List<Group> groups = numbers.stream().filter(recorded::containsKey).map(recorded::get).toList();
        if (!new Search(records).run(groups.stream().filter(group -> answer(group).isEmpty()).toList())) {
            return DeletionAuthors.NONE;
        }
        Map<Long, Clients> byNumber = new HashMap<>();
        Set<String> gaps = new LinkedHashSet<>();
        for (Group group : groups) {
            Optional<Answer> answer = Optional.ofNullable(answers.get(group.number())).filter(kept -> kept.keys == group.keys());
            answer.flatMap(Answer::clients).ifPresent(clients -> byNumber.put(group.number(), clients));
            gaps.addAll(answer.map(Answer::gaps).orElse(List.of(UNFINISHED)));
        }
        return new DeletionAuthors(byNumber, List.copyOf(gaps));
    }

    private Optional<Answer> answer(Group group) {
        return Optional.ofNullable(answers.get(group.number())).filter(kept -> kept.holdsFor(group));
    }

    private final class Search {
        private final RecorderThread.Opened records;
        private final long deadlineNanos = System.nanoTime() + SEARCH_TIMEOUT.toNanos();
        private final Set<String> gaps = new LinkedHashSet<>();
        private boolean hasLog = true;

        Search(RecorderThread.Opened records) {
            this.records = records;
        }

        /** Returns false without an audit log. The other revisions of a group are read only if its first or last one has an author. */
        boolean run(List<Group> groups) throws InterruptedException {
            for (int from = 0; from < groups.size() && hasTime(); from += ChangeAuthors.MAX_REVISIONS / 2) {
                List<Group> page = groups.subList(from, Math.min(groups.size(), from + ChangeAuthors.MAX_REVISIONS / 2));
                Map<Long, String> ofEnds = ask(page.stream().flatMap(group -> ends(group).stream()).toList());
                if (!hasLog) {
                    return false;
                }
                List<Group> longer = new ArrayList<>();
                for (Group group : page) {
                    if (revisionCount(group) > ends(group).size() && ends(group).stream().anyMatch(ofEnds::containsKey)) {
                        longer.add(group);
                    } else {
                        keep(group, ends(group), ofEnds);
                    }
                }
                askForAllRevisions(longer);
            }
            return hasLog;
        }

        private void askForAllRevisions(List<Group> groups) throws InterruptedException {
            GroupIndex index = records.recorder().index();
            Map<Group, List<Long>> batch = new LinkedHashMap<>();
            long size = 0;
            for (int at = 0; at < groups.size() && hasTime(); at++) {
                List<Long> revisions = revisions(groups.get(at), index);
                batch.put(groups.get(at), revisions);
                size += revisions.size();
                if (size >= ChangeAuthors.MAX_REVISIONS) {
                    askAndKeep(batch);
                    size = 0;
                }
            }
            askAndKeep(batch);
        }

        private void askAndKeep(Map<Group, List<Long>> batch) throws InterruptedException {
            Map<Long, String> clients = ask(batch.values().stream().flatMap(List::stream).toList());
            batch.forEach((group, revisions) -> keep(group, revisions, clients));
            batch.clear();
        }

        private boolean hasTime() {
            return System.nanoTime() - deadlineNanos < 0;
        }

        /** The names of the known clients, by revision. */
        private Map<Long, String> ask(List<Long> revisions) throws InterruptedException {
            Map<Long, String> clients = new HashMap<>();
            for (int from = 0; from < revisions.size() && hasLog; from += ChangeAuthors.MAX_REVISIONS) {
                if (from > 0 && !hasTime()) {
                    gaps.add("a deletion has too many revisions to find all of their authors in time");
                    break;
                }
                Optional<ChangeAuthors.Found> found =
                        find(new TreeSet<>(revisions.subList(from, Math.min(revisions.size(), from + ChangeAuthors.MAX_REVISIONS))));
                hasLog = found.isPresent();
                found.ifPresent(answer -> {
                    answer.authors().forEach((revision, author) -> clients.put(revision, author.client()));
                    gaps.addAll(answer.gaps());
                });
            }
            return clients;
        }

        private void keep(Group group, Collection<Long> revisions, Map<Long, String> clients) {
            List<String> names = revisions.stream().filter(clients::containsKey).map(clients::get).distinct().sorted().limit(DeletionAuthors.MAX_NAMES)
                    .toList();
            boolean isComplete = revisions.size() >= revisionCount(group) && revisions.stream().allMatch(clients::containsKey);
            boolean isSettled = hasLog && gaps.isEmpty() && Instant.ofEpochSecond(group.seconds()).plus(SETTLED_AGE).isBefore(Instant.now());
            answers.put(group.number(), new Answer(group.keys(), names.isEmpty() ? Optional.empty() : Optional.of(new Clients(names, isComplete)),
                    isComplete ? List.of() : List.copyOf(gaps), System.nanoTime(), isComplete || isSettled));
        }

        /** Single keys have no list of their revisions, so these are taken from their values. Some may be gone. */
        private List<Long> revisions(Group group, GroupIndex index) {
            if (group.cause().isPresent()) {
                return Arrays.stream(group.cause().get().revisions().toArray()).boxed().toList();
            }
            if (group.keys() == group.lastRevision() - group.firstRevision() + 1) {
                return LongStream.rangeClosed(group.firstRevision(), group.lastRevision()).boxed().toList();
            }
            Set<Long> revisions = new TreeSet<>(ends(group));
            try (DeletedValues values = new DeletedValues(history, records.bin(), group.firstRevision(), group.lastRevision())) {
                values.forEachRemaining(deleted -> {
                    if (index.contains(group, deleted.place().revision(), DeletionRecorder.keyValue(deleted).getKey())) {
                        revisions.add(deleted.place().revision());
                    }
                });
            } catch (IOException | UncheckedIOException | RefusedException failure) {
                gaps.add("the revisions of a deletion cannot be read: " + failure.getMessage());
            }
            return List.copyOf(revisions);
        }
    }

    private static List<Long> ends(Group group) {
        return LongStream.of(group.firstRevision(), group.lastRevision()).distinct().boxed().toList();
    }

    private static long revisionCount(Group group) {
        return group.cause().map(cause -> (long) cause.revisions().count()).orElse(group.isOfSingleKeys() ? group.keys() : 1);
    }
}
