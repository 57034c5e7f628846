package io.tenon.embedded.host;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** The last log lines of one member, through all its restarts. Thread-safe. */
final class MemberLog {
    private static final int MAX_LINES = 5_000;
    /** Enough for a stack trace. */
    private static final int MAX_LINE_CHARS = 8_000;

    private final String memberName;
    private final Deque<String> lines = new ArrayDeque<>();

    MemberLog(String memberName) {
        this.memberName = memberName;
    }

    String memberName() {
        return memberName;
    }

    synchronized void add(String level, String text) {
        if (lines.size() == MAX_LINES) {
            lines.removeFirst();
        }
        lines.addLast(Instant.now() + " " + level + " " + text.substring(0, Math.min(text.length(), MAX_LINE_CHARS)));
    }

    /** The oldest comes first. */
    synchronized List<String> lines() {
        return List.copyOf(lines);
    }
}
