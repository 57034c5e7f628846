package io.tenon.offline;

import java.io.PrintWriter;
import java.io.StringWriter;
import picocli.CommandLine;

/** How a command ended, and what it printed. */
public record UtilResult(int exit, String out, String err) {

    public static UtilResult of(Object... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine line = Util.line().setOut(new PrintWriter(out, true)).setErr(new PrintWriter(err, true));
        String[] words = new String[arguments.length];
        for (int i = 0; i < words.length; i++) {
            words[i] = arguments[i].toString();
        }
        int exit = line.execute(words);
        return new UtilResult(exit, out.toString().strip(), err.toString().strip());
    }

    /** Output of a command that must succeed without warnings; a restore reports on the standard error. */
    public String ok() {
        if (exit != 0 || !err.lines().allMatch(line -> line.startsWith("added member ") || line.startsWith("restored snapshot "))) {
            throw new AssertionError("ended with " + exit + ": " + err);
        }
        return out;
    }
}
