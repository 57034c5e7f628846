package io.tenon.console.http;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.eclipse.jetty.http.HttpStatus;

/** Limits how many things of one kind a port has open. One user cannot take them from the others, and limited users cannot take them from root. Thread-safe. */
final class CallerShares {
    private final String name;
    private final int maxOfAll;
    private final int maxOfLimitedUsers;
    private final int maxOfOneUser;
    /** Has no zeros. */
    private final Map<String, Integer> byLimitedUser = new HashMap<>();
    private int ofAll;
    private int ofLimitedUsers;

    /** @param name of the things, in the plural */
    CallerShares(String name, int maxOfAll, int maxOfLimitedUsers, int maxOfOneUser) {
        this.name = name;
        this.maxOfAll = maxOfAll;
        this.maxOfLimitedUsers = maxOfLimitedUsers;
        this.maxOfOneUser = maxOfOneUser;
    }

    /**
     * Takes one, and returns the action that gives it back.
     *
     * @param limitedUser empty for a caller without a share of its own
     * @throws ApiException a limit is reached
     */
    synchronized Runnable take(Optional<String> limitedUser) {
        if (limitedUser.isPresent()) {
            check(byLimitedUser.getOrDefault(limitedUser.get(), 0), maxOfOneUser, "this user has");
            check(ofLimitedUsers, maxOfLimitedUsers, "the users without the role root have");
        }
        check(ofAll, maxOfAll, "this port has");
        count(limitedUser, 1);
        return () -> count(limitedUser, -1);
    }

    private void check(int open, int max, String subject) {
        if (open >= max) {
            throw new ApiException(HttpStatus.SERVICE_UNAVAILABLE_503, subject + " " + max + " open " + name + " already; try again when one has ended");
        }
    }

    private synchronized void count(Optional<String> limitedUser, int change) {
        ofAll += change;
        limitedUser.ifPresent(user -> {
            ofLimitedUsers += change;
            byLimitedUser.merge(user, change, (before, _) -> before + change == 0 ? null : before + change);
        });
    }
}
