package io.tenon.api.deploy;

import io.tenon.api.config.SmallTextFile;
import io.tenon.api.text.Durations;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The settings in {@code conf/deploy.conf}. A line is {@code name = value}, and {@code #} starts a comment.
 *
 * @param owners    users whose files are trusted; {@value #SELF} is the server's own
 * @param watches   whether the folder is watched
 * @param poll      interval between two looks
 * @param selfCheck time limit for a new version to start completely
 */
public record DeploySettings(Set<String> owners, boolean watches, Duration poll, Duration selfCheck) {
    /** The settings without a file. */
    public static final DeploySettings DEFAULT = new DeploySettings(Set.of("self"), true, Duration.ofMillis(500), Duration.ofSeconds(3));
    private static final String SELF = "self";
    private static final Set<String> NAMES = Set.of("owners", "folder", "poll", "self-check");

    /** @throws IOException the file cannot be read or understood; the message names it and the line */
    public static DeploySettings read(Path file) throws IOException {
        List<String> lines = SmallTextFile.read(file).lines().toList();
        Map<String, String> values = new HashMap<>();
        for (int number = 1; number <= lines.size(); number++) {
            // Text that was copied from a web page has no-break spaces, and characters without a width.
            String line = lines.get(number - 1).split("#", 2)[0].replaceAll("\\h", " ").replaceAll("\\p{Cf}", "").strip();
            if (line.isEmpty()) {
                continue;
            }
            String[] halves = line.split("=", 2);
            if (halves.length < 2 || !NAMES.contains(halves[0].strip())) {
                throw new IOException(file + ", line " + number + ": \"" + line + "\" is none of " + NAMES.stream().sorted().toList());
            }
            // Quotes around several owners stay: they may mean one name with a space, whose parts must not be trusted.
            String quoted = halves[0].strip().equals("owners") ? "(?<![^\\s,])([\"'])([^\\s,\"']+)\\1(?![^\\s,])" : "^([\"'])(.*)\\1$";
            values.put(halves[0].strip(), halves[1].strip().replaceAll(quoted, "$2"));
        }
        Set<String> owners = Stream.of(values.getOrDefault("owners", SELF).split("[,\\s]+")).filter(name -> !name.isEmpty()).collect(Collectors.toSet());
        String folder = values.getOrDefault("folder", "on");
        if (!Set.of("on", "off").contains(folder)) {
            throw new IOException(file + ": folder is on or off, not " + folder);
        }
        return new DeploySettings(owners, folder.equals("on"), duration(file, values, "poll", DEFAULT.poll),
                duration(file, values, "self-check", DEFAULT.selfCheck));
    }

    private static Duration duration(Path file, Map<String, String> values, String name, Duration fallback) throws IOException {
        String text = values.get(name);
        if (text == null) {
            return fallback;
        }
        return Durations.parse(text).filter(duration -> duration.toMillis() > 0)
                .orElseThrow(() -> new IOException(file + ": " + name + " is a time such as 500ms or 2s, not " + text));
    }

    /** @param self the user that runs the server */
    public TrustPolicy policy(String self) {
        return new TrustPolicy(owners.stream().map(owner -> owner.equals(SELF) ? self : owner).collect(Collectors.toUnmodifiableSet()));
    }

    /** Without readable settings, no file of the folder is trusted. */
    public DeploySettings withoutFolder() {
        return new DeploySettings(owners, false, poll, selfCheck);
    }
}
