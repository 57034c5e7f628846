package io.tenon.edge.json;

import io.tenon.api.config.NodeConfig;
import io.tenon.http.GetHandler;
import io.tenon.http.HttpResponses;
import io.tenon.http.RequestExecutor;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.management.JMException;
import javax.management.ObjectName;
import jdk.jfr.Configuration;
import jdk.jfr.Recording;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code /debug/pprof/}, with {@code --enable-pprof}: the JVM's equivalents of Go's profiles. Only one recording runs at a time; it is stored in a temporary
 * file, not in memory.
 */
@Component(service = Handler.class, property = {"tenon.http.path=/debug/pprof", "tenon.http.path=/debug/pprof/*", "tenon.public=true"})
public final class ProfilesHandler extends GetHandler {
    private static final Logger LOG = LoggerFactory.getLogger(ProfilesHandler.class);
    private static final String ROOT = "/debug/pprof/";
    private static final int USUAL_SECONDS = 30;
    private static final int MOST_SECONDS = 600;
    private static final long MOST_BYTES = 256L << 20;
    /** Events with command lines, of other processes too, with variables and with system properties. All of them may contain passwords. */
    private static final List<String> DISCLOSING = List.of("jdk.SystemProcess", "jdk.ProcessStart", "jdk.InitialEnvironmentVariable",
            "jdk.InitialSystemProperty", "jdk.JVMInformation", "jdk.StringFlag", "jdk.StringFlagChanged");
    private static final String INDEX = """
            <html>
            <head><title>/debug/pprof/</title></head>
            <body>
            <p>Profiles of this JVM:</p>
            <ul>
            <li><a href="goroutine">goroutine</a>: the stacks of all threads, with their locks</li>
            <li><a href="heap">heap</a>: live objects by class, after a garbage collection</li>
            <li><a href="profile">profile</a>, <a href="trace">trace</a>: a flight recording of 30 seconds, or <code>?seconds=N</code>; open it with JDK Mission
            Control or <code>jfr</code></li>
            </ul>
            </body>
            </html>
            """;

    private final NodeConfig config;
    private final AtomicBoolean recording = new AtomicBoolean();

    @Activate
    public ProfilesHandler(@Reference NodeConfig config) {
        this.config = config;
    }

    @Override
    protected void get(Request request, Response response, Callback callback) {
        String path = Request.getPathInContext(request);
        if (!config.isOn("enable-pprof")) {
            HttpResponses.notFound(response, callback);
            return;
        }
        switch (path.substring(Math.min(ROOT.length(), path.length()))) {
            case "" -> index(path, response, callback);
            case "goroutine", "threadcreate" -> diagnose("threadPrint", response, callback);
            case "heap", "allocs" -> diagnose("gcClassHistogram", response, callback);
            case "profile", "trace" -> record(request, response, callback);
            default -> HttpResponses.notFound(response, callback);
        }
    }

    private static void index(String path, Response response, Callback callback) {
        if (path.equals(ROOT)) {
            HttpResponses.answer(response, "text/html; charset=utf-8", INDEX, callback);
        } else {
            response.setStatus(HttpStatus.MOVED_PERMANENTLY_301);
            response.getHeaders().put(HttpHeader.LOCATION, ROOT);
            callback.succeeded();
        }
    }

    /** Runs a command of {@code jcmd} from within the process. */
    private static void diagnose(String command, Response response, Callback callback) {
        String text;
        try {
            text = (String) ManagementFactory.getPlatformMBeanServer().invoke(new ObjectName("com.sun.management:type=DiagnosticCommand"), command,
                    new Object[] {new String[0]}, new String[] {String[].class.getName()});
        } catch (JMException e) {
            throw new IllegalStateException("the JVM does not answer " + command, e);
        }
        HttpResponses.plain(response, HttpStatus.OK_200, text, callback);
    }

    private void record(Request request, Response response, Callback callback) {
        int seconds;
        try {
            var parameters = Request.extractQueryParameters(request);
            seconds = Integer.parseInt(parameters.getValue("seconds") == null ? String.valueOf(USUAL_SECONDS) : parameters.getValue("seconds"));
        } catch (NumberFormatException noNumber) {
            seconds = 0;
        }
        if (seconds < 1 || seconds > MOST_SECONDS) {
            HttpResponses.plain(response, HttpStatus.BAD_REQUEST_400, "seconds must be between 1 and " + MOST_SECONDS, callback);
        } else if (!recording.compareAndSet(false, true)) {
            HttpResponses.plain(response, HttpStatus.INTERNAL_SERVER_ERROR_500, "Could not enable CPU profiling: a recording is being made already", callback);
        } else {
            begin(seconds, request, response, callback);
        }
    }

    private void begin(int seconds, Request request, Response response, Callback callback) {
        RequestExecutor executor = RequestExecutor.of(request);
        try {
            Recording now = new Recording(Configuration.getConfiguration("profile"));
            now.setMaxSize(MOST_BYTES);
            DISCLOSING.forEach(now::disable);
            now.start();
            request.getComponents().getScheduler().schedule(() -> executor.execute(() -> send(now, response, callback)), Duration.ofSeconds(seconds).toMillis(),
                    TimeUnit.MILLISECONDS);
        } catch (IOException | ParseException | RuntimeException e) {
            recording.set(false);
            LOG.warn("cannot start a flight recording", e);
            HttpResponses.plain(response, HttpStatus.INTERNAL_SERVER_ERROR_500, "Could not enable CPU profiling: " + e.getMessage(), callback);
        }
    }

    private void send(Recording now, Response response, Callback callback) {
        Optional<Path> made = Optional.empty();
        try (now) {
            now.stop();
            Path file = Files.createTempFile("tenon-", ".jfr");
            made = Optional.of(file);
            now.dump(file);
            response.getHeaders().put(HttpHeader.CONTENT_TYPE, "application/octet-stream");
            response.getHeaders().put("Content-Disposition", "attachment; filename=\"profile.jfr\"");
            response.getHeaders().put(HttpHeader.CONTENT_LENGTH, Files.size(file));
            Content.copy(Content.Source.from(file), response, Callback.from(() -> delete(file), callback));
        } catch (IOException | RuntimeException e) {
            LOG.warn("cannot send the flight recording", e);
            made.ifPresent(ProfilesHandler::delete);
            callback.failed(e);
        } finally {
            recording.set(false);
        }
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.warn("cannot delete a temporary file file={}", file, e);
        }
    }
}
