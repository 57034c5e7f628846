package io.tenon.runtime.plan;

import static io.tenon.api.deploy.PlannedBundle.RunState.ABSENT;
import static io.tenon.api.deploy.PlannedBundle.RunState.RUNNING;
import static io.tenon.api.deploy.PlannedBundle.RunState.STOPPED;

import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.CorruptionChecks;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.FlagTable;
import io.tenon.api.deploy.BundleName;
import io.tenon.api.deploy.ChoiceStatus.Scope;
import io.tenon.api.deploy.ChoiceStatus.Standing;
import io.tenon.api.deploy.PlannedBundle.Importance;
import io.tenon.api.deploy.PlannedBundle.RunState;
import io.tenon.api.status.Lack;
import io.tenon.runtime.plan.Choices.Choice;
import io.tenon.runtime.plan.Choices.Fact;
import io.tenon.runtime.plan.Choices.Kind;
import io.tenon.runtime.plan.Plan.Ground;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The second half of the {@link Plan}: it decides which bundles run. Each step of {@link #plan} overrides those before it. Names are symbolic. Used once. */
final class StateSelection {
    /** Every member applies every entry, so every node needs all of these. */
    private static final List<String> OF_EVERY_NODE = List.of("runtime", "raft", "wal", "cluster", "v2store", "lease", "auth", "mvcc");
    private static final String FLAG = "--tenon-bundles";

    private final Plan.Inputs in;
    private final Plan.Request request;
    private final JarSelection selection;
    private final Map<String, BundleJar> jars;
    private final Profiles.Lookup lookup;
    private final Verdict byProfile;
    private final Map<String, Verdict> verdicts = new HashMap<>();
    /** The verdicts of the flags alone. */
    private final Map<String, Verdict> byFlags = new HashMap<>();
    private final Map<String, List<String>> providers = new HashMap<>();
    private final Set<String> essential = new HashSet<>();
    private final List<String> errors = new ArrayList<>();
    /** The reason for each bundle that the profile should have named. */
    private final Map<String, String> unnamed = new LinkedHashMap<>();

    /** The choices of states, each with the standing that it would have alone. */
    private final Map<Choice, RankedChoice> judged = new LinkedHashMap<>();

    private record Verdict(RunState state, Ground ground, String reason) {
    }

    StateSelection(Plan.Inputs inputs, Plan.Request request, JarSelection selection) {
        this.request = request;
        this.selection = selection;
        in = inputs;
        jars = selection.jars;
        byProfile = new Verdict(RUNNING, Ground.PROFILE, "profile " + request.profile());
        // A flag may name a bundle whose jar has failed.
        List<BundleName> names = Stream.of(in.installation().jars(), in.folderJars(), in.copies().values()).flatMap(Collection::stream).map(BundleJar::name)
                .toList();
        lookup = new Profiles.Lookup(in.installation().profiles(), names,
                Set.copyOf(request.declared().values().stream().filter(BundleFlags::isOnDemand).map(BundleFlags::bundle).toList()), errors);
        jars.forEach((name, jar) -> jar.manifest().offers().forEach(offer -> providers.computeIfAbsent(offer, _ -> new ArrayList<>()).add(name)));
    }

    Plan plan() {
        jars.values().forEach(this::applyJar);
        if (in.installation().profiles().equals(Profiles.OF_HOST)) {
            in.installation().jars().forEach(jar -> verdicts.put(jar.symbolicName(), byProfile));
        } else {
            lookup.resolve(new Profiles.Word("@" + request.profile(), "--profile")).forEach(name -> verdicts.put(name, unlessWaiting(name, byProfile)));
        }
        applyFlags();
        Choices choices = in.choices();
        choices.of(Kind.STATE).stream().filter(choice -> choice.scope() != Scope.UNTIL_RESTART).forEach(choice -> judged.put(choice, judge(choice, choices)));
        RankedChoice.counting(judged.values()).forEach(choice -> verdicts.put(choice.subject(),
                new Verdict(RunState.valueOf(choice.value()), Ground.LASTING_CHOICE, choice.scope().isRolledOut() ? "rolled-out choice" : "kept choice")));
        applyEssential();
        applyTemporary(choices, Set.of(RUNNING));
        // A profile lists its bundles, except for libraries: an import brings its exporter. Every other reason to run a bundle brings all that it needs.
        jars.keySet().stream().filter(name -> !verdicts.get(name).equals(byProfile) || !jars.get(name).isShipped()).toList()
                .forEach(name -> bringNeeds(name, _ -> true));
        jars.keySet().forEach(name -> bringNeeds(name, need -> need.startsWith(BundleManifest.PACKAGE)));
        applyTemporary(choices, Set.of(STOPPED, ABSENT));

        if (errors.isEmpty() && !unnamed.isEmpty()) {
            errors.add("profile " + request.profile() + " is incomplete (" + in.installation().profiles().file() + "): " + String.join("; ", unnamed.values()));
        }
        Map<String, Plan.Entry> entries = new LinkedHashMap<>();
        jars.forEach((name, jar) -> entries.put(name, new Plan.Entry(jar, state(name), new Plan.Reason(verdicts.get(name).ground, verdicts.get(name).reason),
                byFlags.containsKey(name) ? byFlags.get(name).reason : "", importance(jar), level(name, new HashSet<>()))));
        List<RankedChoice> ranked = RankedChoice.rank(Stream.concat(selection.judged.stream(), judged.values().stream()).toList());
        ranked.stream().filter(RankedChoice::isConflict).forEach(conflict -> selection.warn(conflict.choice().subject(), conflict.note()));
        return new Plan(entries, ranked, selection.warnings, errors, lostProtections());
    }

    /** The protections whose jars are all unusable. A jar that a serving member has rejected has never protected, and counts only if a flag asks for it. */
    private List<Lack> lostProtections() {
        Map<String, Lack> lost = new TreeMap<>();
        selection.protections.forEach((name, last) -> lost.put(name, new Lack("the protection " + last.fact(Fact.NAME), "clients", selection.failure(last)
                + (last.kind() == Kind.UPDATE ? "; update it, or run: " + RankedChoice.resetCommand(last)
                        : in.folder().isEmpty() ? "; correct that and restart" : "; replace or remove " + last.fact(Fact.FILE)))));
        in.folderJars().stream().filter(jar -> !in.isUsable(jar))
                .filter(jar -> byFlags.containsKey(jar.symbolicName()) || in.stored().find(Kind.REJECTED, jar.digest()).isEmpty())
                .filter(jar -> importance(jar) == Importance.PROTECTION).forEach(jar -> lost.put(jar.symbolicName(),
                        new Lack("the protection " + jar.name().text(), "clients", in.failed().get(jar.digest()) + "; replace or remove " + jar.file())));
        lost.keySet().removeIf(name -> state(name) == STOPPED || state(name) == RUNNING && jars.containsKey(name));
        selection.lostFixes.values().stream().filter(fix -> state(fix.subject()) == RUNNING && jars.get(fix.subject()).isShipped())
                .forEach(fix -> lost.put(fix.subject(), new Lack("the cluster's fix of " + fix.fact(Fact.NAME), "clients",
                        selection.failure(fix) + "; update it, or run on another member: " + RankedChoice.resetCommand(fix))));
        return List.copyOf(lost.values());
    }

    /** A jar in the folder adds its bundle as a profile does. An update of a bundle of the installation only selects the version. */
    private void applyJar(BundleJar jar) {
        String name = jar.symbolicName();
        boolean isAdditional = !in.installation().levels().containsKey(name);
        boolean isDeployed = selection.deployed.contains(name) || selection.protections.containsKey(name) && !isAdditional;
        Optional<String> awaited = declared(jar).filter(BundleFlags::isOnDemand).map(flags -> runsIf(flags.startingFlags()));
        if (isAdditional && isDeployed && awaited.isPresent()) {
            verdicts.put(name, new Verdict(STOPPED, Ground.AWAITS_FLAG, awaited.get()));
        } else if (isAdditional || isDeployed) {
            verdicts.put(name, unlessWaiting(name, new Verdict(RUNNING, Ground.JAR, isDeployed ? "its jar is in deploy" : "added by the operator")));
        } else {
            verdicts.put(name, new Verdict(jar.isShipped() ? ABSENT : STOPPED, awaited.isPresent() ? Ground.AWAITS_FLAG : Ground.PROFILE,
                    awaited.orElse("not in profile " + request.profile())));
        }
    }

    private static String runsIf(List<String> flags) {
        return "runs if --" + String.join(" or --", flags) + " is set";
    }

    /** The installation's header counts too, so that no fix of a stopped API can open it. */
    private Verdict unlessWaiting(String name, Verdict verdict) {
        return manifests(name).map(manifest -> manifest.header(BundleManifest.STARTS_WITH))
                .filter(flag -> !flag.isEmpty() && !isOn(flag)).findFirst()
                .map(flag -> new Verdict(STOPPED, Ground.AWAITS_FLAG, runsIf(List.of(flag)))).orElse(verdict);
    }

    private void applyFlags() {
        for (String word : request.words()) {
            Verdict verdict = new Verdict(word.startsWith("-") ? STOPPED : RUNNING, Ground.BUNDLES_FLAG, FLAG + "=" + word);
            boolean isGroup = word.contains("@") || word.contains("*");
            for (String name : lookup.resolve(new Profiles.Word(word.replaceFirst("^[-+]", ""), FLAG))) {
                if (!isGroup || (verdict.state == RUNNING ? unlessWaiting(name, verdict).equals(verdict) : !in.installation().isKernelOrLibrary(name))) {
                    byFlags.put(name, verdict);
                }
            }
        }
        request.started().forEach((bundle, flag) -> lookup.resolve(new Profiles.Word(bundle, "--" + flag)).forEach(name -> askFor(name, flag)));
        providers.getOrDefault(BundleManifest.SERVICE + "io.tenon.spi.node.StartCheck", List.of()).stream()
                .filter(name -> state(name) == RUNNING && comparesFirst(jars.get(name))).forEach(name -> askFor(name, "experimental-initial-corrupt-check"));
        verdicts.putAll(byFlags);
        jars.forEach((name, jar) -> switchOf(jar).ifPresent(flag -> applySwitch(name, flag)));
    }

    private boolean isOn(String flag) {
        return request.flags().getOrDefault(flag, "").matches("(?i)1|t|true");
    }

    private Optional<String> switchOf(BundleJar jar) {
        return declared(jar).flatMap(flags -> flags.setting(BundleFlags.Setting.SWITCH))
                .or(() -> manifests(jar.symbolicName()).map(one -> one.header(BundleManifest.STARTS_WITH)).filter(flag -> !flag.isEmpty()).findFirst());
    }

    /** A switch that is turned off stops its bundle. One that is set to its default changes no state, but can override an earlier choice. */
    private void applySwitch(String name, String flag) {
        Verdict verdict = new Verdict(isOn(flag) ? RUNNING : STOPPED, Ground.SWITCH, "--" + flag + (isOn(flag) ? "" : "=false"));
        if (!isOn(flag) && FlagTable.find(flag).filter(known -> known.defaultValue().equals("true")).isPresent()) {
            byFlags.put(name, verdict);
            verdicts.computeIfPresent(name, (_, before) -> before.state == ABSENT ? before : verdict);
        } else if (request.given().contains(flag) && isOn(flag) == (state(name) == RUNNING)) {
            byFlags.putIfAbsent(name, verdict);
        }
    }

    private void askFor(String name, String flag) {
        Ground ground = isProtection(name) || DeclaredFlags.has(flag, BundleFlags.Trait.PROTECTS) ? Ground.PROTECTING_FLAG : Ground.STARTING_FLAG;
        Optional.ofNullable(byFlags.put(name, new Verdict(RUNNING, ground, "--" + flag))).filter(earlier -> earlier.state == STOPPED)
                .ifPresent(earlier -> errors.add(earlier.reason + " leaves out a bundle that --" + flag + " needs"));
    }

    private boolean isProtection(String name) {
        return jars.containsKey(name) && importance(jars.get(name)) == Importance.PROTECTION;
    }

    /** The choices of one bundle are judged from the widest to the narrowest. */
    private RankedChoice judge(Choice choice, Choices all) {
        String name = choice.subject();
        RunState wanted = RunState.valueOf(choice.value());
        Optional<Verdict> against = Optional.ofNullable(byFlags.get(name)).filter(flag -> flag.state != wanted);
        if (wanted == RUNNING && !jars.containsKey(name)) {
            return new RankedChoice(choice, Standing.UNUSABLE, "the bundle has no usable jar");
        } else if (against.filter(flag -> flag.ground == Ground.PROTECTING_FLAG).isPresent()) {
            return new RankedChoice(choice, Standing.REFUSED, against.get().reason + " asks for this protection");
        } else if (wanted == STOPPED && choice.scope() == Scope.KEPT && isProtection(name)
                && all.rolledOut(choice).filter(chosen -> chosen.value().equals(RUNNING.name()) && judged.get(chosen).counts()).isPresent()) {
            return new RankedChoice(choice, Standing.REFUSED, "the cluster has chosen this protection");
        }
        return laterChange(choice, against).map(change -> new RankedChoice(choice, Standing.FLAG_CHANGED, change))
                .orElse(new RankedChoice(choice, Standing.COUNTS, against.map(Verdict::reason).orElse("")));
    }

    /**
     * How the flags were changed after a choice. The release 0.4.0, whose choices have no author, has not recorded a switch that is on by default, and has
     * closed an API whose flag was removed. An upgrade must change neither result.
     */
    private Optional<String> laterChange(Choice choice, Optional<Verdict> against) {
        String base = choice.fact(Fact.BASE);
        Optional<Verdict> changed = against.filter(flag -> !flag.reason.equals(base));
        if (!choice.author().isEmpty()) {
            return changed.map(flag -> flag.reason + " was set later");
        }
        return changed.filter(flag -> flag.ground != Ground.SWITCH || flag.state == STOPPED).map(flag -> flag.reason + " was set later")
                .or(() -> manifests(choice.subject()).map(manifest -> "--" + manifest.header(BundleManifest.STARTS_WITH)).filter(base::equals)
                        .filter(_ -> choice.scope() == Scope.KEPT && !byFlags.containsKey(choice.subject())).findFirst().map(flag -> flag + " was removed later"));
    }

    private void applyEssential() {
        for (String bundle : OF_EVERY_NODE) {
            List<String> names = lookup.called(bundle);
            if (names.stream().allMatch(name -> state(name) == ABSENT)) {
                unnamed.put(bundle, bundle + " is missing: every node needs it");
            }
            essential.addAll(names);
            names.stream().filter(name -> state(name) == STOPPED).forEach(name -> require(name, "needed by every node"));
        }
        List<String> engines = Stream.concat(in.stored().of(Kind.PROVIDER).stream().filter(selection::hasData).map(Choice::subject),
                (in.engines().isEmpty() ? Stream.of(request.flags().get("tenon-storage-engine")) : in.engines().stream())
                        .flatMap(engine -> lookup.called(Installation.ENGINE_PREFIX + engine).stream())).toList();
        // The id of an engine with another name is known only when it runs.
        (engines.isEmpty() ? providers.getOrDefault(BundleManifest.SERVICE + "io.tenon.spi.storage.StorageEngine", List.of()).stream()
                .filter(name -> !label(name).startsWith(Installation.ENGINE_PREFIX)) : engines.stream()).forEach(name -> {
                    essential.add(name);
                    require(name, "the engine of the data");
                });
    }

    private void applyTemporary(Choices choices, Set<RunState> states) {
        for (Choice choice : choices.of(Kind.STATE)) {
            String name = choice.subject();
            RunState wanted = RunState.valueOf(choice.value());
            if (choice.scope() == Scope.UNTIL_RESTART && states.contains(wanted)) {
                judged.put(choice, new RankedChoice(choice, Standing.COUNTS, ""));
                boolean suspends = state(name) == RUNNING && (isProtection(name) || verdicts.get(name).ground == Ground.PROTECTING_FLAG) && !essential.contains(name);
                if (state(name) != wanted) {
                    verdicts.put(name, new Verdict(wanted, suspends ? Ground.SUSPENDED_PROTECTION : Ground.TEMPORARY_CHOICE, "temporary choice"));
                }
            }
        }
    }

    /** The needs of the installation's version count too, because a rollback may return to it. A stopped bundle needs only packages. */
    private void bringNeeds(String name, Predicate<String> mayBring) {
        for (String need : state(name) == ABSENT ? List.<String>of() : manifests(name).flatMap(manifest -> manifest.needs().stream()).toList()) {
            boolean isPackage = need.startsWith(BundleManifest.PACKAGE);
            List<String> offering = providers.getOrDefault(need, List.of());
            if (offering.isEmpty() || state(offering.getFirst()) == RUNNING || !isPackage && state(name) == STOPPED || offering.stream().anyMatch(
                    one -> state(one) == RUNNING || isPackage && state(one) == STOPPED && !in.installation().isKernelOrLibrary(one))) {
                continue;
            }
            offering.stream().filter(one -> unlessWaiting(one, byProfile).equals(byProfile)).min(Comparator.comparing(this::state)).ifPresent(needed -> {
                if (state(needed) == STOPPED || mayBring.test(need)) {
                    require(needed, "needed by " + label(name));
                    bringNeeds(needed, mayBring);
                } else {
                    unnamed.putIfAbsent(label(needed), label(needed) + " is missing: " + label(name) + " needs " + need + " from it");
                }
            });
        }
    }

    private void require(String name, String reason) {
        if (state(name) == STOPPED && byFlags.containsKey(name) && verdicts.get(name).ground != Ground.LASTING_CHOICE) {
            selection.warn(name, label(name) + " cannot be left out (" + verdicts.get(name).reason + "): it is " + reason);
        }
        judged.replaceAll((choice, ranked) -> ranked.counts() && choice.subject().equals(name) && !choice.value().equals(RUNNING.name())
                ? new RankedChoice(choice, Standing.REFUSED, "it is " + reason) : ranked);
        verdicts.put(name, new Verdict(RUNNING, Ground.NEEDED, reason));
    }

    private Importance importance(BundleJar jar) {
        boolean filtersByFlag = request.started().containsKey(jar.name().text()) && jar.manifest().needs().contains(BundleJar.CALL_FILTERS)
                && in.installation().levels().getOrDefault(jar.symbolicName(), 0) <= Installation.NODE_LEVEL;
        boolean protects = jar.guards() || filtersByFlag || comparesFirst(jar) || declared(jar)
                .filter(flags -> flags.isOn(BundleFlags.Setting.HOLDS_START) || flags.setting(BundleFlags.Setting.MANAGES_MEMBERS_WITH).isPresent())
                .isPresent();
        return essential.contains(jar.symbolicName()) ? Importance.ESSENTIAL : protects ? Importance.PROTECTION : Importance.OPTIONAL;
    }

    private boolean comparesFirst(BundleJar jar) {
        return jar.manifest().offers().contains(BundleManifest.SERVICE + "io.tenon.api.comparison.MemberComparison")
                && CorruptionChecks.of(request.flags()).initial();
    }

    /** An additional bundle starts with the edges, or with the tools if it needs a service that only they have. */
    private int level(String name, Set<String> visited) {
        if (in.installation().levels().containsKey(name) || !visited.add(name)) {
            return in.installation().levels().getOrDefault(name, Installation.NODE_LEVEL);
        }
        return jars.get(name).manifest().needs().stream().filter(need -> need.startsWith(BundleManifest.SERVICE))
                .mapToInt(need -> providers.getOrDefault(need, List.of()).stream().mapToInt(one -> level(one, visited)).min().orElse(0))
                .reduce(Installation.NODE_LEVEL, Math::max);
    }

    private Stream<BundleManifest> manifests(String name) {
        return Stream.concat(Stream.ofNullable(jars.get(name)).filter(jar -> !jar.isShipped()), in.installation().find(name).stream()).map(BundleJar::manifest);
    }

    private Optional<BundleFlags> declared(BundleJar jar) {
        return Optional.ofNullable(request.declared().get(jar.name().text()));
    }

    private RunState state(String name) {
        return verdicts.containsKey(name) ? verdicts.get(name).state : ABSENT;
    }

    private String label(String name) {
        return jars.containsKey(name) ? jars.get(name).name().text() : name;
    }
}
