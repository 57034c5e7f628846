package io.tenon.blackbox.rollout;

import java.util.Map;

/** One action of an operator of a cluster. A map of flags lacks those that are not set. */
sealed interface ChoiceStep {
    /** From the narrowest to the widest. */
    enum Reach {
        TEMPORARY("until the next start"), KEPT("member"), EXCEPTION("member (rollout)"), CLUSTER("cluster");

        /** As the shell shows the scope. */
        final String text;

        Reach(String text) {
            this.text = text;
        }

        boolean isRolledOut() {
            return this == EXCEPTION || this == CLUSTER;
        }

        private String options(String member) {
            return (this == EXCEPTION ? " --member " + member : "") + (isRolledOut() ? RolloutCluster.NOW : "");
        }
    }

    /** A command in the shell of a member. An exception is for that member. */
    sealed interface ChoiceCommand extends ChoiceStep {
        String member();

        Reach reach();

        ChosenSubject subject();

        String line();
    }

    /** @param name that of the subject's flag or of its bundle */
    record Choose(String member, Reach reach, ChosenSubject subject, String name, String value) implements ChoiceCommand {
        @Override
        public String line() {
            String words = name.equals(subject.flag) ? "set " + name + "=" + value : (Boolean.parseBoolean(value) ? "start " : "stop ") + name;
            String command = reach.isRolledOut() ? "rollout " : name.equals(subject.flag) ? "config " : "";
            return command + words + (reach == Reach.KEPT ? " --keep" : reach.options(member));
        }
    }

    /** A local reset has the same effect with both local scopes. */
    record ResetChoice(String member, Reach reach, ChosenSubject subject, String name) implements ChoiceCommand {
        @Override
        public String line() {
            return (reach.isRolledOut() ? "rollout" : "choices") + " reset " + name + reach.options(member);
        }
    }

    /** The first start of all members. */
    record FoundCluster(Map<String, Map<ChosenSubject, String>> flags) implements ChoiceStep {
    }

    record RestartMember(String member, Map<ChosenSubject, String> flags) implements ChoiceStep {
    }

    /** @param successor the name of the member with the new data directory, which may be the old name */
    record ReplaceMember(String member, String successor, Map<ChosenSubject, String> flags) implements ChoiceStep {
    }

    /** All data directories are lost, and the members start again from the continuous backup. */
    record RecoverCluster(Map<String, Map<ChosenSubject, String>> flags) implements ChoiceStep {
    }
}
