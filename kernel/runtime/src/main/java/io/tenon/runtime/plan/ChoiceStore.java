package io.tenon.runtime.plan;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tenon.api.disk.DurableFiles;
import io.tenon.api.disk.SealedText;
import io.tenon.runtime.plan.Choices.Choice;
import io.tenon.runtime.plan.Choices.Fact;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The folder of a data directory that has the {@link Choices} and their jars. Format: {@code docs/formats/choices.md}. All methods block on the disk. */
public record ChoiceStore(Path folder) {
    private static final String FIRST_LINE = "tenon choices 1\n";

    public static ChoiceStore in(Path dataDirectory) {
        return ofMember(dataDirectory.resolve("member"));
    }

    public static ChoiceStore ofMember(Path member) {
        return new ChoiceStore(member.resolve("tenon/bundles"));
    }

    public Path file() {
        return folder.resolve("CHOICES");
    }

    public Path jar(String digest) {
        return folder.resolve(digest + ".jar");
    }

    /** @throws IOException the file is damaged or has a newer format; the message says what to do */
    public Choices read() throws IOException {
        if (Files.notExists(file()) || !Files.isDirectory(folder)) {
            return Choices.NONE;
        }
        String body = SealedText.UTF_8.unseal(new String(Files.readAllBytes(file()), UTF_8)).orElse("");
        if (!body.startsWith(FIRST_LINE)) {
            throw new IOException(file() + " is damaged, or has a newer format. It has the kept choices of bundles and settings; "
                    + "\"tenon util choices reset --all --data-dir " + folder.resolve("../../..").normalize() + "\" discards them");
        }
        return new Choices(body.lines().skip(1).map(ChoiceStore::parse).toList());
    }

    private static Choice parse(String line) {
        List<String> words = Stream.of(line.split(" ", -1)).map(word -> URLDecoder.decode(word, UTF_8)).toList();
        return new Choice(Choices.Kind.valueOf(words.get(0)), words.get(1), words.get(2),
                words.stream().skip(3).map(word -> word.split("=", 2)).collect(Collectors.toMap(fact -> Fact.valueOf(fact[0]), fact -> fact[1])));
    }

    private static String format(Choice choice) {
        return choice.kind() + " " + URLEncoder.encode(choice.subject(), UTF_8) + " " + URLEncoder.encode(choice.value(), UTF_8)
                + choice.facts().keySet().stream().sorted().map(fact -> " " + fact + "=" + URLEncoder.encode(choice.fact(fact), UTF_8))
                        .collect(Collectors.joining()) + "\n";
    }

    /** Stores a jar before an entry names it. Durable on return. */
    void add(BundleJar jar) throws IOException {
        Path arriving = created().resolve("arriving");
        Files.copy(jar.copy(), arriving, StandardCopyOption.REPLACE_EXISTING);
        DurableFiles.sync(Files.setPosixFilePermissions(arriving, PosixFilePermissions.fromString("rw-------")));
        DurableFiles.rename(arriving, jar(jar.digest()));
    }

    /** Replaces the entries in one step, and then deletes the jars that none of them names. Durable on return. */
    public void write(Choices choices) throws IOException {
        created();
        String body = choices.all().stream().map(ChoiceStore::format).collect(Collectors.joining("", FIRST_LINE, ""));
        DurableFiles.replace(file(), SealedText.UTF_8.seal(body).getBytes(UTF_8));
        try (var jars = Files.newDirectoryStream(folder, "*.jar")) {
            for (Path jar : jars) {
                if (choices.all().stream().noneMatch(choice -> jar.getFileName().toString().equals(choice.value() + ".jar"))) {
                    Files.delete(jar);
                }
            }
        }
    }

    /** Moves the choices, if there are any, to the data that replace those of this member. */
    public void moveTo(ChoiceStore other) throws IOException {
        if (Files.exists(folder)) {
            DurableFiles.rename(folder, other.created());
        }
    }

    private Path created() throws IOException {
        DurableFiles.sync(Files.createDirectories(folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"))).getParent());
        return Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
    }
}
