package io.tenon.yaml;

import io.tenon.yaml.YamlNode.Entry;
import io.tenon.yaml.YamlNode.Mapping;
import io.tenon.yaml.YamlNode.Scalar;
import io.tenon.yaml.YamlNode.Sequence;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.scanner.StreamReader;
import org.snakeyaml.engine.v2.schema.FailsafeSchema;

/**
 * Reads a file with one YAML document. Any thread may call it.
 *
 * <p>The limits are checked twice. The first check runs on the events of the parser, because the library composes its tree recursively and without a limit. The
 * second one runs while aliases are expanded, and so refuses both an alias bomb and an alias inside its own anchor.
 */
public final class YamlReader {
    /** A hundred times the size of etcd's full sample configuration. A caller reads one byte more, so that {@link #decode} can refuse the file. */
    public static final int MAX_BYTES = 1 << 20;

    private static final int MAX_DEPTH = 16;
    private static final int MAX_NODES = 20_000;
    /** These end a line in YAML 1.1, which etcd reads, but are part of a value or a comment in YAML 1.2. */
    private static final String OLD_LINE_BREAKS = "\u0085\u2028\u2029";
    private static final String SAVE_AS_UTF_8 = "; save the file in UTF-8";

    /** The line of the last event or node. */
    private int line = 1;
    private int nodes;
    private int characters;

    private YamlReader() {
    }

    /**
     * The text of a file, without its byte order mark. A file without a mark is UTF-8.
     *
     * @throws YamlException the file is too large, or malformed in its encoding
     */
    public static String decode(byte[] bytes) throws YamlException {
        if (bytes.length > MAX_BYTES) {
            throw new YamlException(1, "the file has more than " + (MAX_BYTES >> 20) + " MiB");
        }
        var reader = new YamlUnicodeReader(new ByteArrayInputStream(bytes));
        try (reader) {
            return reader.readAllAsString();
        } catch (IOException _) {
            String replaced = new String(bytes, reader.getEncoding());
            throw new YamlException(lineAt(replaced, replaced.indexOf('\ufffd')), "has a character that is not " + reader.getEncoding() + SAVE_AS_UTF_8);
        }
    }

    /**
     * The document of a text that {@link #decode} has returned. A text with nothing but comments gives a node that {@linkplain YamlNode#isNull is null}.
     *
     * @throws YamlException the text is not YAML, exceeds a limit, or has a second document with content
     */
    public static YamlNode read(String text) throws YamlException {
        checkCharacters(text);
        // The failsafe schema leaves merge keys to this class: the library's own merging never ends for a section that merges itself.
        LoadSettings settings = LoadSettings.builder().setSchema(new FailsafeSchema()).setAllowNonScalarKeys(true).setMaxAliasesForCollections(MAX_NODES)
                .setBufferSize(text.length() + 1).build();
        var parsing = new YamlReader();
        try {
            parsing.checkEvents(new Parse(settings).parseString(text));
            return new YamlReader().onlyDocument(new Compose(settings).composeAllFromString(text));
        } catch (MarkedYamlEngineException malformed) {
            throw new YamlException(lineOf(malformed.getProblemMark().or(malformed::getContextMark)), cause(malformed));
        } catch (YamlEngineException | IllegalArgumentException _) {
            // The library gives no line for an unknown version of YAML, or for a malformed escape sequence or tag.
            throw new YamlException(parsing.line, "has a malformed escape sequence, tag or directive, here or below");
        }
    }

    /** The library checks the characters too, but names no line. */
    private static void checkCharacters(String text) throws YamlException {
        for (int at = 0; at < text.length(); at = text.offsetByCodePoints(at, 1)) {
            int character = text.codePointAt(at);
            if (!StreamReader.isPrintable(character) || OLD_LINE_BREAKS.indexOf(character) >= 0) {
                throw new YamlException(lineAt(text, at), "has the control character U+%04X".formatted(character)
                        + (character == 0 ? SAVE_AS_UTF_8 : "; remove it"));
            }
        }
    }

    /** The library's message names tokens. The operator needs to know what to change. */
    private static String cause(MarkedYamlEngineException malformed) {
        String problem = String.valueOf(malformed.getProblem());
        if (problem.startsWith("expected <block end>")) {
            return "is not indented like the lines above it, or something is missing before it";
        }
        if (problem.startsWith("found character '@'")) {
            return "has a character that YAML reserves; put a value that begins with @ in quotes";
        }
        boolean isAlias = problem.startsWith("found undefined alias") || String.valueOf(malformed.getContext()).endsWith("alias");
        return isAlias ? "has an alias without an anchor; put a value that begins with * in quotes" : "is not YAML: " + problem.replace("\0", "");
    }

