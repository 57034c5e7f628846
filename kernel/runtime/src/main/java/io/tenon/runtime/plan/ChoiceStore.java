package io.tenon.runtime.plan;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tenon.api.deploy.ChoiceStatus.Scope;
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
    private static final String FIRST_ROLLED_OUT_LINE = "tenon rolled-out choices 1\n";

    public static ChoiceStore in(Path dataDirectory) {
        return ofMember(dataDirectory.resolve("member"));
    }

    public static ChoiceStore ofMember(Path member) {
        return new ChoiceStore(member.resolve("tenon/bundles"));
    }

    public Path file() {
        return folder.resolve("CHOICES");
    }

    /** Has the copies of the cluster's choices. The release 0.4.0 ignores it, and adopts them from the cluster's record. */
    public Path rolledOutFile() {
        return folder.resolve("ROLLED-OUT");
    }

    public Path jar(String digest) {
        return folder.resolve(digest + ".jar");
    }

    /** @throws IOException the file is damaged or has a newer format; the message says what to do */
    public Choices read() throws IOException {
        Stream<Choice> own = lines(file(), FIRST_LINE).map(line -> parse(line, Scope.KEPT));
        Stream<Choice> rolledOut = lines(rolledOutFile(), FIRST_ROLLED_OUT_LINE).map(line -> line.split(" ", 2))
                .map(parts -> parse(parts[1], Scope.valueOf(parts[0])));
        return Choices.of(Stream.concat(own, rolledOut));
    }

    private Stream<String> lines(Path file, String firstLine) throws IOException {
        if (Files.notExists(file) || !Files.isDirectory(folder)) {
            return Stream.empty();
        }
        String body = SealedText.UTF_8.unseal(new String(Files.readAllBytes(file), UTF_8)).orElse("");
        if (!body.startsWith(firstLine)) {
            throw new IOException(file + " is damaged, or has a newer format. It has the kept choices of bundles and settings; "
                    + "\"tenon util choices reset --all --data-dir " + folder.resolve("../../..").normalize() + "\" discards them");
        }
        return body.lines().skip(1);
    }

    private static Choice parse(String line, Scope scope) {
        List<String> words = Stream.of(line.split(" ", -1)).map(word -> URLDecoder.decode(word, UTF_8)).toList();
        return new Choice(Choices.Kind.valueOf(words.get(0)), words.get(1), words.get(2),
                words.stream().skip(3).map(word -> word.split("=", 2)).collect(Collectors.toMap(fact -> Fact.valueOf(fact[0]), fact -> fact[1])), scope);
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

    /** Replaces the entries, and then deletes the jars that none of them names. Durable on return. */
    public void write(Choices choices) throws IOException {
        created();
        String rolledOut = choices.all().stream().filter(choice -> choice.scope().isRolledOut()).map(choice -> choice.scope() + " " + format(choice))
                .collect(Collectors.joining());
        // This file is first, so that a crash cannot lose a choice that a rollout takes over from the other one.
        if (!rolledOut.isEmpty() || Files.exists(rolledOutFile())) {
            DurableFiles.replace(rolledOutFile(), SealedText.UTF_8.seal(FIRST_ROLLED_OUT_LINE + rolledOut).getBytes(UTF_8));
        }
        String own = choices.all().stream().filter(choice -> !choice.scope().isRolledOut()).map(ChoiceStore::format).collect(Collectors.joining());
        DurableFiles.replace(file(), SealedText.UTF_8.seal(FIRST_LINE + own).getBytes(UTF_8));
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
