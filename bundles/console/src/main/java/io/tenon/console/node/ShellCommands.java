package io.tenon.console.node;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import org.apache.felix.service.command.CommandProcessor;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Function;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

/** Runs commands of the shell with {@code --json}. They get their words as a list: no script is parsed. Blocks; thread-safe. */
public record ShellCommands(BundleContext bundles, CommandProcessor processor) {

    /** @throws Exception as the command throws it, with the message that the shell would print */
    public JsonElement run(String command, String... words) throws Exception {
        // Looked up for each call, so that the console goes on while the shell's bundle is replaced.
        ServiceReference<?>[] found = bundles.getAllServiceReferences(null, "(&(osgi.command.scope=tenon)(osgi.command.function=" + command + "))");
        if (found == null || !(bundles.getService(found[0]) instanceof Function function)) {
            throw new IllegalStateException("this page needs the command " + command + " of the bundle shell, which does not run");
        }
        try (CommandSession session = processor.createSession(InputStream.nullInputStream(), OutputStream.nullOutputStream(),
                OutputStream.nullOutputStream())) {
            List<Object> arguments = new ArrayList<>(List.of(words));
            arguments.add("--json");
            return JsonParser.parseString(String.valueOf(function.execute(session, arguments)));
        } finally {
            bundles.ungetService(found[0]);
        }
    }
}