    private void checkEvents(Iterable<Event> events) throws YamlException {
        int depth = 0;
        for (Event event : events) {
            line = lineOf(event.getStartMark());
            if (event instanceof NodeEvent) {
                count(depth);
            }
            if (event instanceof CollectionStartEvent) {
                depth++;
            } else if (event instanceof CollectionEndEvent) {
                depth--;
            }
        }
    }

    /** Counts a node that is inside {@code depth} lists and sections. */
    private void count(int depth) throws YamlException {
        nodes++;
        if (depth > MAX_DEPTH) {
            throw new YamlException(line, "is nested deeper than " + MAX_DEPTH + " levels");
        }
        if (nodes > MAX_NODES) {
            throw new YamlException(line, "the file has more than " + MAX_NODES + " keys and values, with its aliases expanded");
        }
    }

    private YamlNode onlyDocument(Iterable<Node> documents) throws YamlException {
        Optional<YamlNode> first = Optional.empty();
        for (Node document : documents) {
            YamlNode root = expand(document, 0);
            if (first.isEmpty()) {
                first = Optional.of(root);
            } else if (!root.isNull()) {
                throw new YamlException(root.line(), "begins a second document; the file may have only one");
            }
        }
        return first.orElse(new Scalar("", false, 1));
    }

    private YamlNode expand(Node node, int depth) throws YamlException {
        int start = lineOf(node.getStartMark());
        line = start;
        count(depth);
        // The value of "!word" would be empty, and that of "!!binary" would stay in Base64.
        if (!node.getTag().getValue().startsWith(Tag.PREFIX) || node.getTag().equals(Tag.BINARY)) {
            throw new YamlException(start, "has a tag that is not supported; put a value that begins with ! in quotes");
        }
        if (node instanceof MappingNode mapping) {
            return new Mapping(entries(mapping, depth + 1), start);
        }
        if (node instanceof SequenceNode sequence) {
            List<YamlNode> items = new ArrayList<>();
            for (Node item : sequence.getValue()) {
                items.add(expand(item, depth + 1));
            }
            return new Sequence(List.copyOf(items), start);
        }
        ScalarNode scalar = (ScalarNode) node;
        characters += scalar.getValue().length();
        if (characters > MAX_BYTES) {
            throw new YamlException(start, "the file has more than " + (MAX_BYTES >> 20) + " MiB, with its aliases expanded");
        }
        return new Scalar(scalar.getValue(), !scalar.isPlain() || (!scalar.isResolved() && scalar.getTag().equals(Tag.STR)), start);
    }

    /** A merge key ({@code <<}) adds the keys of other sections, which the keys below it override. */
    private List<Entry> entries(MappingNode mapping, int depth) throws YamlException {
        Map<String, Entry> merged = new LinkedHashMap<>();
        List<Entry> own = new ArrayList<>();
        Set<String> above = new HashSet<>();
        for (NodeTuple tuple : mapping.getValue()) {
            if (!(expand(tuple.getKeyNode(), depth) instanceof Scalar key)) {
                throw new YamlException(line, "has a list or a section where the name of a key should be; {{ }} is a template that was not filled in");
            }
            YamlNode value = expand(tuple.getValueNode(), depth);
            if (key.quoted() || !key.text().equals("<<")) {
                above.add(key.text());
                merged.remove(key.text());
                own.add(new Entry(key.text(), value, key.line()));
                continue;
            }
            for (Entry entry : entriesToMerge(value)) {
                // By the rules of YAML the key above counts, but etcd takes the merged one.
                if (!above.add(entry.key())) {
                    throw new YamlException(key.line(), "<< merges the key " + entry.key() + ", which the section has above it; move << to the top");
                }
                merged.put(entry.key(), entry);
            }
        }
        return Stream.concat(merged.values().stream(), own.stream()).toList();
    }

    /** Of several sections with the same key, the first one counts. */
    private static Collection<Entry> entriesToMerge(YamlNode value) throws YamlException {
        Map<String, Entry> entries = new LinkedHashMap<>();
        for (YamlNode source : value instanceof Sequence several ? several.items().reversed() : List.of(value)) {
            if (!(source instanceof Mapping section)) {
                throw new YamlException(source.line(), "only a section can be merged with <<");
            }
            section.entries().forEach(entry -> entries.put(entry.key(), entry));
        }
        return entries.values();
    }

    private static int lineOf(Optional<Mark> mark) {
        return mark.map(Mark::getLine).orElse(0) + 1;
    }

    private static int lineAt(String text, int index) {
        return (int) text.substring(0, index + 1).lines().count();
    }
}
