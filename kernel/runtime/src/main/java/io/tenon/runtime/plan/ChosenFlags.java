package io.tenon.runtime.plan;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.BundleFlags.Trait;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.Flag;
import io.tenon.api.config.FlagTable;
import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.Secrets;
import io.tenon.api.deploy.ChoiceStatus.Scope;
import io.tenon.api.deploy.ChoiceStatus.Standing;
import io.tenon.runtime.plan.Choices.Choice;
import io.tenon.runtime.plan.Choices.Fact;
import io.tenon.runtime.plan.Choices.Kind;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Applies the operator's choices to the configured flags. The launcher and the runtime both use it, so a kept value counts from the beginning of a start.
 *
 * @param configured the values of the command line, the variables or the file
 * @param given      the names of the flags that the operator has set there, also to their defaults
 */
public record ChosenFlags(Map<String, String> configured, Collection<String> given) {
    /** A retention of one hour must not become one revision, so the choices of these two flags begin and end together. */
    public static final String MODE = "auto-compaction-mode";
    public static final String RETENTION = "auto-compaction-retention";
    static final List<String> COMPACTION = List.of(MODE, RETENTION);

    /** The flags with the choices, and the standing of each choice. */
    public record Result(NodeConfig config, List<RankedChoice> choices) {
        /** The chosen values that have an effect. */
        public Map<String, String> used() {
            return valuesOf(RankedChoice.counting(choices));
        }
    }

    /** Replaces the configured values with the choices that count. An invalid value gives way to the next choice. */
    public Result with(Choices choices) {
        Map<Choice, RankedChoice> judged = new LinkedHashMap<>();
        choices.of(Kind.SETTING).forEach(choice -> judged.put(choice, judge(choice, choices)));
        while (true) {
            List<RankedChoice> ranked = rank(judged.values());
            try {
                // Some values are valid only together, so all are tried at once first.
                return new Result(parse(configured, valuesOf(RankedChoice.counting(ranked))), ranked);
            } catch (BadFlagException someInvalid) {
                RankedChoice invalid = firstInvalid(RankedChoice.counting(ranked)).orElseThrow(() -> someInvalid);
                judged.put(invalid.choice(), invalid);
            }
        }
    }

    private RankedChoice judge(Choice choice, Choices all) {
        String flag = choice.subject();
        if (!configured.containsKey(flag)) {
            return new RankedChoice(choice, Standing.UNUSABLE, "no bundle declares this flag");
        } else if (wasChangedAfter(choice)) {
            return new RankedChoice(choice, Standing.FLAG_CHANGED, "the flags were changed later, to '" + Secrets.shown(flag, base(flag)) + "'");
        }
        Optional<Choice> narrowed = all.without(other -> other.hasSubjectOf(choice) && wasChangedAfter(other)).rolledOut(choice)
                .filter(chosen -> choice.scope() == Scope.KEPT && narrowsProtection(flag, chosen.value(), choice.value()));
        return narrowed.map(chosen -> new RankedChoice(choice, Standing.REFUSED, "the cluster has chosen the protection '" + chosen.value()
                + "', and only a rollout changes that")).orElseGet(() -> new RankedChoice(choice, Standing.COUNTS,
                        isSet(flag) && !configured.get(flag).equals(choice.value()) ? "--" + flag + "=" + Secrets.shown(flag, configured.get(flag)) : ""));
    }

    /**
     * A flag that agrees with a choice must not uncover a wider one. In the release 0.4.0, the removal of a flag has ended a kept choice too. An upgrade must
     * not bring such a choice back.
     */
    private boolean wasChangedAfter(Choice choice) {
        String flag = choice.subject();
        boolean isGiven = COMPACTION.contains(flag) ? COMPACTION.stream().anyMatch(this::isSet) : isSet(flag);
        return choice.scope() != Scope.UNTIL_RESTART && !List.of(choice.fact(Fact.BASE), choice.value()).contains(base(flag))
                && (isGiven || choice.scope() == Scope.KEPT && choice.author().isEmpty());
    }

    /** True if a flag protects the data, and its later value lacks a part of the earlier one. */
    public static boolean narrowsProtection(String flag, String earlier, String later) {
        return DeclaredFlags.has(flag, Trait.PROTECTS) && !earlier.equals(FlagTable.find(flag).map(Flag::defaultValue).orElse(""))
                && !List.of(later.split("\\s*,\\s*", -1)).containsAll(List.of(earlier.split("\\s*,\\s*")));
    }

    /** A chosen retention has the mode of its own scope, or else the configured one. */
    private static List<RankedChoice> rank(Collection<RankedChoice> judged) {
        Optional<Scope> ofRetention = RankedChoice.counting(judged).stream().filter(choice -> choice.subject().equals(RETENTION)).map(Choice::scope).findFirst();
        return RankedChoice.rank(judged.stream().map(one -> one.counts() && one.choice().subject().equals(MODE)
                && ofRetention.filter(scope -> scope != one.choice().scope()).isPresent()
                ? new RankedChoice(one.choice(), Standing.HIDDEN, "it belongs to another retention than the one that counts") : one).toList());
    }

    /** The widest choices are added first, so that a new command does not displace them. */
    private Optional<RankedChoice> firstInvalid(List<Choice> counting) {
        List<Choice> ordered = counting.stream().sorted(Comparator.comparing(Choice::scope)).toList();
        for (int count = 1; count <= ordered.size(); count++) {
            try {
                parse(configured, valuesOf(ordered.subList(0, count)));
            } catch (BadFlagException invalid) {
                return Optional.of(new RankedChoice(ordered.get(count - 1), Standing.UNUSABLE, invalid.getMessage()));
            }
        }
        return Optional.empty();
    }

    private static Map<String, String> valuesOf(List<Choice> choices) {
        return choices.stream().collect(Collectors.toMap(Choice::subject, Choice::value));
    }

    /** The choice of a value, in the knowledge of the present flags. */
    public Choice choice(String flag, String value) {
        return new Choice(Kind.SETTING, flag, value, Map.of(Fact.NAME, flag, Fact.BASE, base(flag)));
    }

    /** @throws BadFlagException the flags are invalid with these values */
    public static NodeConfig parse(Map<String, String> flags, Map<String, String> values) {
        Map<String, String> all = new LinkedHashMap<>(flags);
        all.putAll(values);
        return Flags.parse(all);
    }

    private boolean isSet(String flag) {
        return given.contains(flag) || !configured.getOrDefault(flag, "").equals(FlagTable.find(flag).map(Flag::defaultValue).orElse(""));
    }

    /** The configured value, as a choice records it. A flag that is set to its default differs from an absent one. */
    public String base(String flag) {
        String partner = flag.equals(RETENTION) ? MODE : flag.equals(MODE) ? RETENTION : "";
        return (isSet(flag) ? configured.get(flag) : "(not set)") + (partner.isEmpty() ? "" : " with --" + partner + "=" + configured.get(partner));
    }
}
