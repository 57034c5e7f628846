package io.tenon.shell.command;

import io.tenon.shell.text.Cell;
import io.tenon.shell.text.Report;

/** Whether a change survives the node's next start, as the answer of its command says it. */
enum Permanence {
    /** The next start has the same result without a kept choice. */
    AS_CONFIGURED(""),
    KEPT("This choice is kept across restarts; 'choices' lists it."),
    TEMPORARY("This change ends at the node's next start; --keep makes it last."),
    /** The command cannot keep this change. */
    ALWAYS_TEMPORARY("This change ends at the node's next start.");

    private final String sentence;

    Permanence(String sentence) {
        this.sentence = sentence;
    }

    /** Adds a line for people. */
    String addTo(String answer) {
        return sentence.isEmpty() ? answer : answer + "\n" + sentence;
    }

    /** Adds a field for programs. */
    Report addTo(Report report) {
        return report.forPrograms("temporary", this == TEMPORARY || this == ALWAYS_TEMPORARY ? Cell.yes() : Cell.no());
    }
}
