package io.tenon.cli.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

class RuntimeLogLevelsTest {
    private static final Logger RAFT = LoggerFactory.getLogger("io.tenon.raft.driver.RaftLoop");
    private static final Logger NETTY = LoggerFactory.getLogger("io.netty.channel");

    private final RuntimeLogLevels levels = new RuntimeLogLevels();
    private final Map<String, String> before = levels.apply("", "");

    @AfterEach
    void asBefore() {
        levels.apply("root", before.get("root"));
    }

    @Test
    void loggersFollowTheRootExceptVerboseOnes() {
        assertEquals("debug", levels.apply("root", "debug").get("root"));
        assertTrue(RAFT.isDebugEnabled());
        assertFalse(NETTY.isDebugEnabled());
        levels.apply("root", "ERROR");
        assertFalse(RAFT.isWarnEnabled());
        assertFalse(NETTY.isWarnEnabled());
    }

    @Test
    void clientErrorsAreShownAtDebugLevelOnly() {
        Logger clients = LoggerFactory.getLogger("io.grpc.netty.NettyServerHandler");
        levels.apply("root", "info");
        assertFalse(clients.isWarnEnabled());
        levels.apply("root", "debug");
        assertTrue(clients.isWarnEnabled());
    }

    @Test
    void levelOfALoggerIsSetAndRemoved() {
        levels.apply("root", "info");
        assertEquals("debug", levels.apply("io.tenon.raft", "debug").get("io.tenon.raft"));
        assertTrue(RAFT.isDebugEnabled());
        assertFalse(levels.apply("io.tenon.raft", "inherit").containsKey("io.tenon.raft"));
        assertFalse(RAFT.isDebugEnabled());
    }

    @Test
    void unknownLevelChangesNothing() {
        for (String none : new String[] {"loud", "fatal", "inherit"}) {
            assertEquals(Map.of(), levels.apply("root", none));
        }
        assertEquals(before, levels.apply("", ""));
    }
}
