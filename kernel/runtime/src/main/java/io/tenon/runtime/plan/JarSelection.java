package io.tenon.runtime.plan;

import io.tenon.api.deploy.ChoiceStatus.Scope;
import io.tenon.api.deploy.ChoiceStatus.Standing;
import io.tenon.api.deploy.PlannedBundle.JarSource;
import io.tenon.runtime.plan.Choices.Choice;
import io.tenon.runtime.plan.Choices.Fact;
import io.tenon.runtime.plan.Choices.Kind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.osgi.framework.Version;

/**
 * The first half of the {@link Plan}: it selects the jar of each bundle. The narrowest choice counts, and a jar in the folder is a choice for this member
 * that yields to a kept one. A bundle that has no jar after that keeps its last one as long as the data or another bundle need it.
 */
final class JarSelection {
    /** The results, by symbolic name. */
    final Map<String, BundleJar> jars = new LinkedHashMap<>();
    final Map<String, String> warnings = new TreeMap<>();
    final Map<String, String> lastingDigests = new TreeMap<>();
    /** The bundles that the folder adds to the profile. */
    final Set<String> deployed = new TreeSet<>();
    /** The bundles that have run as protections, and that the operator has not removed. */
    final Map<String, Choice> protections = new TreeMap<>();
    /** The fixes of shipped bundles that the cluster has chosen, and whose jars cannot run. */
    final Map<String, Choice> lostFixes = new TreeMap<>();
    /** The updates, each with the standing that it would have alone. */
    final List<RankedChoice> judged = new ArrayList<>();
    private final Plan.Inputs in;
    private final Choices choices;

    JarSelection(Plan.Inputs inputs) {
        in = inputs;
        choices = inputs.choices();
        in.installation().jars().forEach(jar -> jars.putIfAbsent(jar.symbolicName(), jar));
        selectFromFolder();
        choices.of(Kind.UPDATE).stream().filter(update -> update.scope() != Scope.UNTIL_RESTART).forEach(update -> judged.add(judge(update)));
        RankedChoice.counting(judged).forEach(this::selectLasting);
        // A temporary update ends when the operator deploys or removes a lasting jar.
        jars.forEach((name, jar) -> lastingDigests.put(name, jar.digest()));
        choices.of(Kind.UPDATE).stream().filter(update -> update.scope() == Scope.UNTIL_RESTART)
                .filter(update -> update.fact(Fact.BASE).equals(lastingDigests.getOrDefault(update.subject(), ""))).forEach(this::selectTemporary);
        jars.values().stream().filter(jar -> jar.source() == JarSource.COPY && in.folder().isPresent()).forEach(jar -> warn(jar.symbolicName(),
                "a copy of " + jar.text() + " stands in for an unusable jar in deploy; replace that jar, because removing it also ends the copy"));
        for (int before = -1; before < jars.size();) {
            before = jars.size();
            in.stored().of(Kind.PROVIDER).stream().filter(provider -> !jars.containsKey(provider.subject())).forEach(this::selectIfNeeded);
        }
        jars.values().stream().filter(jar -> !jar.isShipped()).forEach(jar -> in.installation().find(jar.symbolicName())
                .filter(shipped -> shipped.version().compareTo(jar.version()) > 0).ifPresent(shipped -> warn(jar.symbolicName(),
                        jar.text() + " from " + jar.file() + " is older than the installation's " + shipped.version() + ", and replaces it")));
    }

    private void selectFromFolder() {
        List<BundleJar> usable = new ArrayList<>(in.folderJars().stream().filter(in::isUsable).toList());
        for (Choice last : in.stored().of(Kind.DEPLOYED).stream().filter(this::hasUnusableSuccessor).toList()) {
            copy(last, JarSource.COPY).ifPresent(usable::add);
            noteProtection(last);
        }
        usable.sort(Comparator.comparing((BundleJar jar) -> in.installation().misfit(jar.manifest()).isPresent())
                .thenComparing(BundleJar::version, Comparator.reverseOrder()).thenComparing(jar -> jar.file().getFileName()));
        usable.stream().filter(jar -> deployed.add(jar.symbolicName())).forEach(this::select);
    }

    /** True if the operator has tried to replace a jar, and so has not meant to remove its bundle. */
    private boolean hasUnusableSuccessor(Choice last) {
        List<BundleJar> versions = in.folderJars().stream().filter(jar -> jar.symbolicName().equals(last.subject())).toList();
        return hasUnusableFile(last, in) || !versions.isEmpty() && versions.stream().noneMatch(in::isUsable);
    }

    static boolean hasUnusableFile(Choice last, Plan.Inputs in) {
        String file = Path.of(last.fact(Fact.FILE)).getFileName().toString();
        return in.folder().map(files -> files.containsKey(file) && files.get(file).filter(in::isUsable).isEmpty()).orElse(true);
    }

