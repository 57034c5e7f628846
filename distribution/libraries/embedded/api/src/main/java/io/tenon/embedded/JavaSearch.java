package io.tenon.embedded;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds a Java for the process of the server, which may be newer than the application's. */
final class JavaSearch {
    private static final Pattern VERSION = Pattern.compile("(?m)^JAVA_VERSION=\"(\\d{1,4})");

    private JavaSearch() {
    }

    /**
     * The home of the first that is new enough: the one that {@code tenon.embedded.java} names, this JVM's, that of {@code tenon-embedded-runtime}, and those
     * in the usual places.
     */
    static Path find(int version) throws IOException {
        String given = System.getProperty("tenon.embedded.java", "");
        if (!given.isEmpty()) {
            return usable(given, version).orElseThrow(() -> new IOException("tenon.embedded.java=" + given + " is not the home of a Java " + version
                    + " or newer"));
        }
        Optional<Path> running = usable(System.getProperty("java.home"), version);
        Optional<Path> own = running.isPresent() ? running : UnpackedFiles.runtime();
        String artifact = UnpackedFiles.platform().startsWith("linux-")
                ? ", or add the dependency io.tenon:tenon-embedded-runtime with the classifier " + UnpackedFiles.platform() : "";
        return own.or(() -> candidates().stream().flatMap(home -> usable(home, version).stream()).findFirst()).orElseThrow(() -> new IOException(
                "the server needs Java " + version + " or newer, and none was found. Install one and set JAVA" + version + "_HOME to it" + artifact));
    }

    private static List<String> candidates() {
        List<String> homes = new ArrayList<>();
        // The second and third are set by GitHub's action setup-java.
        for (String variable : List.of("JAVA25_HOME", "JAVA_HOME_25_X64", "JAVA_HOME_25_ARM64", "JAVA_HOME")) {
            Optional.ofNullable(System.getenv(variable)).ifPresent(homes::add);
        }
        for (String folder : System.getenv().getOrDefault("PATH", "").split(File.pathSeparator)) {
            homes.add(folder + "/..");
        }
        String user = System.getProperty("user.home");
        for (String parent : List.of("/usr/lib/jvm", "/opt/java", user + "/.sdkman/candidates/java", user + "/.jdks", user + "/.gradle/jdks",
                "/Library/Java/JavaVirtualMachines", user + "/Library/Java/JavaVirtualMachines")) {
            Stream.ofNullable(new File(parent).list()).flatMap(Stream::of).sorted()
                    .forEach(name -> homes.addAll(List.of(parent + "/" + name, parent + "/" + name + "/Contents/Home")));
        }
        return homes;
    }

    private static Optional<Path> usable(String home, int version) {
        try {
            Path folder = Path.of(home).toRealPath();
            Matcher found = VERSION.matcher(Files.readString(folder.resolve("release"), StandardCharsets.ISO_8859_1));
            return found.find() && Integer.parseInt(found.group(1)) >= version ? Optional.of(folder) : Optional.empty();
        } catch (IOException | InvalidPathException noJava) {
            return Optional.empty();
        }
    }
}
