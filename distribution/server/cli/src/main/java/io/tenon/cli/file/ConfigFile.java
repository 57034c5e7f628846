package io.tenon.cli.file;

import io.tenon.api.config.BundleFlags.Trait;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.FileKey;
import io.tenon.api.config.Flag;
import io.tenon.api.config.FlagKind;
import io.tenon.api.config.FlagTable;
import io.tenon.api.config.Flags;
import io.tenon.cli.file.ConfigFileException.FileLocation;
import io.tenon.cli.log.LogLine;
import io.tenon.cli.log.LogLine.Severity;
import io.tenon.yaml.YamlException;
import io.tenon.yaml.YamlNode;
import io.tenon.yaml.YamlNode.Entry;
import io.tenon.yaml.YamlNode.Mapping;
import io.tenon.yaml.YamlNode.Scalar;
import io.tenon.yaml.YamlNode.Sequence;
import io.tenon.yaml.YamlReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The content of a configuration file.
 *
 * @param flags   by name, in the order of the file, each readable in its notation
 * @param lines   of the flags, counted from 1
 * @param notices log lines about them: keys that nothing reads, and keys that come twice
 * @param ignored the keys that nothing reads, with those below them
 */
public record ConfigFile(Map<String, String> flags, Map<String, Integer> lines, List<LogLine> notices, List<IgnoredSetting> ignored) {
    private static final String DISCOVERY = "discovery-config";
    /** The sections below {@link #DISCOVERY}. Their keys may also stand directly in it. */
    private static final Set<String> INNER_SECTIONS = Set.of("client", "secure", "auth");

    private static final int NOTICES_MAX = 30;
    /** A duration below a millisecond: seconds were meant, or milliseconds. */
    private static final Pattern TINY = Pattern.compile("[1-9][0-9]{0,5}ns");

    /** The place of a flag that an error names, or whose value it quotes. */
    public Optional<Integer> lineOf(String error) {
        return flags.keySet().stream().filter(flag -> error.contains("--" + flag)).findFirst()
                .or(() -> flags.keySet().stream().filter(flag -> !flags.get(flag).isEmpty() && error.contains('"' + flags.get(flag) + '"')).findFirst())
                .map(lines::get);
    }

    /** @throws ConfigFileException if it cannot be read, or a value in it cannot */
    public static ConfigFile read(String file) throws ConfigFileException {
        return parse(file, FileText.read(file));
    }

    public static ConfigFile parse(String file, String text) throws ConfigFileException {
        var reader = new Reader(file);
        YamlNode root;
        try {
            root = YamlReader.read(text);
        } catch (YamlException malformed) {
            throw new FileLocation(file, malformed.line()).refuse(malformed.getMessage());
        }
        if (root instanceof Mapping keys) {
            reader.top(keys);
        } else if (!root.isNull()) {
            throw new FileLocation(file, root.line()).refuse("has no keys; a line of this file is \"name: value\", with a plain space after the colon");
        }
        return new ConfigFile(reader.flags, reader.lines, reader.notices, reader.ignored);
    }

    /** Walks through the keys of one file. */
    private static final class Reader {
        private final String file;
        private final FileKeys keys = new FileKeys();
        private final Map<String, String> flags = new LinkedHashMap<>();
        private final Map<String, Integer> lines = new HashMap<>();
        private final List<LogLine> notices = new ArrayList<>();
        private final List<IgnoredSetting> ignored = new ArrayList<>();

        Reader(String file) {
            this.file = file;
        }

        void top(Mapping mapping) throws ConfigFileException {
            for (Entry entry : mapping.entries()) {
                String name = nameOf(entry);
                if (FileKey.sections().contains(name)) {
                    section(name, entry);
                } else {
                    key("", entry);
                }
            }
        }

        private static String nameOf(Entry entry) {
            return entry.key().strip().toLowerCase(Locale.ROOT);
        }

        private void section(String section, Entry entry) throws ConfigFileException {
            if (entry.value().isNull()) {
                return;
            }
            if (!(entry.value() instanceof Mapping mapping)) {
                throw new FileLocation(file, entry.line()).refuse(section + ": has a value where keys should be, each on a line of its own and indented");
            }
            for (Entry below : mapping.entries()) {
                if (section.equals(DISCOVERY) && INNER_SECTIONS.contains(nameOf(below)) && below.value() instanceof Mapping) {
                    section(section, below);
                } else if (nameOf(entry).equals("auth") && nameOf(below).equals("token")) {
                    // This token logs in to the discovery cluster, and must not be taken for that of the new cluster.
                    notice(() -> line("key of the configuration file is not supported and is ignored; use username and password", below));
                } else {
                    key(section, below);
                }
            }
        }

