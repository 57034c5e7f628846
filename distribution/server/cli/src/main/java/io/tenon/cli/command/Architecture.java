package io.tenon.cli.command;

import io.tenon.cli.log.LogLine;
import io.tenon.cli.log.LogLine.Severity;
import java.util.Map;
import java.util.Set;

/**
 * The processor's architecture. As etcd, a node only starts on those that are tested, unless {@value #VARIABLE} names this one.
 *
 * @param name as Go names it
 */
record Architecture(String name) {
    static final String VARIABLE = "ETCD_UNSUPPORTED_ARCH";

    private static final Set<String> SUPPORTED = Set.of("amd64", "arm64", "ppc64le", "s390x");
    /** Go's names, where the JVM has others. */
    private static final Map<String, String> OF_JVM = Map.of("x86_64", "amd64", "aarch64", "arm64", "i386", "386", "x86", "386", "loongarch64", "loong64");

    static Architecture ofMachine() {
        String name = System.getProperty("os.arch");
        return new Architecture(OF_JVM.getOrDefault(name, name));
    }

    StartupAction admit(StartupAction.Start start, Map<String, String> environment) {
        if (SUPPORTED.contains(name)) {
            return start;
        }
        if (!name.equals(environment.get(VARIABLE))) {
            return new StartupAction.Refuse(start.notices(), new LogLine(Severity.ERROR, "running etcd on unsupported architecture")
                    .with("architecture", name).with("use", VARIABLE + "=" + name));
        }
        return start.with(new LogLine(Severity.WARN, "running etcd on unsupported architecture since " + VARIABLE + " is set").with("architecture", name));
    }
}
