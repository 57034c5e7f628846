package io.tenon.api.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class SecretsTest {
    private static final String HIDDEN = "********";

    @Test
    void passwordsOfFlagsAreHidden() {
        assertEquals(HIDDEN, Secrets.shown("discovery-password", "p"));
        assertEquals(HIDDEN, Secrets.shown("discovery-user", "root:p"));
        assertEquals("", Secrets.shown("discovery-password", ""));
        assertEquals("one", Secrets.shown("name", "one"));
    }

    @Test
    void passwordsOfVariablesAreHidden() {
        for (String name : List.of("ETCD_DISCOVERY_USER", "ETCD_DISCOVERY_PASSWORD", "ETCD_ROOT_PASSWORD", "ETCD_SECRET", "ETCD_API_TOKEN", "ETCD_API_KEY")) {
            assertEquals(HIDDEN, Secrets.variable(name, "p"), name);
        }
        assertEquals("one", Secrets.variable("ETCD_NAME", "one"));
    }

    @Test
    void passwordsOfACommandLineAreHidden() {
        assertEquals(List.of("--name=a", "--discovery-password=" + HIDDEN, "-discovery-user", HIDDEN, "--pre-vote"),
                Secrets.arguments(List.of("--name=a", "--discovery-password=secret\nwith a line", "-discovery-user", "root:secret", "--pre-vote")));
        assertEquals(List.of("--discovery-password", HIDDEN, "--name"),
                Secrets.arguments(List.of("--discovery-password", "--discovery-user", "--name")), "a password may look like a flag");
    }

    @Test
    void urlsWithPasswordsOfACommandLineAreHidden() {
        assertEquals(List.of("--mail-url=" + HIDDEN, "--hook-url", HIDDEN, "--listen-client-urls=http://127.0.0.1:2379"), Secrets.arguments(
                List.of("--mail-url=smtp://me:p@mail", "--hook-url", "https://hook/?token=t", "--listen-client-urls=http://127.0.0.1:2379")));
    }
}
