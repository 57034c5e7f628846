package io.tenon.members;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Counts the points at which a member may crash, and makes it crash at one of them once it is armed. */
final class CrashPoints {
    private final Runnable copyOfDisk;
    private final List<String> passed = new ArrayList<>();
    private boolean armed;
    private int crashAt;
    private Optional<String> crashed = Optional.empty();

    /** @param copyOfDisk keeps what the disk has at the moment of the crash */
    CrashPoints(Runnable copyOfDisk) {
        this.copyOfDisk = copyOfDisk;
    }

    /** @param at number of the place, from 1 on; 0 for none */
    void arm(int at) {
        armed = true;
        crashAt = at;
    }

    void pass(String where) {
        crashed.ifPresent(before -> {
            throw new Crash(before);
        });
        if (!armed) {
            return;
        }
        passed.add(where);
        if (passed.size() == crashAt) {
            copyOfDisk.run();
            crashed = Optional.of(where);
            throw new Crash(where);
        }
    }

    List<String> passed() {
        return passed;
    }

    Optional<String> crashed() {
        return crashed;
    }

    /** A member's process ends here: what its disk has now is all that is left. An error, so that code that handles exceptions does not catch it. */
    static final class Crash extends Error {
        private static final long serialVersionUID = 1L;

        Crash(String where) {
            super(where, null, false, false);
        }
    }
}
