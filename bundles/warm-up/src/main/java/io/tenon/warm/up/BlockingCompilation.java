package io.tenon.warm.up;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.management.JMException;
import javax.management.JMRuntimeException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * While it is open, a thread that has made a method hot waits until the JVM's first compiler has compiled it (ADR 49). Otherwise a restart queues thousands of
 * methods and interprets them meanwhile, and the compiler scans its whole queue for each one. The optimizing compiler is not affected. One thread.
 */
final class BlockingCompilation implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BlockingCompilation.class);
    /** A compiler directive (JEP 165). */
    private static final String DIRECTIVE = "[{match: \"*.*\", c1: {BackgroundCompilation: false}}]";
    /** The JVM reports a refusal only in the text of its answer. */
    private static final String ADDED = "1 compiler directives added";

    private boolean isAdded;

    /**
     * A JVM that refuses only makes the warm-up slower, so that is logged and not thrown.
     *
     * @param file is overwritten, because the JVM reads directives only from files
     */
    BlockingCompilation(Path file) {
        try {
            Files.writeString(file, DIRECTIVE);
            String answer = run("compilerDirectivesAdd", '"' + file.toAbsolutePath().toString() + '"').strip();
            isAdded = answer.startsWith(ADDED);
            if (!isAdded) {
                logRefusal(answer);
            }
        } catch (IOException | JMException | JMRuntimeException refused) {
            logRefusal(refused.toString());
        }
    }

    private static void logRefusal(String reason) {
        LOG.info("the warm-up may take longer, because the JVM does not accept its compiler directive reason=\"{}\"", reason);
    }

    /** Runs a command of {@code jcmd} in this process. */
    static String run(String command, String... arguments) throws JMException {
        var commands = new ObjectName("com.sun.management:type=DiagnosticCommand");
        MBeanServer server = ManagementFactory.getPlatformMBeanServer();
        return (String) (arguments.length == 0 ? server.invoke(commands, command, new Object[0], new String[0])
                : server.invoke(commands, command, new Object[] {arguments}, new String[] {String[].class.getName()}));
    }

    /** Removes the JVM's newest directive. Idempotent. */
    @Override
    public void close() {
        if (isAdded) {
            isAdded = false;
            try {
                run("compilerDirectivesRemove");
            } catch (JMException | JMRuntimeException refused) {
                LOG.warn("requests still wait for the JVM's first compiler; end that with jcmd PID Compiler.directives_remove error=\"{}\"",
                        refused.toString());
            }
        }
    }
}
