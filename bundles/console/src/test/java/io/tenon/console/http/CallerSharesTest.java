package io.tenon.console.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class CallerSharesTest {
    private final CallerShares shares = new CallerShares("watches", 4, 3, 2);

    private String refusal(Optional<String> user) {
        return assertThrows(ApiException.class, () -> shares.take(user)).getMessage().split(";")[0];
    }

    @Test
    void usersLeaveSharesToOneAnotherAndToRoot() {
        Runnable first = shares.take(Optional.of("alice"));
        shares.take(Optional.of("alice"));
        assertEquals("this user has 2 open watches already", refusal(Optional.of("alice")));
        shares.take(Optional.of("bob"));
        assertEquals("the users without the role root have 3 open watches already", refusal(Optional.of("bob")));
        shares.take(Optional.empty());
        assertEquals("this port has 4 open watches already", refusal(Optional.empty()));
        first.run();
        shares.take(Optional.of("alice"));
    }
}
