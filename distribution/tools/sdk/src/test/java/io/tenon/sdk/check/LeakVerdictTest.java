package io.tenon.sdk.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeakVerdictTest {
    private static final String FINALIZER = "org.library.ref.Queue$1.<init> the finalizer";

    private static String rejection(List<String> accepted, String... threads) {
        return assertThrows(RejectedJarException.class, () -> new LeakVerdict(accepted, 3).judge(List.of(threads), 3)).getMessage();
    }

    @ParameterizedTest
    @ValueSource(strings = {"org.library", "org.library.ref.Queue"})
    void acceptedThreadAndItsLoadersAreNoted(String code) throws RejectedJarException {
        assertEquals(List.of("accepted leak: the thread the finalizer, which org.library.ref.Queue$1.<init> started", "class loaders still in memory: 3 of 3"),
                new LeakVerdict(List.of(code), 3).judge(List.of(FINALIZER), 3));
    }

    @ParameterizedTest
    @ValueSource(strings = {"org.lib", "class-loader"})
    void otherThreadIsRejectedWithItsOption(String code) {
        assertTrue(rejection(List.of(code), FINALIZER).endsWith("--accept-leak org.library.ref.Queue"));
    }

    @Test
    void acceptedThreadDoesNotHideAnother() {
        assertTrue(rejection(List.of("org.library"), FINALIZER, "com.example.A.start poller").startsWith("the bundle has leaked the thread poller"));
    }

    @Test
    void loadersWithoutAThreadNeedTheirOwnOption() throws RejectedJarException {
        assertTrue(rejection(List.of("org.library")).endsWith("--accept-leak class-loader"));
        assertEquals(List.of("class loaders still in memory: 3 of 3"), new LeakVerdict(List.of("class-loader"), 3).judge(List.of(), 3));
    }
}
