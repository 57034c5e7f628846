package io.tenon.rollout.record;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The choices of a cluster, sorted. There is at most one for a subject and a member. */
public record ClusterChoices(List<Entry> entries) {
    /** In the place of a member's name. */
    public static final String ALL_MEMBERS = "";
    public static final ClusterChoices NONE = new ClusterChoices(List.of());
    public static final int MAX_ENTRIES = 512;
    public static final int MAX_VALUE_CHARS = 8192;
    public static final int MAX_CHARS = 96 << 10;

    /** @param member the name of the member that has this exception, or {@link #ALL_MEMBERS} */
    public record Entry(ChoiceSubject subject, String member, String value, ChoiceOrigin origin) {
        public Entry(ChoiceSubject subject, String member, String value) {
            this(subject, member, value, ChoiceOrigin.UNKNOWN);
        }

        public Entry {
            origin = Objects.requireNonNullElse(origin, ChoiceOrigin.UNKNOWN);
            Objects.requireNonNull(member, "member");
            requireValid(subject, value);
        }
    }

    public ClusterChoices {
        entries = entries.stream().sorted(Comparator.comparing(Entry::subject).thenComparing(Entry::member)).toList();
        if (entries.size() > MAX_ENTRIES) {
            throw new IllegalArgumentException("a cluster can have " + MAX_ENTRIES + " choices, not " + entries.size());
        } else if (entries.stream().mapToLong(entry -> entry.subject.name().length() + entry.member.length() + entry.value.length()).sum() > MAX_CHARS) {
            throw new IllegalArgumentException("the choices of a cluster can have " + MAX_CHARS + " characters");
        }
    }

    static void requireValid(ChoiceSubject subject, String value) {
        if (value.length() > MAX_VALUE_CHARS) {
            throw new IllegalArgumentException("the value of " + subject + " has " + value.length() + " characters, and may have " + MAX_VALUE_CHARS);
        } else if (subject.kind() == ChoiceSubject.Kind.JAR) {
            JarValue.parse(value);
        } else if (subject.kind() == ChoiceSubject.Kind.STATE && !value.equals(ChoiceSubject.RUNNING) && !value.equals(ChoiceSubject.STOPPED)) {
            throw new IllegalArgumentException(subject + " can be " + ChoiceSubject.RUNNING + " or " + ChoiceSubject.STOPPED);
        }
    }

    /** The value of exactly this entry. */
    public Optional<String> find(ChoiceSubject subject, String member) {
        return entry(subject, member).map(Entry::value);
    }

    public Optional<Entry> entry(ChoiceSubject subject, String member) {
        return entries.stream().filter(entry -> entry.subject.equals(subject) && entry.member.equals(member)).findFirst();
    }

    /** The entries for all members, and the exceptions of one. */
    public List<Entry> concerning(String member) {
        return entries.stream().filter(entry -> entry.member.equals(ALL_MEMBERS) || entry.member.equals(member)).toList();
    }

    /** The values that hold for a member: its exceptions, and otherwise those of all members. */
    public SortedMap<ChoiceSubject, String> of(String member) {
        SortedMap<ChoiceSubject, String> values = new TreeMap<>();
        // An exception is sorted after the entry for all members.
        concerning(member).forEach(entry -> values.put(entry.subject, entry.value));
        return values;
    }

    /** The edit that gives a choice this value, or removes it. */
    public ChoiceEdit edit(ChoiceSubject subject, String member, Optional<String> value) {
        return new ChoiceEdit(subject, member, find(subject, member), value, ChoiceOrigin.UNKNOWN,
                entry(subject, member).map(Entry::origin).orElse(ChoiceOrigin.UNKNOWN));
    }

    /** @throws IllegalArgumentException there would be too many choices */
    public ClusterChoices with(List<ChoiceEdit> edits) {
        List<Entry> result = new ArrayList<>(entries);
        for (ChoiceEdit edit : edits) {
            result.removeIf(entry -> entry.subject.equals(edit.subject()) && entry.member.equals(edit.member()));
            edit.after().ifPresent(value -> result.add(new Entry(edit.subject(), edit.member(), value, edit.origin())));
        }
        return new ClusterChoices(result);
    }

    /**
     * The values that a member gets by these edits. An empty one returns the subject to the member's own configuration. An exception does not exempt a member
     * if the subject has a flag: the rollout has to record that flag, which may also have overridden the exception.
     */
    public SortedMap<ChoiceSubject, Optional<String>> changeOf(String member, List<ChoiceEdit> edits) {
        ClusterChoices target = with(edits);
        SortedMap<ChoiceSubject, String> values = target.of(member);
        SortedMap<ChoiceSubject, Optional<String>> change = new TreeMap<>();
        edits.stream().filter(edit -> edit.member().equals(member) || (edit.member().equals(ALL_MEMBERS) && (edit.subject().hasFlag()
                        || target.find(edit.subject(), member).isEmpty())))
                .forEach(edit -> change.put(edit.subject(), Optional.ofNullable(values.get(edit.subject()))));
        return change;
    }
}
