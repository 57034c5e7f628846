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
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The settings in {@code conf/deploy.conf}. A line is {@code name = value}, and {@code #} or {@code ;} starts a comment.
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
    /** Also the names of a directory service, such as {@code ann@example.com}. */
    private static final Pattern USER_NAME = Pattern.compile("[\\p{L}\\p{N}_][\\p{L}\\p{M}\\p{N}_.@+$\\\\-]*");

    /** @throws IOException the file cannot be read or understood; the message names it and the line */
    public static DeploySettings read(Path file) throws IOException {
        List<String> lines = SmallTextFile.read(file).lines().toList();
        Map<String, Setting> given = new HashMap<>();
        for (int number = 1; number <= lines.size(); number++) {
            // Text that was copied from a web page has no-break spaces, and characters without a width.
            String line = lines.get(number - 1).split("[#;]", 2)[0].replaceAll("\\h", " ").replaceAll("\\p{Cf}", "").strip();
            if (line.isEmpty()) {
                continue;
            }
            String place = file + ", line " + number + ": ";
            String[] halves = line.split("=", 2);
            String name = halves[0].strip();
            if (halves.length < 2 || !NAMES.contains(name)) {
                throw new IOException(place + "\"" + line + "\" is none of " + NAMES.stream().sorted().toList());
            } else if (given.put(name, new Setting(place + name, halves[1].strip())) != null) {
                throw new IOException(place + name + " is already set in an earlier line; keep one of them");
            }
        }
        return new DeploySettings(given.containsKey("owners") ? given.get("owners").users() : DEFAULT.owners,
                given.containsKey("folder") ? given.get("folder").isOn() : DEFAULT.watches,
                given.containsKey("poll") ? given.get("poll").duration() : DEFAULT.poll,
                given.containsKey("self-check") ? given.get("self-check").duration() : DEFAULT.selfCheck);
    }

    /** @param label the file, the line and the name, for messages */
    private record Setting(String label, String value) {

        /** Quotes around several words are refused: they may mean one name with a space, whose parts must not be trusted. */
        Set<String> users() throws IOException {
            List<String> names = Stream.of(value.split("[, ]+")).filter(word -> !word.isEmpty()).map(Setting::unquoted).toList();
            if (!names.stream().allMatch(USER_NAME.asMatchPredicate())) {
                throw invalid("a list of user names, such as self root");
            }
            return Set.copyOf(names);
        }

        boolean isOn() throws IOException {
            return switch (unquoted(value)) {
                case "on" -> true;
                case "off" -> false;
                default -> throw invalid("on or off");
            };
        }

        Duration duration() throws IOException {
            return Durations.parse(unquoted(value)).filter(duration -> duration.toMillis() > 0).orElseThrow(() -> invalid("a time such as 500ms or 2s"));
        }

        private static String unquoted(String text) {
            return text.replaceFirst("^([\"'])(.*)\\1$", "$2");
        }

        private IOException invalid(String expected) {
            return new IOException(label + " is " + expected + ", not " + value + Durations.advice(value));
        }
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
