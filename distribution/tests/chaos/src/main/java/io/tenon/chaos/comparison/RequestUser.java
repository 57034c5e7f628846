package io.tenon.chaos.comparison;

/**
 * The sender of a request while there are users; without users all requests are anonymous.
 *
 * @param user  to log in as; empty for none
 * @param token of the user to send
 */
public record RequestUser(String user, Token token) {
    public static final RequestUser NOBODY = new RequestUser("", Token.NONE);
    public static final RequestUser ROOT = new RequestUser("root", Token.NEW);
    static final RequestUser OLD_ROOT = new RequestUser("root", Token.FIRST);

    /** Tokens of a user. A signed one names the revision of users and roles that it was made at. */
    public enum Token {
        NONE,
        /** Made for this request. */
        NEW,
        /** The user's first one in this script, even if permissions have changed since. */
        FIRST,
        /** A token that no member has issued. */
        FORGED
    }

    static RequestUser any(RequestValues random) {
        int roll = random.below(100);
        if (roll < 60) {
            return ROOT;
        } else if (roll < 72) {
            return OLD_ROOT;
        } else if (roll < 92) {
            return new RequestUser(random.one("ann", "bob"), random.one(Token.NEW, Token.FIRST));
        }
        return roll < 97 ? NOBODY : new RequestUser("ann", Token.FORGED);
    }

    @Override
    public String toString() {
        return switch (token) {
            case NONE -> "nobody";
            case NEW -> user;
            case FIRST -> user + " with an old token";
            case FORGED -> user + " with a forged token";
        };
    }
}
