package io.tenon.simulator.backup;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** The name of a file in a timeline, as {@code docs/formats/backup.md} describes it. The checks parse it themselves, so that they do not trust the backup. */
record StoredFile(String name, String timeline, String kind, long fromIndex, long index, long revision, List<String> parts) {
    private static final Pattern NAME = Pattern.compile("(?<timeline>[^/]+)/(?:bases|hashes|changes/\\d+/\\d+)/"
            + "(?<stem>(?<index>\\d+)-(?<from>\\d+)-r(?<revision>\\d+)-t\\d+-\\w+-\\d+-\\w+)(?:-(?<parts>\\d+)-\\d+)?\\.(?<kind>[a-z]+)");

    /** Empty for a part, and for the entry in the list of timelines. */
    static Optional<StoredFile> parse(String name) {
        Matcher found = NAME.matcher(name);
        if (!found.matches()) {
            return Optional.empty();
        }
        List<String> parts = IntStream.range(0, Optional.ofNullable(found.group("parts")).map(Integer::parseInt).orElse(0))
                .mapToObj(number -> found.group("timeline") + "/parts/" + found.group("stem") + "." + found.group("kind") + "." + number).toList();
        return Optional.of(new StoredFile(name, found.group("timeline"), found.group("kind"), Long.parseLong(found.group("from")),
                Long.parseLong(found.group("index")), Long.parseLong(found.group("revision")), parts));
    }

    boolean isBase() {
        return kind.equals("base");
    }

    boolean hasChanges() {
        return kind.equals("changes") || kind.equals("bridge");
    }
}
