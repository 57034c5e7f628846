package io.tenon.rollout.command;

import io.tenon.api.text.Durations;
import io.tenon.rollout.record.ClusterChoices;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * The words after {@code rollout}.
 *
 * @param options the values of each given option; none for a switch
 */
record RolloutArguments(Form form, List<String> operands, Map<String, List<String>> options) {
    static final String JSON = "--json";
    static final String YES = "--yes";
    static final String ALL = "--all";
    static final String MEMBER = "--member";
    static final String WITHOUT = "--without";
    static final String OBSERVE = "--observe";
    static final String PAUSE = "--pause";
    static final Set<String> WITH_VALUE = Set.of(MEMBER, WITHOUT, OBSERVE);
    private static final Duration MIN_OBSERVATION = Duration.ofSeconds(1);
    private static final Duration MAX_OBSERVATION = Duration.ofHours(1);

    /** The first word that is not an option. */
    enum Form {
        STATUS, HISTORY, EXPORT, WAIT, CONTINUE, CANCEL, SERVE, SET, START, STOP, STORAGE, DEPLOY, RESET, APPLY, UNDO;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        static Optional<Form> of(String word) {
            return Stream.of(values()).filter(form -> form.word().equals(word)).findFirst();
        }

        List<String> options() {
            return switch (this) {
                case STATUS -> List.of(JSON, ALL);
                case HISTORY, EXPORT, WAIT -> List.of(JSON);
                case CONTINUE, CANCEL, SERVE -> List.of(JSON, YES);
                case APPLY, UNDO -> List.of(JSON, YES, OBSERVE, PAUSE, WITHOUT);
                case SET, START, STOP, STORAGE, DEPLOY, RESET -> List.of(JSON, YES, OBSERVE, PAUSE, WITHOUT, MEMBER);
            };
        }
    }

    /** @throws IllegalArgumentException the words fit no form */
    static RolloutArguments parse(List<String> words) {
        List<String> rest = new ArrayList<>(words);
        OptionalInt place = IntStream.range(0, words.size())
                .filter(at -> !isOption(words.get(at).split("=", 2)[0]) && (at == 0 || !WITH_VALUE.contains(words.get(at - 1)))).findFirst();
        String first = place.isPresent() ? rest.remove(place.getAsInt()) : Form.STATUS.word();
        Form form = Form.of(first).orElseThrow(() -> unknown(first));
        CommandSpec spec = CommandSpec.create();
        form.options().forEach(name -> spec.addOption(OptionSpec.builder(name).arity(WITH_VALUE.contains(name) ? "1" : "0")
                .type(name.equals(WITHOUT) ? String[].class : WITH_VALUE.contains(name) ? String.class : boolean.class).build()));
        switch (form) {
            case STATUS, HISTORY, WAIT, CONTINUE, CANCEL, SERVE -> { }
            case STORAGE, APPLY, UNDO, EXPORT -> spec.addPositional(PositionalParamSpec.builder().index("0").type(String.class).build());
            case SET, START, STOP, DEPLOY, RESET -> spec.addPositional(PositionalParamSpec.builder().index("0..*").type(String[].class).build());
        }
        // A flag may be named with its hyphens, and its value may begin with "@". No word ends the options, so "--yes" and "--member" are never operands.
        spec.parser().unmatchedOptionsArePositionalParams(form == Form.SET || form == Form.RESET).expandAtFiles(false).endOfOptionsDelimiter("\0")
                .unmatchedArgumentsAllowed(true).overwrittenOptionsAllowed(true);
        try {
            ParseResult parsed = new CommandLine(spec).parseArgs(rest.toArray(String[]::new));
            if (!parsed.unmatched().isEmpty()) {
                throw unknown(parsed.unmatched().getFirst());
            } else if (parsed.matchedPositionals().isEmpty() && !spec.positionalParameters().isEmpty() && form != Form.UNDO && form != Form.EXPORT) {
                throw new IllegalArgumentException(form.word() + " what?");
            }
            Map<String, List<String>> options = new TreeMap<>();
            for (OptionSpec option : parsed.matchedOptions()) {
                List<String> values = option.arity().max() == 0 ? List.of() : option.originalStringValues();
                // An empty member would mean all members, and a flag in the place of a value may have a secret.
                if (values.stream().anyMatch(value -> value.isEmpty() || value.startsWith("--"))) {
                    throw new IllegalArgumentException(option.longestName() + " needs a value");
                } else if (values.size() > 1 && !option.longestName().equals(WITHOUT)) {
                    throw new IllegalArgumentException(option.longestName() + " is given twice");
                }
                options.put(option.longestName(), values);
            }
            List<String> operands = spec.positionalParameters().stream().flatMap(all -> all.originalStringValues().stream()).toList();
            if (operands.contains(ALL)) {
                throw unknown(ALL);
            }
            return new RolloutArguments(form, operands, options);
        } catch (MissingParameterException missing) {
            throw new IllegalArgumentException(((OptionSpec) missing.getMissing().getFirst()).longestName() + " needs a value", missing);
        } catch (ParameterException wrong) {
            throw new IllegalArgumentException(wrong.getMessage().replace(" (PARAM)", ""), wrong);
        }
    }

