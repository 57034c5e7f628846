package io.tenon.blackbox.manual;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Compares the output that a page shows with that of a run. {@code …} stands for any text within a line, and a line that has only {@code …} for any number
 * of lines. A value that differs between runs matches any other value of its kind. Words, counts and revisions have to be equal.
 */
final class SampleOutput {
    private static final String ANY = "…";
    private static final String TIME = "\\b(?:(?:\\d{4}-)?\\d\\d-\\d\\d[ T])?\\d\\d:\\d\\d(?::\\d\\d(?:\\.\\d+)?)?";
    private static final String DURATION = "\\b\\d[\\d,.]* (?:ms|s|min)\\b";
    private static final String SIZE = "\\b\\d[\\d,.]* (?:[KMGT]i)?B\\b";
    private static final String RATE = "\\b\\d[\\d,.]* a second";
    /** Ids and hashes may be printed without their leading zeros. */
    private static final String ID = "\\b[0-9a-f]{7,16}\\b";
    private static final String VERSION = "(?<=etcd |tenon )\\d+\\.\\d+\\.\\d+";
    private static final String CLIENT_PORT = "(?<=\"127\\.0\\.0\\.1:)\\d+";
    /** The width of a column follows its values. */
    private static final String PADDING = " {2,}";
    private static final List<String> KINDS = List.of(TIME, DURATION, SIZE, RATE, ID, VERSION, CLIENT_PORT, PADDING, ANY);
    private static final Pattern VARIABLE = Pattern.compile(KINDS.stream().collect(Collectors.joining(")|(", "(", ")")));
    /** A restore prints this only if it takes more than half a second. */
    private static final Pattern PROGRESS = Pattern.compile("(?m)^\\d+ keys read, \\d+ (?:restored|to restore)\n");

    private SampleOutput() {
    }

    static boolean matches(String shown, String printed) {
        return Pattern.matches(shown.lines().map(line -> line.equals(ANY) ? "(?:.*\n)*" : patternOf(line) + "\n").collect(Collectors.joining()),
                PROGRESS.matcher(printed).replaceAll(""));
    }

    private static String patternOf(String line) {
        var pattern = new StringBuilder();
        Matcher variable = VARIABLE.matcher(line);
        int end = 0;
        while (variable.find()) {
            pattern.append(Pattern.quote(line.substring(end, variable.start()))).append(variable.group().equals(ANY) ? ".*" : kindOf(variable));
            end = variable.end();
        }
        return pattern.append(Pattern.quote(line.substring(end))).toString();
    }

    private static String kindOf(Matcher variable) {
        int index = 0;
        while (variable.group(index + 1) == null) {
            index++;
        }
        return KINDS.get(index);
    }
}
