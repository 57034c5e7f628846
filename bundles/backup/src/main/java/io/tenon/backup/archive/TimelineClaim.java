package io.tenon.backup.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Lets at most one process begin a timeline of a given name. Two clusters with one id choose the same name, and a target has no conditional put. So each
 * process stores a claim and then lists the claims: of any two, the later one sees the other. The one with the higher name gives way, which is the mutual
 * exclusion of Burns and Lynch. The claim of the winner stays. Used by one thread; blocks.
 */
public final class TimelineClaim {
    private static final String CLAIMS = "claims/";
    private static final int MAX_CLAIMS = 1_000;

    private final String prefix;
    /** A deletion that has failed may still arrive, so no name is stored again after one. */
    private int withdrawals;
    /** A start that has failed may still arrive, so the winner never gives way. */
    private Optional<Timeline.Name> won = Optional.empty();

    /** @param token differs from that of every other process; it has only digits, lower-case letters and hyphens */
    public TimelineClaim(String token) {
        prefix = CLAIMS + token + ".";
    }

    /** True if this process may begin the timeline. Otherwise another one has a claim, and the caller may try again later. */
    public boolean acquire(Timeline timeline) throws IOException {
        if (won.equals(Optional.of(timeline.name()))) {
            return true;
        }
        List<String> claims = list(timeline);
        if (!hasLowerRival(claims)) {
            BackupStore.await(timeline.put(prefix + withdrawals, new byte[0]));
            claims = list(timeline);
        }
        List<String> own = claims.stream().filter(claim -> claim.startsWith(prefix)).toList();
        if (hasLowerRival(claims)) {
            withdrawals++;
            timeline.delete(own);
            return false;
        }
        won = own.size() == claims.size() ? Optional.of(timeline.name()) : Optional.empty();
        return won.isPresent();
    }

    private boolean hasLowerRival(List<String> claims) {
        return claims.stream().anyMatch(claim -> claim.compareTo(prefix) < 0);
    }

    private static List<String> list(Timeline timeline) throws IOException {
        List<String> claims = new ArrayList<>();
        timeline.objects(CLAIMS, claim -> claims.add(claim) && claims.size() < MAX_CLAIMS);
        return claims;
    }
}
