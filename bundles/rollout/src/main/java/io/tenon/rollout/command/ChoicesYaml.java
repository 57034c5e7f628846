package io.tenon.rollout.command;

import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ChoiceSubject.Kind;
import io.tenon.rollout.record.ClusterChoices;
import io.tenon.rollout.record.SetAside;
import io.tenon.yaml.YamlException;
import io.tenon.yaml.YamlNode;
import io.tenon.yaml.YamlNode.Entry;
import io.tenon.yaml.YamlNode.Mapping;
import io.tenon.yaml.YamlNode.Scalar;
import io.tenon.yaml.YamlNode.Sequence;
import io.tenon.yaml.YamlReader;
import io.tenon.yaml.YamlWriter;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The file of {@code rollout export} and {@code rollout apply}. A message names the line, and quotes no value. */
final class ChoicesYaml {
    /** In the place of a file. The shell gives each command the input of its client as {@link System#in}. */
    static final Path STANDARD_INPUT = Path.of("-");
    private static final String MEMBERS = "members";

    private final Path file;
    private final List<FileChoice> choices = new ArrayList<>();

    /** @param value as it is written; that of a jar may be a path */
    record FileChoice(ChoiceSubject subject, String member, String value, int line) {
    }

    private ChoicesYaml(Path file) {
        this.file = file;
    }

    private static String section(Kind kind) {
        return switch (kind) {
            case JAR -> "jars";
            case SETTING -> "settings";
            case STATE -> "bundles";
            case ENGINE -> "storage";
            case RELEASE -> "release";
        };
    }

    /** Only printable ASCII is written, because the shell would escape other characters in its own way. */
    static String write(ClusterChoices accepted) {
        ClusterChoices choices = SetAside.without(accepted);
        Map<String, Object> root = sectionsOf(choices, ClusterChoices.ALL_MEMBERS);
        Map<String, Object> members = new TreeMap<>();
        choices.entries().stream().map(ClusterChoices.Entry::member).filter(member -> !member.isEmpty()).distinct()
                .forEach(member -> members.put(member, sectionsOf(choices, member)));
        if (!members.isEmpty()) {
            root.put(MEMBERS, members);
        }
        return "# The choices of a cluster. 'rollout apply' removes each choice that this file lacks.\n"
                + YamlWriter.ASCII.text(root.isEmpty() ? Map.of(section(Kind.SETTING), Map.of()) : root).stripTrailing();
    }

    private static Map<String, Object> sectionsOf(ClusterChoices choices, String member) {
        Map<String, Object> sections = new LinkedHashMap<>();
        for (Kind kind : Kind.values()) {
            Map<String, String> values = new LinkedHashMap<>();
            choices.entries().stream().filter(entry -> entry.member().equals(member) && entry.subject().kind() == kind)
                    .forEach(entry -> values.put(entry.subject().name(), entry.value()));
            if (!values.isEmpty()) {
                sections.put(section(kind), hasOneValue(kind) ? values.get("") : values);
            }
        }
        return sections;
    }

    private static boolean hasOneValue(Kind kind) {
        return kind == Kind.ENGINE || kind == Kind.RELEASE;
    }

    /** @throws IllegalStateException the file is unreadable or malformed */
    static List<FileChoice> read(Path file) {
        var reader = new ChoicesYaml(file);
        YamlNode root = reader.document();
        // An empty file is more often the result of a failed export than the wish to remove all choices.
        if (root.isNull()) {
            throw reader.refusal(root.line(), "is empty; to remove all choices, write 'settings: {}'");
        }
        reader.readSections(root, ClusterChoices.ALL_MEMBERS);
        return List.copyOf(reader.choices);
    }

    private YamlNode document() {
        try {
            return YamlReader.read(YamlReader.decode(content()));
        } catch (YamlException malformed) {
            throw refusal(malformed.line(), malformed.getMessage());
        } catch (IOException unreadable) {
            throw new IllegalStateException(file + ": cannot be read: " + unreadable.getMessage(), unreadable);
        }
    }

    private byte[] content() throws IOException {
        if (file.equals(STANDARD_INPUT)) {
            return System.in.readNBytes(YamlReader.MAX_BYTES + 1);
        }
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(YamlReader.MAX_BYTES + 1);
        }
    }

    private IllegalStateException refusal(int line, String reason) {
        return new IllegalStateException(file + ":" + line + ": " + reason);
    }

    private void readSections(YamlNode node, String member) {
        boolean isRoot = member.equals(ClusterChoices.ALL_MEMBERS);
        for (Entry section : entries(node, isRoot ? "the file" : member)) {
            if (isRoot && section.key().equals(MEMBERS)) {
                entries(section.value(), MEMBERS).forEach(one -> readSections(one.value(), one.key()));
                continue;
            }
            Kind kind = Stream.of(Kind.values()).filter(one -> section(one).equals(section.key())).findFirst().orElseThrow(() -> refusal(section.line(),
                    "unknown key " + section.key() + "; the keys are settings, bundles, jars, storage, release" + (isRoot ? ", " + MEMBERS : "")));
            if (hasOneValue(kind)) {
                readChoice(new ChoiceSubject(kind, ""), member, section);
                continue;
            }
            for (Entry entry : entries(section.value(), section.key())) {
                readChoice(new ChoiceSubject(kind, kind == Kind.SETTING ? entry.key().replaceFirst("^--(?=.)", "") : entry.key()), member, entry);
            }
        }
    }

    private List<Entry> entries(YamlNode node, String owner) {
        if (node.isNull()) {
            return List.of();
        }
        if (!(node instanceof Mapping mapping)) {
            throw refusal(node.line(), owner + " has to consist of lines of the form 'name: value'");
        }
        Set<String> keys = new HashSet<>();
        for (Entry entry : mapping.entries()) {
            if (!entry.key().matches("[^=]+")) {
                throw refusal(entry.line(), "a name is expected, followed by a colon and a space");
            } else if (!keys.add(entry.key().replaceFirst("^--", ""))) {
                throw refusal(entry.line(), entry.key() + " is given twice");
            }
        }
        return mapping.entries();
    }

    private void readChoice(ChoiceSubject subject, String member, Entry entry) {
        if (choices.size() == ClusterChoices.MAX_ENTRIES) {
            throw refusal(entry.line(), "a cluster can have " + ClusterChoices.MAX_ENTRIES + " choices");
        }
        // As in the configuration file, a flag may have a list in the place of a comma-separated text.
        List<YamlNode> items = subject.kind() == Kind.SETTING && entry.value() instanceof Sequence list ? list.items() : List.of(entry.value());
        String value = items.stream().map(item -> text(subject, item, entry.line())).collect(Collectors.joining(","));
        choices.add(new FileChoice(subject, member, value, entry.line()));
    }

    private String text(ChoiceSubject subject, YamlNode node, int line) {
        if (!(node instanceof Scalar value)) {
            throw refusal(line, subject + " has a list or a section where one value should be");
        } else if (value.isNull()) {
            throw refusal(line, subject + " has no value; write \"\" for an empty one, or remove the line");
        }
        return value.text();
    }
}
