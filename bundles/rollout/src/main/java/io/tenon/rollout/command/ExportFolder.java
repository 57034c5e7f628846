package io.tenon.rollout.command;

import io.tenon.api.disk.DurableFiles;
import io.tenon.rollout.Rollouts;
import io.tenon.rollout.code.CodeRefusedException;
import io.tenon.rollout.code.SignedJars;
import io.tenon.rollout.command.RolloutAnswers.RolloutAnswer;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ClusterChoices;
import io.tenon.rollout.record.ClusterChoices.Entry;
import io.tenon.rollout.record.JarValue;
import io.tenon.rollout.record.SetAside;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A folder with the file of {@code rollout export} and the jars that it names. The methods block. */
record ExportFolder(Path path, SignedJars jars) {
    static final String FILE = "choices.yaml";
    private static final int NAME_DIGITS = 12;

    /** Writes the file last, so that it never names a jar which the folder lacks. Other files stay. */
    RolloutAnswer write(ClusterChoices choices, Rollouts rollouts) {
        try {
            SortedMap<String, Path> sources = new TreeMap<>();
            for (Entry entry : SetAside.without(choices).entries().stream().filter(one -> one.subject().kind() == ChoiceSubject.Kind.JAR).toList()) {
                JarValue value = JarValue.parse(entry.value());
                if (!jars.isSuperseded(entry.subject().name(), value)) {
                    SignedJars.Jar jar = rollouts.obtain(value);
                    sources.put(jar.name().text() + "-" + value.version() + "-" + value.digest().substring(0, NAME_DIGITS) + ".jar", jar.file());
                }
            }
            Files.createDirectories(path);
            for (Map.Entry<String, Path> jar : sources.entrySet()) {
                Path copy = Files.copy(jar.getValue(), path.resolve(jar.getKey() + ".tmp"), StandardCopyOption.REPLACE_EXISTING);
                DurableFiles.sync(copy);
                DurableFiles.rename(copy, path.resolve(jar.getKey()));
            }
            DurableFiles.replace(path.resolve(FILE), (ChoicesYaml.write(choices) + "\n").getBytes(StandardCharsets.UTF_8));
            List<String> files = Stream.concat(Stream.of(FILE), sources.keySet().stream()).toList();
            return new RolloutAnswer(RolloutAnswers.row("Wrote " + String.join(", ", files) + " to " + path + "."),
                    new TreeMap<>(Map.of("folder", path.toString(), "files", files)));
        } catch (CodeRefusedException | IOException failure) {
            throw new IllegalStateException("cannot export to " + path + ": " + (failure instanceof IOException ? failure : failure.getMessage()), failure);
        }
    }

    /** The jar with this digest, whatever its name is. */
    Optional<Path> find(JarValue value) throws IOException {
        try (Stream<Path> files = Files.list(path)) {
            return files.filter(file -> file.toString().endsWith(".jar") && Files.isRegularFile(file) && jars.identify(file).equals(Optional.of(value))).findFirst();
        }
    }
}
