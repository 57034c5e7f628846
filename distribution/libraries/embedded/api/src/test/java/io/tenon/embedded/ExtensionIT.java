package io.tenon.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.TestInstance;

/** {@link TenonTest} with one instance for all tests, which keeps its cluster and its client. */
@TenonTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ExtensionIT {
    private final Tenon etcd;
    private final TextClient client;

    ExtensionIT(Tenon etcd) {
        this.etcd = etcd;
        client = new TextClient(etcd.endpoint());
    }

    @AfterAll
    void close() {
        client.close();
    }

    private void requireEmptyAndFill() {
        assertEquals(List.of(), client.keys());
        client.put("a");
    }

    @RepeatedTest(2)
    void clusterOutlastsAnInterruptedTest(Tenon given) {
        assertEquals(etcd, given);
        requireEmptyAndFill();
        Thread.currentThread().interrupt();
    }

    @Nested
    @TenonTest(reset = false)
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    class WithOwnSettings {
        @BeforeAll
        void fill(Tenon own) {
            try (var first = new TextClient(own.endpoint())) {
                first.put("of the start");
            }
        }

        @RepeatedTest(2)
        void onlyTheOuterClusterIsReset(Tenon own) {
            assertNotEquals(etcd, own);
            assertEquals(own.endpoint(), System.getProperty("tenon.endpoints"));
            requireEmptyAndFill();
            try (var later = new TextClient(own.endpoint())) {
                assertEquals(List.of("of the start"), later.keys());
            }
        }
    }
}
