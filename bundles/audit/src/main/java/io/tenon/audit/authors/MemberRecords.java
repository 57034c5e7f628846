package io.tenon.audit.authors;

import io.tenon.api.cluster.JsonFields;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.history.ChangeAuthors.Author;
import io.tenon.api.text.JsonStrings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** What audit logs have on some revisions, and its JSON on the peer port ({@code docs/formats/authors.md}). Used by one thread at a time. */
final class MemberRecords {
    private final Map<Long, Author> authors = new TreeMap<>();
    /** Revisions with records of different authors. None of them is in {@link #authors}. */
    private final SortedSet<Long> disputed = new TreeSet<>();
    private final Set<Gap> gaps = EnumSet.noneOf(Gap.class);
    /** Equal authors share their texts. */
    private final Map<Author, Author> distinct = new HashMap<>();

    /** A reason why the records of a member may be missing. */
    enum Gap {
        ROTATED("has removed its older audit files"),
        DROPPED("has dropped audit records"),
        CRASHED("may have lost audit records in a crash"),
        FOREIGN("has audit records of another cluster or data directory, which are not used"),
        UNREADABLE("has audit records that cannot be read"),
        UNFINISHED("has not read all of its audit files yet, and continues when the command is repeated"),
        NO_LOG("keeps no audit log, because it is etcd or runs without --tenon-audit"),
        NO_ANSWER("does not answer");

        /** Follows the name of the member. */
        final String predicate;

        Gap(String predicate) {
            this.predicate = predicate;
        }

        private String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static MemberRecords lacking(Gap gap) {
        MemberRecords none = new MemberRecords();
        none.gaps.add(gap);
        return none;
    }

    Map<Long, Author> authors() {
        return authors;
    }

    SortedSet<Long> disputed() {
        return disputed;
    }

    Set<Gap> gaps() {
        return gaps;
    }

    void add(long revision, Author author) {
        if (disputed.contains(revision)) {
            return;
        }
        if (authors.getOrDefault(revision, author).equals(author)) {
            authors.put(revision, distinct.computeIfAbsent(author, _ -> author));
        } else {
            dispute(revision);
        }
    }

    private void dispute(long revision) {
        authors.remove(revision);
        disputed.add(revision);
    }

    /** Adds the records of a member, but not its gaps. */
    void addAll(MemberRecords other) {
        other.disputed.forEach(this::dispute);
        other.authors.forEach(this::add);
    }

    String toJson(long memberId) {
        Map<Author, List<Long>> byAuthor = new LinkedHashMap<>();
        authors.forEach((revision, author) -> byAuthor.computeIfAbsent(author, _ -> new ArrayList<>()).add(revision));
        return "{\"member\":\"" + MemberIds.hex(memberId) + "\",\"authors\":" + byAuthor.entrySet().stream()
                .map(entry -> "{\"client\":" + JsonStrings.LOG.quote(entry.getKey().client()) + ",\"address\":"
                        + JsonStrings.LOG.quote(entry.getKey().address()) + ",\"revisions\":" + array(entry.getValue()) + "}")
                .collect(Collectors.joining(",", "[", "]"))
                + ",\"disputed\":" + array(List.copyOf(disputed)) + ",\"gaps\":" + array(gaps.stream().map(gap -> '"' + gap.word() + '"').toList()) + "}";
    }

    static String array(List<?> values) {
        return values.stream().map(Object::toString).collect(Collectors.joining(",", "[", "]"));
    }

    /** Reads the answer of a member, and takes only the revisions that it was asked for. An answer of another member, or a malformed one, is a gap. */
    static MemberRecords parse(String json, long memberId, Set<Long> asked) {
        try {
            JsonFields answer = JsonFields.parse(json);
            if (MemberIds.parseHex(answer.text("member")) != memberId) {
                return lacking(Gap.NO_ANSWER);
            }
            MemberRecords records = new MemberRecords();
            for (JsonFields entry : answer.objects("authors")) {
                Author author = new Author(entry.text("client"), entry.text("address"));
                entry.unsignedNumbers("revisions").stream().filter(asked::contains).forEach(revision -> records.add(revision, author));
            }
            answer.unsignedNumbers("disputed").stream().filter(asked::contains).forEach(records::dispute);
            answer.texts("gaps").forEach(word ->
                    records.gaps.add(Arrays.stream(Gap.values()).filter(gap -> gap.word().equals(word)).findFirst().orElse(Gap.UNREADABLE)));
            return records;
        } catch (IllegalArgumentException malformed) {
            return lacking(Gap.UNREADABLE);
        }
    }
}