    /** The word after any other option may be a secret, and is never taken for the form. */
    private static boolean isOption(String word) {
        return Stream.of(Form.values()).anyMatch(form -> form.options().contains(word));
    }

    /** The part after an equals sign may be a secret. */
    private static IllegalArgumentException unknown(String word) {
        return new IllegalArgumentException("does not know " + word.split("=", 2)[0]);
    }

    boolean has(String option) {
        return options.containsKey(option);
    }

    /** The member that gets an exception, or {@link ClusterChoices#ALL_MEMBERS}. */
    String member() {
        return options.getOrDefault(MEMBER, List.of(ClusterChoices.ALL_MEMBERS)).getFirst();
    }

    /** The rollout that {@code undo} names. */
    Optional<Long> number() {
        if (!operands.stream().allMatch(word -> word.matches("\\d{1,18}"))) {
            throw new IllegalArgumentException("undo takes the number of a rollout, as 'rollout history' lists it");
        }
        return operands.stream().findFirst().map(Long::valueOf);
    }

    List<String> without() {
        return options.getOrDefault(WITHOUT, List.of()).stream().flatMap(names -> Stream.of(names.split(",", -1))).distinct().toList();
    }

    /** A number without a unit counts seconds, as in the shell's other commands. */
    Optional<Long> observeMillis() {
        return options.getOrDefault(OBSERVE, List.of()).stream().findFirst().map(word -> Durations.parse(word.matches("[0-9.]+") ? word + "s" : word)
                .filter(time -> time.compareTo(MIN_OBSERVATION) >= 0 && time.compareTo(MAX_OBSERVATION) <= 0)
                .orElseThrow(() -> new IllegalArgumentException(OBSERVE + " takes a duration from 1s to 1h, not " + word + Durations.advice(word))).toMillis());
    }

    /** The operands of {@code set} by flag: each is FLAG=VALUE, or the only two are FLAG and VALUE, as for {@code config set}. */
    Map<String, String> settings() {
        boolean isPair = operands.size() == 2 && !operands.getFirst().contains("=") && !operands.getLast().startsWith("--");
        Map<String, String> values = new LinkedHashMap<>();
        for (String operand : isPair ? List.of(String.join("=", operands)) : operands) {
            String[] parts = operand.split("=", 2);
            if (parts.length < 2) {
                throw new IllegalArgumentException("set takes words of the form FLAG=VALUE; put a value with spaces in quotes");
            }
            String flag = parts[0].replaceFirst("^--?", "");
            if (values.put(flag, parts[1]) != null) {
                throw new IllegalArgumentException(flag + " is given twice");
            }
        }
        return values;
    }
}
