package io.tenon.chaos.soak;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tenon.chaos.history.Anomaly;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Finds the lines of level error and above, and unhandled exceptions, in the members' logs. No event of a run justifies one. One thread. */
final class LoggedErrors {
    private static final Pattern ERROR = Pattern.compile("\"level\":\"(error|fatal|panic)\"|^Exception in thread|tail of the pipeline");

    private final Map<Path, Long> readBytes = new HashMap<>();

    /** The errors since the last call. */
    List<Anomaly> newIn(Path log) throws IOException {
        try (InputStream in = Files.newInputStream(log)) {
            in.skipNBytes(readBytes.getOrDefault(log, 0L));
            byte[] added = in.readAllBytes();
            readBytes.merge(log, (long) added.length, Long::sum);
            return new String(added, UTF_8).lines().filter(ERROR.asPredicate()).map(line -> new Anomaly(Anomaly.Kind.ALERT, log + ": " + line)).toList();
        }
    }
}