        private void key(String section, Entry entry) throws ConfigFileException {
            Optional<Flag> flag = keys.find(section, entry.key());
            if (flag.isEmpty()) {
                refuseLostProtection(section, entry);
                notice(() -> unknown(section, entry));
                if (!section.equals(DISCOVERY)) {
                    ignore(section, entry);
                }
                return;
            }
            Optional<String> value = new FileValue(new FileLocation(file, entry.line()), flag.get(), entry.key()).read(entry.value());
            Optional<String> earlier = value.map(text -> flags.put(flag.get().name(), text));
            if (earlier.isPresent()) {
                if (!earlier.equals(value) && DeclaredFlags.has(flag.get().name(), Trait.PROTECTS)) {
                    throw new FileLocation(file, entry.line()).refuse(entry.key() + ": has another value in line " + lines.get(flag.get().name())
                            + ", whose protection would be ignored; keep one line, and put commas between the items of a list");
                }
                notice(() -> line("key comes twice in the configuration file, the last one counts", entry));
            }
            value.ifPresent(_ -> lines.put(flag.get().name(), entry.line()));
            value.filter(TINY.asMatchPredicate())
                    .ifPresent(nanos -> notice(() -> line("a number without a unit means nanoseconds", entry).with("value", nanos)));
        }

        /** Also walks through a section with a misspelled name. Keys that begin with {@code x-} or a dot hold anchors, by convention. */
        private void ignore(String section, Entry entry) {
            String key = nameOf(entry);
            if (key.startsWith("x-") || key.startsWith(".")) {
                return;
            }
            String name = section.contains("peer") && !key.startsWith("peer") ? "peer-" + key : key;
            String value = switch (entry.value()) {
                case Scalar scalar -> scalar.isNull() ? "" : scalar.text();
                case Sequence list -> list.items().isEmpty() ? "" : "a list";
                case Mapping _ -> "";
            };
            ignored.add(new IgnoredSetting("the key " + entry.key() + " in line " + entry.line() + " of " + file, name, value));
            if (entry.value() instanceof Mapping below) {
                below.entries().forEach(each -> ignore(name, each));
            }
        }

        /** Etcd has this key without a flag. Ignoring it would admit clients that it keeps out. */
        private void refuseLostProtection(String section, Entry entry) throws ConfigFileException {
            boolean given = !(entry.value() instanceof Scalar scalar && (scalar.isNull() || scalar.text().isEmpty()));
            if (given && section.equals("client-transport-security") && entry.key().equalsIgnoreCase("allowed-cn")) {
                throw new FileLocation(file, entry.line())
                        .refuse("allowed-cn is not available for clients in this version of Tenon; use allowed-hostname, or roles for users");
            }
        }

        /** Limits the notices: another program's file would fill the log. */
        private void notice(Supplier<LogLine> line) {
            if (notices.size() < NOTICES_MAX) {
                notices.add(line.get());
            }
        }

        private LogLine unknown(String section, Entry entry) {
            LogLine line = line("unknown key in the configuration file is ignored", entry);
            Optional<FileKey> nearest = keys.nearest(entry.key()).filter(key -> !key.equals(new FileKey(section, entry.key())));
            return nearest.map(key -> line.with("did-you-mean", key.toString())).orElse(line);
        }

        private LogLine line(String text, Entry entry) {
            return new LogLine(Severity.WARN, text).with("key", entry.key()).with("path", file).with("line", Integer.toString(entry.line()));
        }
    }

    /** Finds the flag for a key of the file; case does not matter. */
    private static final class FileKeys {
        /** Other spellings of keys in etcd's releases. */
        private static final Map<FileKey, FileKey> ALSO = Map.of(
                new FileKey("", "experimental-snapshot-catchup-entries"), new FileKey("", "experimental-snapshot-catch-up-entries"),
                new FileKey("", "snapshot-catch-up-entries"), new FileKey("", "snapshot-catchup-entries"),
                new FileKey("discovery-config", "discovery-token"), new FileKey("discovery-config", "token"),
                new FileKey("discovery-config", "user"), new FileKey("discovery-config", "username"));

        private final Map<FileKey, String> flags = new HashMap<>();
        /** Known keys by their spelling in the file, to suggest one for an unknown key. */
        private final Map<String, FileKey> meant = new TreeMap<>();

        FileKeys() {
            for (String flag : Flags.names()) {
                FileKey key = FileKey.of(flag);
                flags.put(key, flag);
                meant.putIfAbsent(key.name(), key);
                meant.put(flag, key);
            }
        }

        /** @param section empty for a key that stands by itself */
        Optional<Flag> find(String section, String name) {
            var key = new FileKey(section, name.strip().toLowerCase(Locale.ROOT));
            return Optional.ofNullable(flags.get(ALSO.getOrDefault(key, key))).flatMap(FlagTable::find);
        }

        /** The key that is most similar to an unknown one; empty if none is. */
        Optional<FileKey> nearest(String name) {
            String word = name.strip().toLowerCase(Locale.ROOT).replace('_', '-');
            int tooMany = word.length() / 3 + 1;
            return EditDistance.nearest(word, meant.keySet(), tooMany).map(meant::get);
        }
    }

