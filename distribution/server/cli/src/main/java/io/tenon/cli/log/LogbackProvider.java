package io.tenon.cli.log;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LogbackServiceProvider;
import ch.qos.logback.classic.util.ContextInitializer;
import ch.qos.logback.core.joran.spi.JoranException;

/**
 * Starts logback without its search for a configuration, which scans the services of the class path: a fifth of the CPU time that the
 * launcher takes until its first line. Named in the system property {@code slf4j.provider}.
 */
public final class LogbackProvider extends LogbackServiceProvider {

    /** The system property that names the operator's own configuration of logback. */
    static final String OWN_FILE = "logback.configurationFile";

    @Override
    public void initialize() {
        var logback = (LoggerContext) getLoggerFactory();
        logback.setName("default");
        logback.setMDCAdapter(getMDCAdapter());
        if (System.getProperty(OWN_FILE) == null) {
            LoggingSetup.configure(logback);
        } else {
            searchAsLogbackDoes(logback);
        }
        logback.start();
    }

    private static void searchAsLogbackDoes(LoggerContext logback) {
        try {
            new ContextInitializer(logback).autoConfig();
        } catch (JoranException e) {
            throw new IllegalStateException(System.getProperty(OWN_FILE) + ": " + e.getMessage(), e);
        }
    }
}
