package io.tenon.cli.file;

import io.tenon.cli.file.ConfigFileException.FileLocation;
import io.tenon.cli.file.YamlReader.YamlNode.Entry;
import io.tenon.cli.file.YamlReader.YamlNode.Mapping;
import io.tenon.cli.file.YamlReader.YamlNode.Scalar;
import io.tenon.cli.file.YamlReader.YamlNode.Sequence;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * Reads the first document of a YAML text, as etcd does. The parser hands out one event after the other, so that a text which is too deep or
 * too large is refused before it takes memory. Scalars stay as they were written: what they are depends on the flag.
 */
final class YamlReader {
    private static final int DEPTH_MAX = 16;
    /** Of keys and values; those that a merge ({@code <<}) brings in count again. */
    private static final int NODES_MAX = 20_000;
    private static final String MERGE = "<<";
    private static final String QUOTE_STAR = "; put a value that begins with * in quotes";

    private final String file;
    private final Iterator<Event> events;
    private final Map<Anchor, YamlNode> anchors = new HashMap<>();
    /** Of the event that was read last. */
    private int line = 1;
    private int depth;
    private int nodes;

    private YamlReader(String file, Iterator<Event> events) {
        this.file = file;
        this.events = events;
    }

    /** @return empty for a file with nothing but comments */
    static Optional<YamlNode> read(String file, String text) throws ConfigFileException {
        LoadSettings settings = LoadSettings.builder().setLabel(file).build();
        var reader = new YamlReader(file, new Parse(settings).parseString(FileText.corrected(text)).iterator());
        try {
            return reader.document();
        } catch (MarkedYamlEngineException e) {
            int line = e.getProblemMark().or(e::getContextMark).map(Mark::getLine).orElse(0) + 1;
            throw new FileLocation(file, line).refuse(cause(e) + (FileText.hasTabs(text) ? " (the file is indented with tabs; use spaces)" : ""));
        } catch (NumberFormatException e) {
            // The parser does not report this error.
            throw new FileLocation(file, reader.line).refuse("has a text in quotes here or below in which \\x, \\u or \\U has no number");
        } catch (YamlEngineException e) {
            throw new ConfigFileException(file + ": " + e.getMessage());
        }
    }

    /** The parser's message names tokens; the operator needs to know that the indentation is wrong. */
    private static String cause(MarkedYamlEngineException e) {
        String problem = String.valueOf(e.getProblem());
        return problem.startsWith("expected <block end>") ? "is not indented as the lines above it, or something is missing before it"
                : problem + (String.valueOf(e.getContext()).endsWith("alias") ? QUOTE_STAR : "");
    }

    private Optional<YamlNode> document() throws ConfigFileException {
        while (events.hasNext()) {
            if (events.next().getEventId() == Event.ID.DocumentStart) {
                return Optional.of(node(events.next()));
            }
        }
        return Optional.empty();
    }

    private YamlNode node(Event event) throws ConfigFileException {
        int line = event.getStartMark().map(Mark::getLine).orElse(0) + 1;
        this.line = line;
        count(line);
        if (event instanceof AliasEvent alias) {
            YamlNode meant = anchors.get(alias.getAlias());
            if (meant == null) {
                throw new FileLocation(file, line).refuse("*%s is undefined: there is no &%<s before it".formatted(alias.getAlias()) + QUOTE_STAR);
            }
            return meant;
        }
        YamlNode node = event instanceof ScalarEvent scalar ? new Scalar(scalar.getValue(), !scalar.isPlain(), line) : collection(event, line);
        ((NodeEvent) event).getAnchor().ifPresent(anchor -> anchors.put(anchor, node));
        return node;
    }

    private void count(int line) throws ConfigFileException {
        if (++nodes > NODES_MAX) {
            throw new FileLocation(file, line).refuse("there are more than " + NODES_MAX + " keys and values up to here");
        }
    }

    private YamlNode collection(Event start, int line) throws ConfigFileException {
        if (++depth > DEPTH_MAX) {
            throw new FileLocation(file, line).refuse("is nested deeper than " + DEPTH_MAX + " levels");
        }
        YamlNode collection = start instanceof MappingStartEvent ? mapping(line) : sequence(line);
        depth--;
        return collection;
    }

    private Sequence sequence(int line) throws ConfigFileException {
        var items = new ArrayList<YamlNode>();
        for (Event next = events.next(); next.getEventId() != Event.ID.SequenceEnd; next = events.next()) {
            items.add(node(next));
        }
        return new Sequence(items, line);
    }

    private Mapping mapping(int line) throws ConfigFileException {
        var merged = new ArrayList<Entry>();
        var own = new ArrayList<Entry>();
        for (Event next = events.next(); next.getEventId() != Event.ID.MappingEnd; next = events.next()) {
            YamlNode key = node(next);
            YamlNode value = node(events.next());
            if (!(key instanceof Scalar name)) {
                throw new FileLocation(file, key.line())
                        .refuse("has a list or a section where the name of a key should be; {{ }} is a template that was not filled in");
            }
            if (name.text().equals(MERGE)) {
                merge(value, merged);
            } else {
                own.add(new Entry(name.text(), value, name.line()));
            }
        }
        merged.addAll(own);
        return new Mapping(merged, line);
    }

    /** {@code <<: *other} brings in another section's keys, before this one's own, which override them. */
    private void merge(YamlNode value, List<Entry> merged) throws ConfigFileException {
        for (YamlNode each : value instanceof Sequence several ? several.items() : List.of(value)) {
            if (!(each instanceof Mapping other)) {
                throw new FileLocation(file, value.line()).refuse("only a section can be merged with <<");
            }
            for (Entry entry : other.entries()) {
                count(value.line());
                merged.add(entry);
            }
        }
    }

    /** The content of a YAML file, with line numbers. An alias is the same object as its anchor, so it costs nothing. */
    sealed interface YamlNode {
        /** Counted from 1. */
        int line();

        /**
         * A word, number or text, as it was written.
         *
         * @param quoted so it is text, whatever it looks like
         */
        record Scalar(String text, boolean quoted, int line) implements YamlNode {
            /** A key with nothing behind it, or {@code null}: as if the key were not there. */
            boolean isNull() {
                return !quoted && (text.isEmpty() || text.equals("~") || text.equalsIgnoreCase("null"));
            }
        }

        /** Items in order. */
        record Sequence(List<YamlNode> items, int line) implements YamlNode {
        }

        /** Keys in order, of which the last of a name counts. */
        record Mapping(List<Entry> entries, int line) implements YamlNode {
        }

        /** A key and its value. */
        record Entry(String key, YamlNode value, int line) {
        }
    }
}
