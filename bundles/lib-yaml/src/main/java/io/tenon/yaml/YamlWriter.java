package io.tenon.yaml;

import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.StreamDataWriter;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.emitter.Emitter;
import org.snakeyaml.engine.v2.events.DocumentEndEvent;
import org.snakeyaml.engine.v2.events.DocumentStartEvent;
import org.snakeyaml.engine.v2.events.ImplicitTuple;
import org.snakeyaml.engine.v2.events.MappingEndEvent;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.events.SequenceEndEvent;
import org.snakeyaml.engine.v2.events.SequenceStartEvent;
import org.snakeyaml.engine.v2.events.StreamStartEvent;

/**
 * Writes a tree as YAML that has the same meaning in version 1.1, which kubectl and etcd read, and in 1.2. Any thread may call it.
 *
 * <p>The tree goes directly to the library's emitter. {@code Dump} would first copy it into nodes and index them, which a large object of Kubernetes leaves no
 * heap for.
 */
public enum YamlWriter {
    /** Escapes only the characters that a terminal obeys or does not show. */
    UNICODE("[\\p{C}\\p{Z}&&[^ \\n]]"),
    /** Escapes all characters outside of printable ASCII. */
    ASCII("[^ -~\\n]");

    /** Without quotes, a version of YAML reads these as a boolean, null, a merge key, a number (also in base 8, 16 or 60) or a date. */
    private static final Pattern OTHER_TYPE = Pattern.compile("(?i)|y|n|yes|no|on|off|true|false|null|~|=|<<|[-+]?\\.(inf|nan)"
            + "|[-+.0-9][-+.0-9_,:e]*|[-+_]*0_*[box][-+0-9a-f_]*|\\d{4}-\\d\\d?-\\d\\d?[t ].*");
    private static final ImplicitTuple WITHOUT_TAG = new ImplicitTuple(true, true);

    private final Pattern escaped;

    YamlWriter(String escaped) {
        this.escaped = Pattern.compile(escaped);
    }

    /** The text that {@link #write} produces. */
    public String text(Object tree) {
        var text = new StringBuilder();
        write(tree, text::append);
        return text.toString();
    }

    /**
     * Writes one document, which ends with a line feed.
     *
     * @param tree   of maps, lists, strings, numbers, booleans and {@code null}. The caller limits its depth
     * @param pieces gets the text in order, and may throw to end the writing
     */
    public void write(Object tree, Consumer<String> pieces) {
        var emitter = new Emitter(DumpSettings.builder().setSplitLines(false).build(), new StreamDataWriter() {
            // The emitter leaves some of these characters as they are. They occur only in double quotes, where an escape sequence is valid.
            @Override
            public void write(String piece) {
                pieces.accept(escaped.matcher(piece)
                        .replaceAll(found -> Matcher.quoteReplacement("\\U" + HexFormat.of().toHexDigits(found.group().codePointAt(0)))));
            }

            @Override
            public void write(String piece, int offset, int length) {
                write(piece.substring(offset, offset + length));
            }
        });
        emitter.emit(new StreamStartEvent());
        emitter.emit(new DocumentStartEvent(false, Optional.empty(), Map.of()));
        emit(tree, emitter);
        emitter.emit(new DocumentEndEvent(false));
    }

    private void emit(Object tree, Emitter emitter) {
        switch (tree) {
            case Map<?, ?> map -> {
                emitter.emit(new MappingStartEvent(Optional.empty(), Optional.empty(), true, FlowStyle.BLOCK));
                map.forEach((key, value) -> {
                    emit(key, emitter);
                    emit(value, emitter);
                });
                emitter.emit(new MappingEndEvent());
            }
            case List<?> list -> {
                emitter.emit(new SequenceStartEvent(Optional.empty(), Optional.empty(), true, FlowStyle.BLOCK));
                list.forEach(item -> emit(item, emitter));
                emitter.emit(new SequenceEndEvent());
            }
            case String text -> emitter.emit(new ScalarEvent(Optional.empty(), Optional.empty(), WITHOUT_TAG, text, style(text)));
            case null, default -> emitter.emit(new ScalarEvent(Optional.empty(), Optional.empty(), WITHOUT_TAG, String.valueOf(tree), ScalarStyle.PLAIN));
        }
    }

    /** The emitter adds quotes where the syntax forbids this style. Empty lines at the end of a block would be lost when a caller trims the text. */
    private ScalarStyle style(String text) {
        if (OTHER_TYPE.matcher(text).matches() || escaped.matcher(text).find() || text.startsWith("\n") || text.endsWith("\n\n")) {
            return ScalarStyle.DOUBLE_QUOTED;
        }
        return text.contains("\n") ? ScalarStyle.LITERAL : ScalarStyle.PLAIN;
    }
}
