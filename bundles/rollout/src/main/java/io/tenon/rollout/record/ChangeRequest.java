package io.tenon.rollout.record;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A change that an operator asks for.
 *
 * @param id            unique for each command
 * @param author        the operator and the member of the shell, such as {@code unix:alice at m1}
 * @param command       the command without its options, for the history
 * @param number        the number that the rollout gets: one more than that of the last one. So of two competing requests, only one can begin
 * @param observeMillis how long each member is observed; empty for the default of the change's {@link ChangeImpact}
 * @param without       the names of the members that take no part. They adopt the result when they can
 * @param undoes        the number of the rollout that this one takes back; 0 if there is none
 * @param pauses        true if the rollout waits for an operator after the first member that has changed
 */
public record ChangeRequest(String id, String author, String command, long number, List<ChoiceEdit> edits, Optional<Long> observeMillis, List<String> without,
                            long undoes, boolean pauses) {
    public static final int MAX_CHARS = 256 << 10;

    public ChangeRequest {
        Objects.requireNonNull(id, "id");
        Objects.requireNonNull(author, "author");
        Objects.requireNonNull(command, "command");
        Objects.requireNonNull(observeMillis, "observeMillis");
        edits = List.copyOf(edits);
        without = List.copyOf(without);
        if (edits.size() > 2 * ClusterChoices.MAX_ENTRIES) {
            throw new IllegalArgumentException("a rollout can change " + 2 * ClusterChoices.MAX_ENTRIES + " choices, not " + edits.size());
        } else if (sizeChars(command, edits) > MAX_CHARS) {
            throw new IllegalArgumentException("the values of a rollout can have " + MAX_CHARS + " characters, not " + sizeChars(command, edits));
        }
    }

    private static long sizeChars(String command, List<ChoiceEdit> edits) {
        return command.length() + edits.stream().mapToLong(edit -> edit.subject().name().length() + edit.member().length()
                + edit.before().map(String::length).orElse(0) + edit.after().map(String::length).orElse(0)).sum();
    }

    /** The length of the texts that an operator can make long. */
    public long sizeChars() {
        return sizeChars(command, edits);
    }

    public ChangeRequest by(String otherAuthor) {
        return new ChangeRequest(id, otherAuthor, command, number, edits, observeMillis, without, undoes, pauses);
    }

    public ChangeRequest skipping(List<String> more) {
        return new ChangeRequest(id, author, command, number, edits, observeMillis, Stream.concat(without.stream(), more.stream()).toList(), undoes, pauses);
    }

    public ChangeRequest withEdits(List<ChoiceEdit> other) {
        return new ChangeRequest(id, author, command, number, other, observeMillis, without, undoes, pauses);
    }
}
