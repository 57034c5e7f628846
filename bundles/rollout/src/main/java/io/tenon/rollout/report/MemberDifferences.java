package io.tenon.rollout.report;

import io.tenon.api.config.DeclaredFlags;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ChoiceSubject.Kind;
import io.tenon.rollout.record.ClusterChoices;
import io.tenon.rollout.record.MemberReport;
import io.tenon.rollout.record.MemberReport.Status;
import io.tenon.rollout.record.PeerView;
import io.tenon.rollout.record.RolloutView;
import io.tenon.rollout.record.TrialReport;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds the subjects on which members differ from the cluster's choices, or from one another where there is no choice. A member that has the change of a
 * running rollout is left out, and so is one that tells no status.
 */
public final class MemberDifferences {
    /** The value of {@link Kind#JAR} for a member that runs the jar of its installation. */
    static final String INSTALLED_JAR = "installation";
    /** The value of a flag that a member does not have. */
    static final String UNKNOWN_VALUE = "unknown";
    /** Flags that are meant to differ, or that count only when a data directory is created. They are compared only with a choice. */
    private static final Pattern INDIVIDUAL_FLAGS = Pattern.compile("tenon-leader-priority|distributed-tracing-instance-id|initial-cluster.*|discovery.*"
            + "|force-new-cluster|tenon-unsafe-rejoin|tenon-found.*|tenon-storage-engine|tenon-(encryption|backup)-key-file");

    /**
     * One subject that differs.
     *
     * @param choice    the choice for all members
     * @param values    of the compared members, by their names
     * @param deviating the members that lack their choice, or else have another value than most. If no value is the most common one, these are all members
     * @param problems  why a member has not adopted its choice
     */
    public record SubjectDifference(ChoiceSubject subject, Optional<String> choice, Map<String, String> values, List<String> deviating,
                                    Map<String, String> problems) {

        /** One line, such as "--log-level: info on m1, m2; debug on m3". */
        public String text() {
            Map<String, List<String>> holders = new LinkedHashMap<>();
            values.forEach((member, value) -> holders.computeIfAbsent(shown(subject, value), _ -> new ArrayList<>()).add(member));
            List<String> parts = new ArrayList<>();
            choice.ifPresent(value -> parts.add("the choice is " + shown(subject, value)));
            holders.forEach((value, members) -> parts.add(value + " on " + String.join(", ", members)));
            problems.forEach((member, problem) -> parts.add(member + " has not adopted its choice: " + problem));
            return subject + ": " + String.join("; ", parts);
        }
    }

    private MemberDifferences() {
    }

    /** Sorted by subject. */
    public static List<SubjectDifference> of(RolloutView view) {
        ClusterChoices accepted = view.record().accepted();
        Map<String, Status> members = new TreeMap<>();
        view.members().stream().filter(member -> !isOnTrial(member, view))
                .forEach(member -> member.report().ifPresent(report -> members.put(member.name(), report.status())));
        return subjects(view).stream().flatMap(subject -> compare(subject, members, accepted).stream()).toList();
    }

    /** All subjects that have a choice, or a value on any member. */
    static SortedSet<ChoiceSubject> subjects(RolloutView view) {
        SortedSet<ChoiceSubject> subjects = new TreeSet<>();
        view.record().accepted().entries().forEach(entry -> subjects.add(entry.subject()));
        view.members().stream().flatMap(member -> member.report().stream()).map(MemberReport::status).forEach(status -> {
            subjects.addAll(status.values().keySet());
            subjects.addAll(status.problems().keySet());
        });
        return subjects;
    }

    /** Reports are of different ages, so either the record or the member may be the first to tell. */
    private static boolean isOnTrial(PeerView member, RolloutView view) {
        return view.record().running().filter(rollout -> rollout.steps().includes(member.id())).isPresent()
                || member.report().flatMap(MemberReport::trial).filter(TrialReport::isInUse).isPresent();
    }

    private static Optional<SubjectDifference> compare(ChoiceSubject subject, Map<String, Status> members, ClusterChoices accepted) {
        Map<String, String> values = new TreeMap<>();
        Map<String, String> withoutChoice = new TreeMap<>();
        Map<String, String> problems = new TreeMap<>();
        SortedSet<String> deviating = new TreeSet<>();
        members.forEach((name, status) -> {
            Optional<String> value = value(subject, status);
            // An upgrade of the installation supersedes a patch release, so the chosen release is not the one to expect.
            Optional<String> choice = accepted.find(subject, name).or(() -> accepted.find(subject, ClusterChoices.ALL_MEMBERS))
                    .filter(_ -> subject.kind() != Kind.RELEASE || accepted.find(subject, name).equals(value));
            values.put(name, value.orElse(UNKNOWN_VALUE));
            Optional.ofNullable(status.problems().get(subject)).ifPresent(problem -> problems.put(name, problem));
            if (choice.isEmpty()) {
                value.filter(_ -> !followsException(subject, name, accepted)).ifPresent(known -> withoutChoice.put(name, known));
            } else if (!choice.equals(value)) {
                deviating.add(name);
            }
        });
        deviating.addAll(problems.keySet());
        if (subject.kind() != Kind.SETTING || !INDIVIDUAL_FLAGS.matcher(subject.name()).matches()) {
            deviating.addAll(minority(withoutChoice));
        }
        return deviating.isEmpty() ? Optional.empty()
                : Optional.of(new SubjectDifference(subject, accepted.find(subject, ClusterChoices.ALL_MEMBERS), values, List.copyOf(deviating), problems));
    }

    /** True for the state of a bundle that an exception of the member starts or stops: by a flag, or as the engine. */
    private static boolean followsException(ChoiceSubject subject, String member, ClusterChoices accepted) {
        return subject.kind() == Kind.STATE && accepted.entries().stream().filter(entry -> entry.member().equals(member)).map(ClusterChoices.Entry::subject)
                .anyMatch(exception -> exception.kind() == Kind.ENGINE ? subject.name().startsWith("storage-") : DeclaredFlags.bundles().stream()
                        .anyMatch(bundle -> bundle.bundle().equals(subject.name()) && bundle.startingFlags().contains(exception.name())));
    }

    /** Empty for a flag that the member does not have, which follows from a difference of its jars or its release. */
    static Optional<String> value(ChoiceSubject subject, Status status) {
        return Optional.ofNullable(status.values().get(subject)).or(() -> switch (subject.kind()) {
            case JAR -> Optional.of(INSTALLED_JAR);
            case STATE -> Optional.of(ChoiceSubject.STOPPED);
            case SETTING, ENGINE, RELEASE -> Optional.empty();
        });
    }

    private static List<String> minority(Map<String, String> values) {
        Map<String, Long> counts = values.values().stream().collect(Collectors.groupingBy(value -> value, Collectors.counting()));
        return values.keySet().stream().filter(member -> counts.entrySet().stream()
                .anyMatch(other -> !other.getKey().equals(values.get(member)) && other.getValue() >= counts.get(values.get(member)))).toList();
    }

    /** A value for people: an empty one is visible, and the digest of a jar is short. The installation may lack the bundle of a jar. */
    public static String shown(ChoiceSubject subject, String value) {
        if (subject.kind() == Kind.JAR && value.equals(INSTALLED_JAR)) {
            return "no added jar";
        }
        return value.isEmpty() ? "''" : subject.kind() == Kind.JAR ? value.replaceFirst(" sha256:([0-9a-f]{8})[0-9a-f]*", " ($1)") : value;
    }
}
