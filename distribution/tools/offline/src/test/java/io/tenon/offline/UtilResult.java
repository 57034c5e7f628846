package io.tenon.offline;

import io.tenon.offline.added.AddedCommands;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine;

/** How a command ended, and what it printed. */
public record UtilResult(int exit, String out, String err) {

    public static UtilResult of(Object... arguments) {
        return run(Util.line(), arguments);
    }

    /** As the process runs it, with the commands of bundles. */
    public static UtilResult inInstallation(Path home, String... words) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exit = Util.run(home, List.of(words),
                new AddedCommands.Streams(InputStream.nullInputStream(), new PrintWriter(out, true), new PrintWriter(err, true)));
        return new UtilResult(exit, out.toString().strip(), err.toString().strip());
    }

    /** Runs commands one after the other with one parser, whose construction takes longer than a short command. picocli resets the options each time. */
    public static Function<Object[], UtilResult> withOneParser() {
        CommandLine line = Util.line();
        return arguments -> run(line, arguments);
    }

    private static UtilResult run(CommandLine line, Object[] arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        line.setOut(new PrintWriter(out, true)).setErr(new PrintWriter(err, true));
        String[] words = new String[arguments.length];
        for (int i = 0; i < words.length; i++) {
            words[i] = arguments[i].toString();
        }
        int exit = line.execute(words);
        return new UtilResult(exit, out.toString().strip(), err.toString().strip());
    }

    /** Output of a command that must succeed without warnings; a restore reports on the standard error. */
    public String ok() {
        if (exit != 0 || !err.lines().allMatch(line -> line.matches("(added member|restored snapshot|choices) .*"))) {
            throw new AssertionError("ended with " + exit + ": " + err);
        }
        return out;
    }
}
