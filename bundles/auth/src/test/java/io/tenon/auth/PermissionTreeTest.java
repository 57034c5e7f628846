package io.tenon.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.auth.PermissionTree.Order;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Ranges whose end is not after their key. */
class PermissionTreeTest {

    @Test
    void answersAreThoseOfEtcd() throws IOException {
        List<String> recorded;
        try (var stream = getClass().getResourceAsStream("/empty-ranges.txt")) {
            recorded = new String(stream.readAllBytes(), StandardCharsets.UTF_8).lines().filter(line -> !line.startsWith("#")).toList();
        }
        assertFalse(recorded.isEmpty());
        for (String line : recorded) {
            String permissions = line.substring(0, line.indexOf(" | "));
            assertEquals(line, permissions + " | " + answers(granted(permissions)));
        }
    }

    @Test
    void userWithoutPermissionsIsDenied() {
        assertFalse(new KeyIntervals.Builder().build().covers(key('b'), key('a'), Order.BY_BEGIN));
    }

    @Test
    void permissionsWithOneBeginningAreOrderedByEndFrom37() {
        assertTrue(granted("ab ad ac").covers(key('c'), key('a'), Order.BY_BEGIN));
        assertFalse(granted("ab ad ac").covers(key('c'), key('a'), Order.BY_BEGIN_AND_END));
        assertTrue(granted("ab a* ac ad").covers(key('b'), key('a'), Order.BY_BEGIN_AND_END));
        assertFalse(granted("a* ab ac").covers(key('c'), key('a'), Order.BY_BEGIN_AND_END));
    }

    private static KeyIntervals granted(String permissions) {
        KeyIntervals.Builder builder = new KeyIntervals.Builder();
        for (String permission : permissions.split(" ", -1)) {
            builder.add(KeyIntervals.interval(key(permission.charAt(0)), ByteString.copyFromUtf8(permission.substring(1).replace('*', '\0'))));
        }
        return builder.build();
    }

    private static String answers(KeyIntervals granted) {
        return IntStream.rangeClosed('a', 'l')
                .mapToObj(from -> IntStream.rangeClosed('a', from).mapToObj(end -> granted.covers(key(from), key(end), Order.BY_BEGIN) ? "+" : "-")
                        .collect(Collectors.joining()))
                .collect(Collectors.joining(" "));
    }

    private static ByteString key(int letter) {
        return ByteString.copyFromUtf8(Character.toString(letter));
    }
}
