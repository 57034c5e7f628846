package io.tenon.servers;

import java.util.regex.Pattern;

/** Recognizes the warnings that a healthy member logs on a busy machine. A test that forbids them would assert a time. */
public final class SlowMachine {
    private static final Pattern WARNING = Pattern.compile("apply request took too long|request stats|was paused|the start waits"
            + "|peer is unreachable|this member has no leader");

    private SlowMachine() {
    }

    public static boolean explains(String logLine) {
        return WARNING.matcher(logLine).find();
    }
}
