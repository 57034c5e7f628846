package io.tenon.offline.choices;

import io.tenon.api.backup.SavedChoices;
import io.tenon.api.backup.SavedChoices.Choice;
import io.tenon.spi.command.CommandCall;
import io.tenon.spi.command.CommandException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import picocli.CommandLine.Option;

/** The options of each command that makes a member, which select the cluster's choices that this member gets (ADR 101). One thread. */
public final class ChoiceOptions {
    /** The name of this mixin in its commands. */
    public static final String MIXIN = "choices";
    private static final String ALL = "all";

    @Option(names = "--without-choice", paramLabel = "NAME", description = "Leave out the cluster's choices for this flag or bundle, or storage, release or "
            + "all; may be repeated.")
    private List<String> leftOut = List.of();

    @Option(names = "--copy", description = "The original cluster lives on, so no restored choice may write to its backup or its snapshots.")
    private boolean isCopy;

    private Optional<CommandCall> bundles = Optional.empty();

    /** Lets the command look at the target of a restored backup, for which it needs a bundle. */
    public void useBundles(CommandCall call) {
        bundles = Optional.of(call);
    }

    /** Differs for options that give members other choices, and is empty without any. */
    public String fingerprint() {
        return (isCopy ? " copy" : "") + (leftOut.isEmpty() ? "" : " " + new TreeSet<>(leftOut));
    }

    /**
     * Selects from the newest choices.
     *
     * @param origins  of one cluster, the source of the data first
     * @param peerUrls of the new members
     */
    public RestoredChoices select(List<SourceChoices> origins, Collection<String> peerUrls) throws CommandException {
        Optional<SourceChoices> newest = origins.stream().filter(origin -> origin.choices().isPresent())
                .max(Comparator.comparingLong(origin -> origin.choices().orElseThrow().number()));
        List<String> lines = new ArrayList<>(origins.stream()
                .flatMap(origin -> origin.failure().map(reason -> "those of " + origin.name() + " " + reason).stream()).toList());
        if (newest.isEmpty() && !lines.isEmpty() && !leftOut.contains(ALL)) {
            throw new CommandException("the cluster's choices are missing, because " + String.join(", and ", lines)
                    + ". Correct that, or add --without-choice " + ALL);
        } else if (newest.isEmpty()) {
            lines.add("none in " + origins.getFirst().name() + "; if the cluster had rollouts, apply the file of \"rollout export\" after the start");
            return RestoredChoices.none(lines);
        }
        SavedChoices saved = newest.get().choices().orElseThrow();
        for (String name : leftOut) {
            if (!name.equals(ALL) && saved.choices().stream().noneMatch(choice -> isNamed(choice, name, saved))) {
                throw CommandException.badArguments("--without-choice: " + newest.get().name() + " has no choice for " + name);
            }
        }
        lines.add(saved.choices().isEmpty() ? "the cluster had none at the time of " + newest.get().name()
                : "as " + newest.get().name() + " has them after rollout " + saved.number());
        List<Choice> named = saved.choices().stream().filter(choice -> leftOut.stream().anyMatch(name -> isNamed(choice, name, saved))).toList();
        var restored = new RestoredChoices(saved, named, origins.stream().flatMap(origin -> origin.member().stream()).toList(), lines);
        if (isCopy) {
            restored.declareCopy("this is a copy");
        } else if (!saved.hasPeerUrls(peerUrls)) {
            restored.suspectCopy("the members have other peer URLs");
        }
        return restored;
    }

    /**
     * As {@link #select}, for members that are about to be written. It may take some seconds to see whether the original cluster still writes its backup.
     *
     * @param revisions the last ones of timelines that the command has listed before, by name
     */
    public RestoredChoices selectForMembers(List<SourceChoices> origins, Collection<String> peerUrls, Map<String, Long> revisions) throws IOException {
        RestoredChoices restored = select(origins, peerUrls);
        for (String url : restored.backupUrls()) {
            restored.note(OriginalTarget.watch(url, bundles, revisions));
        }
        return restored;
    }

    /** The name of a jar also names the choices that need that jar. */
    private static boolean isNamed(Choice choice, String word, SavedChoices all) {
        String name = word.replaceFirst("^--", "").replaceFirst("^storage$", "engine");
        return name.equals(ALL) || List.of(choice.subject(), choice.subject().replaceFirst("^[a-z]+/", ""), choice.group()).contains(name) && !name.isEmpty()
                || all.choices().stream().anyMatch(jar -> jar.subject().equals("jar/" + name) && !jar.group().isEmpty() && jar.group().equals(choice.group()));
    }
}
