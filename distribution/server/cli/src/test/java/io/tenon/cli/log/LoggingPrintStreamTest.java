package io.tenon.cli.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LoggingPrintStreamTest {
    private final ListAppender<ILoggingEvent> records = new ListAppender<>();
    private PrintStream stream;

    @BeforeEach
    void openStream() {
        Logger logger = new LoggerContext().getLogger("stderr");
        logger.setLevel(Level.INFO);
        logger.addAppender(records);
        records.start();
        stream = new LoggingPrintStream(logger);
    }

    private static Throwable failure(String cause) {
        return new IllegalStateException("outer", new IOException(cause));
    }

    private void printAsScr(String message, Throwable failure) {
        var text = new StringWriter().append(message).append('\n');
        failure.printStackTrace(new PrintWriter(text));
        stream.println(text);
    }

    private List<String> messages() {
        return records.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    private String field(int record, int index) {
        return String.valueOf(records.list.get(record).getKeyValuePairs().get(index).value);
    }

    @Test
    void failedComponentIsOneRecordWithCauseAndStack() {
        for (int user = 0; user < 3; user++) {
            printAsScr("ERROR : bundle mine", failure("inner"));
            stream.println("WARN  : bundle io.tenon.mvcc:0.5.0 (33) : Could not get service from ref [io.tenon.spi.kv.WriteCheck]");
        }
        printAsScr("ERROR : bundle mine", failure("another"));
        assertEquals(List.of("ERROR : bundle mine", "ERROR : bundle mine"), messages());
        assertEquals(List.of("java.io.IOException: inner", "java.io.IOException: another"), List.of(field(0, 0), field(1, 0)));
        assertTrue(field(0, 1).contains("\tat " + getClass().getName() + ".failure"), field(0, 1));
    }

    @Test
    void printedStackTraceIsOneRecord() {
        stream.print("Exception in thread \"mine\" ");
        failure("two\nlines").printStackTrace(stream);
        stream.println("next\nlast");
        assertEquals(List.of("Exception in thread \"mine\" java.lang.IllegalStateException: outer", "next", "last"), messages());
    }
}
