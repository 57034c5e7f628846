package io.tenon.sdk.check;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Decides which leaks reject the jar.
 *
 * @param accepted the values of {@code --accept-leak}: packages or classes whose threads may stay, and {@link #CLASS_LOADER}
 * @param copies   how many copies of the bundle have run
 */
record LeakVerdict(List<String> accepted, int copies) {
    static final String CLASS_LOADER = "class-loader";
    private static final int MAX_SHOWN_THREADS = 12;

    /** @param starter the class and the method that have started the thread */
    private record LeakedThread(String starter, String name) {
        String text() {
            return "the thread " + name + ", which " + starter + " started";
        }

        String starterClass() {
            return starter.substring(0, starter.lastIndexOf('.')).replaceFirst("\\$.*", "");
        }
    }

    /**
     * Returns notes about the leaks that do not reject the jar.
     *
     * @param threads for each thread that still runs, its starter, a space, and its name
     * @param loaders how many class loaders stay in memory
     */
    List<String> judge(List<String> threads, int loaders) throws RejectedJarException {
        List<LeakedThread> leaked = threads.stream().map(line -> line.split(" ", 2)).map(parts -> new LeakedThread(parts[0], parts[1])).toList();
        List<LeakedThread> mistakes = leaked.stream().filter(thread -> accepted.stream().noneMatch(code -> isPartOf(thread.starterClass(), code))).toList();
        if (!mistakes.isEmpty()) {
            throw new RejectedJarException(mistakes.stream().limit(MAX_SHOWN_THREADS).map(thread -> "the bundle has leaked " + thread.text() + "\n")
                    .collect(Collectors.joining()) + "If a library offers no way to end its thread, add --accept-leak " + mistakes.getFirst().starterClass());
        }
        // The JDK and libraries may keep their first or their last user, so only a leak that grows with each update is a mistake. A thread keeps its loader.
        if (loaders == copies && leaked.isEmpty() && !accepted.contains(CLASS_LOADER)) {
            throw new RejectedJarException("the bundle leaks its class loader at each update. Look for a ThreadLocal, a shutdown hook, a virtual thread, "
                    + "or a registration with the JDK, such as that of a JDBC driver\nIf a library offers no way to undo it, add --accept-leak " + CLASS_LOADER);
        }
        List<String> notes = new ArrayList<>(leaked.stream().map(thread -> "accepted leak: " + thread.text()).toList());
        if (loaders > 0) {
            notes.add("class loaders still in memory: " + loaders + " of " + copies);
        }
        return notes;
    }

    private static boolean isPartOf(String type, String code) {
        return (type + ".").startsWith(code + ".");
    }
}
