package io.tenon.rollout.report;

import io.tenon.api.status.Problem;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ChoiceSubject.Kind;
import io.tenon.rollout.record.ClusterChoices;
import io.tenon.rollout.record.SetAside;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The choices that a recovery has set aside, as one problem for each group, with the commands that end it. */
public final class SetAsideProblems {
    private SetAsideProblems() {
    }

    public static List<Problem> of(ClusterChoices accepted) {
        return SetAside.in(accepted).stream().collect(Collectors.groupingBy(SetAside::group, TreeMap::new, Collectors.toList())).entrySet().stream()
                .map(group -> problem(group.getKey(), group.getValue())).toList();
    }

    private static Problem problem(String group, List<SetAside> choices) {
        List<SetAside> jars = choices.stream().filter(choice -> choice.subject().kind() == Kind.JAR).toList();
        boolean isBackup = jars.isEmpty() && group.equals("backup");
        String text;
        if (!jars.isEmpty()) {
            text = "the recovery had no jar of " + group + " " + jars.getFirst().entry().value() + ". To run it again with its state and its flags: "
                    + "rollout deploy FILE" + option(jars.getFirst().member());
        } else if (isBackup) {
            text = "the recovery has not continued the backup of the original cluster, because this one may be a copy. If it replaces the original, run: "
                    + commands(choices);
        } else {
            text = "the recovery has set aside choices of " + group + ". To make them again: " + commands(choices);
        }
        return new Problem(isBackup ? Problem.Kind.BACKUP : Problem.Kind.CONFIGURATION, "set-aside choices of " + group,
                text + " . To dismiss this problem: rollout reset " + group + " --yes");
    }

    /** Flags are set together, because one may need another. */
    private static String commands(List<SetAside> choices) {
        return choices.stream().collect(Collectors.groupingBy(SetAside::member, TreeMap::new,
                        Collectors.groupingBy(SetAsideProblems::form, TreeMap::new, Collectors.mapping(SetAsideProblems::operand, Collectors.joining(" ")))))
                .entrySet().stream().flatMap(member -> member.getValue().entrySet().stream()
                        .map(form -> "rollout " + form.getKey() + " " + form.getValue() + option(member.getKey()))).collect(Collectors.joining(" ; "));
    }

    private static String form(SetAside choice) {
        return switch (choice.subject().kind()) {
            case SETTING -> "set";
            case STATE -> choice.entry().value().equals(ChoiceSubject.RUNNING) ? "start" : "stop";
            case ENGINE -> "storage";
            case JAR, RELEASE -> "deploy";
        };
    }

    private static String operand(SetAside choice) {
        String word = switch (choice.subject().kind()) {
            case SETTING -> choice.subject().name() + "=" + choice.entry().value();
            case STATE -> choice.subject().name();
            case ENGINE, JAR, RELEASE -> choice.entry().value();
        };
        return word.matches("[\\w=:,./-]+") ? word : "'" + word + "'";
    }

    private static String option(String member) {
        return (member.isEmpty() ? "" : " --member " + member) + " --yes";
    }
}
