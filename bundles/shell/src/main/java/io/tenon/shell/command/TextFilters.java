package io.tenon.shell.command;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Descriptor;
import org.apache.felix.service.command.Function;
import org.apache.felix.service.command.Process;
import org.osgi.service.component.annotations.Component;

/** The commands after a pipe that Gogo's plain shell lacks. Gogo calls the public methods by their names. Thread-safe. */
@Component(service = TextFilters.class, immediate = true,
        property = {"osgi.command.scope=tenon", "osgi.command.function=head", "osgi.command.function=grep"})
public final class TextFilters {
    private static final String HEAD_USAGE = "head [-n LINES]: shows the first lines of its input, by default 10";
    private static final Pattern HEAD_OPTIONS = Pattern.compile("(?:(?:-n ?|-|--lines[= ])([0-9]{1,18}))?");
    private static final long DEFAULT_LINES = 10;
    /** The other switches of Gogo's grep may share the word. */
    private static final Pattern EXTENDED = Pattern.compile("-[inqv]*E[inqvE]*|--extended-regexp");

    @Descriptor(HEAD_USAGE)
    public void head(String[] words) throws IOException {
        Matcher options = HEAD_OPTIONS.matcher(String.join(" ", words));
        if (!options.matches()) {
            throw new IllegalArgumentException("usage: " + HEAD_USAGE);
        }
        InputStream in = new BufferedInputStream(Process.Utils.current().in());
        OutputStream out = new BufferedOutputStream(Process.Utils.current().out());
        long lines = options.group(1) == null ? DEFAULT_LINES : Long.parseLong(options.group(1));
        // The rest is read too, because a command whose pipe is closed could fail.
        for (int next = in.read(); next >= 0; next = in.read()) {
            if (lines > 0) {
                out.write(next);
                if (next == '\n') {
                    lines--;
                    out.flush();
                }
            }
        }
        out.flush();
    }

    /** Gogo's grep always takes extended regular expressions, but refuses the option that asks for them. */
    @Descriptor("grep [-E] [-i] [-n] [-q] [-v] PATTERN [FILE...]: shows the lines that match a regular expression of Java")
    public Object grep(CommandSession session, String[] words) throws Exception {
        List<Object> passed = new ArrayList<>();
        for (String word : words) {
            if (passed.contains("--") || !EXTENDED.matcher(word).matches()) {
                passed.add(word);
            } else if (!word.matches("-E+|--.*")) {
                passed.add(word.replace("E", ""));
            }
        }
        if (session.get("gogo:grep") instanceof Function grep) {
            return grep.execute(session, passed);
        }
        throw new IllegalStateException("grep needs the bundle org.apache.felix.gogo.shell, which does not run");
    }
}
