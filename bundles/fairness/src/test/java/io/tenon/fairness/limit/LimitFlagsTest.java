package io.tenon.fairness.limit;

import static io.tenon.fairness.limit.Limit.UNLIMITED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.BadFlagException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LimitFlagsTest {

    @Test
    void ratesOfOneClientAreCombined() {
        assertEquals(List.of(new Limit("system:a=b", 100, 10_000_000), new Limit("*", UNLIMITED, 1 << 20), Limit.none("::1")),
                LimitFlags.rates("system:a=b=100/s, *=1MiB/s,system:a=b=10MB/s,::1=unlimited"));
        assertEquals(List.of(), LimitFlags.rates(""));
    }

    @Test
    void quotasHaveKeysOrBytes() {
        assertEquals(List.of(new Limit("/a/", 10, 1L << 30), new Limit("/b/", 0, UNLIMITED)), LimitFlags.quotas("/a/=10keys,/b/=0keys,/a/=1Gi"));
    }

    @Test
    void mistypedAddressIsRefusedUnlessItIsEscaped() {
        for (String value : List.of("10.0.0.1:2379=1/s", "localhost:2379=1/s", "10.0.0.0/33=1/s", "10.0.0.256=1/s")) {
            assertThrows(BadFlagException.class, () -> LimitFlags.rates(value), value);
        }
        assertEquals(List.of(new Limit("localhost:a", 1, UNLIMITED)), LimitFlags.rates("localhost\\x3aa=1/s"));
    }

    @Test
    void malformedRatesAreRefused() {
        for (String value : List.of("a", "a=", "=1/s", "a=100", "a=1MB", "a=10k/s", "a=0/s", "a=0B/s", "a=-1/s", "a=1/s,a=2/s", "a=unlimited,a=1/s",
                "a=1/s,a=1MB/s,a=2MB/s", "a=99999999999999999999/s", "a".repeat(LimitFlags.MAX_NAME_LENGTH + 1) + "=1/s")) {
            String message = assertThrows(BadFlagException.class, () -> LimitFlags.rates(value), value).getMessage();
            assertTrue(message.startsWith("--tenon-rate-limits: "), message);
        }
    }

    @Test
    void malformedQuotasAndModesAreRefused() {
        String many = IntStream.rangeClosed(0, LimitFlags.MAX_NAMES).mapToObj(number -> number + "=1key").collect(Collectors.joining(","));
        for (String value : List.of("/a/", "/a/=100", "/a/=10k", "/a/=1/s", "=1keys", "/a/=1keys,/a/=2keys", many)) {
            assertThrows(BadFlagException.class, () -> LimitFlags.quotas(value), value);
        }
        assertThrows(BadFlagException.class, () -> LimitFlags.mode("on"));
    }

    @Test
    void itemsThatWouldMatchNothingAreRefused() {
        for (String value : List.of("/a/=2keys\n/b/=2keys\n", "/a/=2keys /b/=2keys", "/a/=1GiB;/b/=2keys", "/a/*=2keys", "*=2keys", "\"/a/\"=2keys",
                "'/a/=2keys'", "- /a/=2keys", "/a/*.b=2keys", "/a/*/b/=2keys", "/a/ /b/=2keys", "/a/=100keys，/b/=500keys", "/a/=1keys/b/=2keys")) {
            assertThrows(BadFlagException.class, () -> LimitFlags.quotas(value), value);
        }
        for (String value : List.of("alice=100/s; bob=50/s", "alice=unlimited *=50/s", "batch-*=5/s", "batch=100/s|web=500/s",
                "web=500/s, # the nightly import 127.0.0.1=1/s", "a=1/s+b=2/s")) {
            assertThrows(BadFlagException.class, () -> LimitFlags.rates(value), value);
        }
        assertEquals(List.of("CN=Batch Jobs", "b"), LimitFlags.rates("CN=Batch Jobs=1/s,\r\n b = 1/s\n").stream().map(Limit::name).toList());
        assertEquals(List.of("/shard=1/", "/a=1k/"), LimitFlags.quotas("/shard=1/=1keys,/a\\x3d1k/=1keys").stream().map(Limit::name).toList());
    }
}