    /**
     * A value of the file in the notation of its flag. Etcd accepts exactly one type for each, such as a number of nanoseconds for a duration.
     * Other unambiguous forms ({@code 5s}, quotes around a number, {@code on}) work here too.
     */
    private record FileValue(ConfigFileException.FileLocation place, Flag flag, String key) {
        private static final String ROTATION = "log-rotation-config-json";
        private static final String GATES = "feature-gates";
        /** For etcd these are texts without characters; others are not given then. */
        private static final Set<String> MAY_BE_BLANK = Set.of("name", "initial-cluster-token");
        /** A template has printed this for 1000000, or for a text such as 1e6: the original is unknown. */
        private static final String PRINTED_NUMBER = "-?[0-9](\\.[0-9]+)?e[-+][0-9]{2,}";

        /** @return empty for no value at all, which leaves the flag's default */
        Optional<String> read(YamlNode value) throws ConfigFileException {
            Optional<String> text = switch (value) {
                case Scalar scalar -> scalar.isNull() ? Optional.empty() : Optional.of(scalar(scalar));
                case Sequence list -> list(list.items());
                case Mapping section -> Optional.of(section(section.entries()));
            };
            if (text.filter(String::isBlank).isPresent() && !MAY_BE_BLANK.contains(flag.name())) {
                return Optional.empty();
            }
            Optional<String> complaint = text.flatMap(flag::complaint);
            if (complaint.isPresent()) {
                throw place.refuse(key + ": " + reason(text.get(), complaint.get()));
            }
            return text;
        }

        private String scalar(Scalar scalar) throws ConfigFileException {
            String text = flag.normalized(scalar.text());
            return switch (flag.kind()) {
                case DURATION -> {
                    String nanos = FlagKind.INT.normalized(text);
                    yield nanos.matches("[+-]?[0-9]+") ? nanos + "ns" : text;
                }
                case TEXT, URLS, COMMA_LIST -> {
                    if (!scalar.quoted() && text.matches(PRINTED_NUMBER)) {
                        throw place.refuse(key + ": " + text
                                + " is a number that a program wrote in short, not the text that was meant; put the text in quotes");
                    }
                    yield text;
                }
                case BOOL, INT, UINT, UINT32, STATE, FALLBACK, PROXY, PHASE -> text;
            };
        }

        private Optional<String> list(List<YamlNode> items) throws ConfigFileException {
            var texts = new ArrayList<String>();
            for (YamlNode item : items) {
                texts.add(text(item));
            }
            return switch (flag.kind()) {
                case TEXT, URLS, COMMA_LIST -> texts.isEmpty() ? Optional.empty() : Optional.of(String.join(",", texts));
                case BOOL, DURATION, INT, UINT, UINT32, STATE, FALLBACK, PROXY, PHASE -> throw place.refuse(key + ": has a list where one value should be");
            };
        }

        /** Gates and members are pairs, and the choices for rotation are JSON; all three are written as sections, too. */
        private String section(List<Entry> entries) throws ConfigFileException {
            if (!Set.of(ROTATION, GATES, "initial-cluster").contains(flag.name())) {
                throw place.refuse(key + ": has keys below it where one value should be");
            }
            var pairs = new ArrayList<String>();
            for (Entry entry : entries) {
                String value = text(entry.value());
                pairs.add(switch (flag.name()) {
                    case ROTATION -> '"' + entry.key() + "\": " + FlagKind.INT.normalized(FlagKind.BOOL.normalized(value));
                    case GATES -> entry.key() + "=" + FlagKind.BOOL.normalized(value);
                    default -> entry.key() + "=" + value;
                });
            }
            return flag.name().equals(ROTATION) ? "{" + String.join(", ", pairs) + "}" : String.join(",", pairs);
        }

        private String text(YamlNode item) throws ConfigFileException {
            if (item instanceof Scalar scalar) {
                return scalar.text();
            }
            throw place.refuse(key + ": has a list or a section inside another");
        }

        private String reason(String text, String complaint) {
            return switch (flag.kind()) {
                case BOOL -> "\"" + text + "\" is neither true nor false";
                case DURATION -> "\"" + text + "\" is not a duration: give nanoseconds, or a text such as 5s";
                case INT, UINT, UINT32 -> "\"" + text + "\" is " + (complaint.contains("out of range") ? "too large or too small"
                        : "not a whole number" + (flag.kind() == FlagKind.INT ? "" : " from 0 on") + "; write digits without a unit");
                case STATE -> "\"" + text + "\" is neither new nor existing";
                case FALLBACK -> "\"" + text + "\" is neither exit nor proxy";
                case PROXY -> "\"" + text + "\" is neither off, readonly nor on";
                case PHASE -> "\"" + text + "\" is no phase, such as not-yet or write-only";
                case TEXT, URLS, COMMA_LIST -> complaint;
            };
        }
    }
}
