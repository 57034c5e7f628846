package io.tenon.harness;

import java.util.HashMap;
import java.util.Map;

/**
 * Runs a member as if it had 16 processors. It then has the threads of a large server on any machine: one each for consensus, log and apply, and several
 * event loops for clients. Each test cluster has such a member.
 */
public final class ManyProcessors {
    private static final String VARIABLE = "TENON_JAVA_OPTS";
    private static final String OPTION = "-XX:ActiveProcessorCount=16";

    private ManyProcessors() {
    }

    /** Adds the JVM's option to a member's environment, unless its own or its inherited options already choose the threading. etcd ignores the variable. */
    public static Map<String, String> addTo(Map<String, String> environment) {
        String options = environment.getOrDefault(VARIABLE, System.getenv().getOrDefault(VARIABLE, ""));
        if (options.contains("-Dtenon.threads=") || options.contains("-XX:ActiveProcessorCount=")) {
            return environment;
        }
        Map<String, String> changed = new HashMap<>(environment);
        changed.put(VARIABLE, options + " " + OPTION);
        return Map.copyOf(changed);
    }

    /** As {@link #addTo} for the member with the index 0. The environment of the other members stays the same. */
    public static Map<String, String> addToFirst(int memberIndex, Map<String, String> environment) {
        return memberIndex == 0 ? addTo(environment) : environment;
    }

    /** True if the environment has the option. */
    public static boolean isIn(Map<String, String> environment) {
        return environment.getOrDefault(VARIABLE, "").contains(OPTION);
    }
}