    /** The updates of one bundle are judged from the widest to the narrowest. */
    private RankedChoice judge(Choice update) {
        String name = update.subject();
        Version version = new Version(update.fact(Fact.VERSION));
        Optional<Version> shipped = in.installation().find(name).map(BundleJar::version);
        Optional<BundleJar> jar = copy(update, JarSource.KEPT);
        if (shipped.isEmpty()) {
            noteProtection(update);
        }
        Optional<String> obsolete = shipped.filter(now -> !now.toString().equals(update.fact(Fact.BASE)) && now.compareTo(version) >= 0)
                .map(now -> "the installation has " + now + " now")
                .or(() -> jar.flatMap(usable -> in.installation().misfit(usable.manifest())).map(misfit -> "it " + misfit));
        if (obsolete.isPresent()) {
            return new RankedChoice(update, Standing.UNUSABLE, obsolete.get() + "; remove the choice with '" + RankedChoice.resetCommand(update) + "'");
        } else if (jar.isEmpty()) {
            shipped.filter(_ -> update.scope().isRolledOut()).ifPresent(_ -> lostFixes.put(name, update));
            return new RankedChoice(update, Standing.UNUSABLE, failure(update));
        }
        Optional<String> fix = judged.reversed().stream().filter(wider -> update.scope() == Scope.KEPT && !wider.isConflict() && wider.choice().hasSubjectOf(update))
                .findFirst().map(wider -> wider.choice().fact(Fact.VERSION)).filter(chosen -> new Version(chosen).compareTo(version) >= 0);
        Optional<BundleJar> newer = Optional.ofNullable(jars.get(name))
                .filter(own -> update.scope() == Scope.CLUSTER && !own.isShipped() && own.version().compareTo(version) > 0);
        return fix.map(chosen -> new RankedChoice(update, Standing.REFUSED, "the cluster has chosen " + chosen + ", and only a newer jar replaces that"))
                .or(() -> newer.map(own -> new RankedChoice(update, Standing.HIDDEN, own.file() + " has the newer " + own.version())))
                .orElse(new RankedChoice(update, Standing.COUNTS, ""));
    }

    private void selectLasting(Choice update) {
        copy(update, JarSource.KEPT).ifPresent(this::select);
        if (in.installation().find(update.subject()).isPresent() && in.stored().find(Kind.DEPLOYED, update.subject()).isEmpty()) {
            // A jar of the folder that is not used, and never was, turns nothing on.
            deployed.remove(update.subject());
        }
    }

    private void selectTemporary(Choice update) {
        copy(update, JarSource.TEMPORARY).ifPresent(jar -> {
            select(jar);
            if (jar.equals(jars.get(update.subject()))) {
                judged.add(new RankedChoice(update, Standing.COUNTS, ""));
            }
        });
    }

    private void noteProtection(Choice choice) {
        if (Boolean.parseBoolean(choice.fact(Fact.PROTECTS))) {
            protections.put(choice.subject(), choice);
        }
    }

    private void selectIfNeeded(Choice provider) {
        copy(provider, JarSource.COPY).ifPresent(jar -> {
            Set<String> unique = new TreeSet<>(jar.manifest().offers());
            jars.values().forEach(other -> unique.removeAll(other.manifest().offers()));
            String trial = in.engines().size() > 1 ? " and any trial has ended" : "";
            Optional<String> reason = hasData(provider) ? Optional.of("a swap has moved the data to another engine" + trial) : jars.values().stream()
                    .filter(user -> user.manifest().needs().stream().anyMatch(unique::contains)).findFirst().map(user -> user.name().text() + " is removed");
            reason.ifPresent(until -> {
                select(jar);
                warn(jar.symbolicName(), jar.text() + " has no lasting jar, and runs from a copy until " + until);
            });
        });
    }

    boolean hasData(Choice provider) {
        return Stream.of(provider.fact(Fact.ENGINES).split(",")).anyMatch(in.engines()::contains);
    }

    String failure(Choice choice) {
        return in.failed().getOrDefault(choice.value(), "its jar is missing");
    }

    private Optional<BundleJar> copy(Choice choice, JarSource source) {
        return Optional.ofNullable(in.copies().get(choice.value())).filter(in::isUsable)
                .map(jar -> jar.from(source, choice.fact(Fact.FILE).isEmpty() ? jar.file() : Path.of(choice.fact(Fact.FILE))));
    }

    /** A jar of another release selects no version, but its bundle stays turned on: it may be a protection. */
    private void select(BundleJar jar) {
        Optional<String> misfit = in.installation().misfit(jar.manifest());
        if (misfit.isPresent()) {
            warn(jar.symbolicName(), jar.text() + " from " + jar.file() + " " + misfit.get());
        } else if (!in.installation().isKernelOrLibrary(jar.symbolicName())) {
            jars.put(jar.symbolicName(), jar);
        }
    }

    void warn(String symbolicName, String text) {
        warnings.merge(symbolicName, text, (first, second) -> first + "; " + second);
    }
}
