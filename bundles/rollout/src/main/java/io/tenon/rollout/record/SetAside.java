package io.tenon.rollout.record;

import io.tenon.rollout.record.ClusterChoices.Entry;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A choice that a recovery has not put in force (ADR 101). The record has it as the exception of a member that cannot exist. So no member of any release adopts
 * it, all members know it, and a rollout can remove it.
 *
 * @param group  the bundle whose jar is missing, or {@code backup} for the targets of the original cluster
 * @param member that the choice was made for
 */
public record SetAside(Entry entry, String group, String member) {
    private static final Pattern HOLDER = Pattern.compile("(.*?) ?\\(set aside: (.*)\\)", Pattern.DOTALL);

    /** The name in the place of a member's. */
    public static String holder(String member, String group) {
        return member + (member.isEmpty() ? "" : " ") + "(set aside: " + group + ")";
    }

    /** Empty for a choice in force. */
    public static Optional<SetAside> of(Entry entry) {
        return Optional.of(HOLDER.matcher(entry.member())).filter(Matcher::matches).map(parts -> new SetAside(entry, parts.group(2), parts.group(1)));
    }

    public static List<SetAside> in(ClusterChoices choices) {
        return choices.entries().stream().flatMap(entry -> of(entry).stream()).toList();
    }

    /** The other choices. */
    public static ClusterChoices without(ClusterChoices choices) {
        return new ClusterChoices(choices.entries().stream().filter(entry -> of(entry).isEmpty()).toList());
    }

    public ChoiceSubject subject() {
        return entry.subject();
    }
}
