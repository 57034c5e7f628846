package io.tenon.console.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LoginsTest {
    private final Logins logins = new Logins();

    /** Two logins within a second get the same JWT. */
    @Test
    void logoutEndsOnlyItsOwnLogin() {
        String first = logins.begin("alice", "jwt");
        String second = logins.begin("alice", "jwt");
        logins.end(first);
        assertEquals(List.of("", "jwt", ""), Stream.of(first, second, "jwt").map(logins::etcdToken).toList());
    }

    @Test
    void manyLoginsOfOneUserEndOnlyHerOldest() {
        String root = logins.begin("root", "his");
        List<String> alice = IntStream.range(0, Logins.MAX_LOGINS).mapToObj(_ -> logins.begin("alice", "hers")).toList();
        assertEquals(List.of("his", "", "hers"), Stream.of(root, alice.get(0), alice.get(1)).map(logins::etcdToken).toList());
    }
}
