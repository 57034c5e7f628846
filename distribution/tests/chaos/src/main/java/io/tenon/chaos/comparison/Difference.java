package io.tenon.chaos.comparison;

import java.util.Map;

/**
 * A difference between members.
 *
 * @param subject the compared part of their data
 * @param answers of each member by its name
 */
record Difference(String subject, Map<String, String> answers) {

    /** The same difference, found after an event. */
    Difference after(String event) {
        return new Difference(subject + ", after " + event, answers);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(subject);
        answers.forEach((member, answer) -> text.append(System.lineSeparator()).append("  ").append(member).append(": ").append(answer));
        return text.toString();
    }
}
