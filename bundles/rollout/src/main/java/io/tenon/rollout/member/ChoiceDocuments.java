package io.tenon.rollout.member;

import io.tenon.api.backup.SavedChoices;
import io.tenon.api.backup.SavedChoices.Choice;
import io.tenon.api.backup.SavedChoices.Rule;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.deploy.ManifestClause;
import io.tenon.api.deploy.PlannedBundle;
import io.tenon.api.deploy.PlannedBundle.Importance;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ChoiceSubject.Kind;
import io.tenon.rollout.record.ClusterChoices;
import io.tenon.rollout.record.ClusterChoices.Entry;
import io.tenon.rollout.record.RecordCodec;
import io.tenon.rollout.record.SetAside;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Gives each choice the rule for its recovery (ADR 101). That needs the jars, which a recovery lacks. No I/O.
 *
 * @param bundles      of this member
 * @param isShipped    true for the name of a bundle of the installation
 * @param isOverridden true for a choice that a changed flag overrides
 */
public record ChoiceDocuments(ClusterChoices accepted, List<PlannedBundle> bundles, Predicate<String> isShipped, Predicate<Entry> isOverridden) {
    private static final String BACKUP = "backup";
    private static final Set<String> BACKUP_SWITCHES = Set.of("tenon-backup-url", "tenon-snapshot-every");

    public List<Choice> choices() {
        return accepted.entries().stream().map(this::choice).toList();
    }

    private Choice choice(Entry entry) {
        Optional<SetAside> aside = SetAside.of(entry);
        String group = aside.map(SetAside::group).orElseGet(() -> group(entry));
        return new Choice(entry.subject().key(), aside.map(SetAside::member).orElse(entry.member()), entry.value(),
                aside.isPresent() ? Rule.SET_ASIDE : rule(entry, group), group, RecordCodec.encode(entry));
    }

    private String group(Entry entry) {
        ChoiceSubject subject = entry.subject();
        Optional<String> bundle = switch (subject.kind()) {
            case JAR, STATE -> Optional.of(subject.name());
            case SETTING -> DeclaredFlags.owner(subject.name());
            case ENGINE -> addedEngine(entry.value());
            case RELEASE -> Optional.empty();
        };
        boolean isOfRelease = subject.kind() == Kind.RELEASE || subject.kind() == Kind.JAR && isShipped.test(subject.name())
                && accepted.find(ChoiceSubject.RELEASE, entry.member()).filter(release -> entry.value().startsWith(release + " ")).isPresent();
        return isOfRelease ? ChoiceSubject.RELEASE.key() : isTarget(entry) ? BACKUP : bundle.filter(this::isAdded).orElse("");
    }

    /** An added engine may have another name than its id. The member cannot serve without the one that has its data. */
    private Optional<String> addedEngine(String id) {
        return Stream.concat(Stream.of("storage-" + id), bundles.stream().filter(bundle -> bundle.importance() == Importance.ESSENTIAL)
                .map(bundle -> bundle.name().text()).filter(_ -> !isShipped.test("storage-" + id))).filter(this::isAdded).findFirst();
    }

    private boolean isAdded(String bundle) {
        return !isShipped.test(bundle) && accepted.entries().stream().anyMatch(entry -> entry.subject().equals(ChoiceSubject.jar(bundle)));
    }

    /** A copy needs the choice that turns the backup off, and the retentions: its flags may turn the backup on, and must remove no more than before. */
    private static boolean isTarget(Entry entry) {
        return entry.subject().kind() == Kind.SETTING && BACKUP_SWITCHES.contains(entry.subject().name()) && !entry.value().matches("|0s?");
    }

    private Rule rule(Entry entry, String group) {
        // The new members' flags decide again, as they would on the original. Only a target may have been replaced for a leak.
        if (isTarget(entry) && isOverridden.test(entry)) {
            return Rule.OVERRIDDEN;
        }
        return isTarget(entry) ? Rule.TARGET : !group.isEmpty() && isAdded(group) && !isAwaited(group) ? Rule.WITH_JAR : Rule.ALWAYS;
    }

    /** A bundle that this member does not have may be a protection. A protection cannot start without the packages that it imports. */
    private boolean isAwaited(String name) {
        return bundles.stream().filter(bundle -> bundle.name().text().equals(name)).findFirst().map(bundle -> protects(bundle)
                || bundles.stream().filter(this::protects).flatMap(protection -> packages(protection, "Import-Package"))
                .anyMatch(packages(bundle, "Export-Package").toList()::contains)).orElse(true);
    }

    private boolean protects(PlannedBundle bundle) {
        List<String> states = accepted.entries().stream().filter(entry -> entry.subject().equals(ChoiceSubject.state(bundle.name().text())))
                .map(Entry::value).distinct().toList();
        return bundle.importance() == Importance.PROTECTION && !states.equals(List.of(ChoiceSubject.STOPPED));
    }

    private static Stream<String> packages(PlannedBundle bundle, String header) {
        return ManifestClause.parse(bundle.headers().getOrDefault(header, "")).stream().flatMap(clause -> clause.paths().stream());
    }

    /**
     * The choices of a recovered member.
     *
     * @param peerUrls of its flags. A copy often runs with other ones than the recovery has recorded
     */
    public static ClusterChoices restore(SavedChoices saved, Collection<String> peerUrls) throws IOException {
        List<Entry> entries = new ArrayList<>();
        for (Choice choice : (saved.hasPeerUrls(peerUrls) ? saved : saved.forCopy()).choices()) {
            Entry entry = RecordCodec.decode(choice.entry(), Entry.class);
            entries.add(choice.rule() == Rule.SET_ASIDE ? new Entry(entry.subject(), SetAside.holder(choice.member(), choice.group()), entry.value()) : entry);
        }
        try {
            return new ClusterChoices(entries);
        } catch (IllegalArgumentException tooMany) {
            throw new IOException(tooMany.getMessage(), tooMany);
        }
    }
}
