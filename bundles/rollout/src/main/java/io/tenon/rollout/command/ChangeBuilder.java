package io.tenon.rollout.command;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.FlagTable;
import io.tenon.api.deploy.BundleChoices;
import io.tenon.api.deploy.BundleName;
import io.tenon.api.deploy.PlannedBundle;
import io.tenon.api.deploy.PlannedBundle.JarSource;
import io.tenon.rollout.code.CodeRefusedException;
import io.tenon.rollout.code.PatchRelease;
import io.tenon.rollout.code.SignedJars;
import io.tenon.rollout.command.ChoicesYaml.FileChoice;
import io.tenon.rollout.command.RolloutArguments.Form;
import io.tenon.rollout.member.TravelRules;
import io.tenon.rollout.record.ChangeRequest;
import io.tenon.rollout.record.ChoiceEdit;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ChoiceSubject.Kind;
import io.tenon.rollout.record.ClusterChoices;
import io.tenon.rollout.record.ClusterChoices.Entry;
import io.tenon.rollout.record.JarValue;
import io.tenon.rollout.record.PeerView;
import io.tenon.rollout.record.Rollout;
import io.tenon.rollout.record.RolloutView;
import io.tenon.rollout.record.SetAside;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/**
 * Turns the words of one command into the edits of the cluster's choices. It refuses a value that may not travel before that value is part of a request. Its
 * methods throw {@link IllegalArgumentException} for a mistake in the words, and {@link IllegalStateException} for a change that is refused.
 */
final class ChangeBuilder {
    private static final List<String> COMPACTION = ChoiceSubject.COMPACTION;
    private static final ChoiceSubject MODE = ChoiceSubject.setting(COMPACTION.getFirst());
    private static final int MAX_COMMAND_CHARS = 200;

    private final RolloutArguments arguments;
    private final RolloutView view;
    private final ClusterChoices accepted;
    private final BundleChoices bundles;
    private final SignedJars jars;
    /** By subject and member. */
    private final Map<List<Object>, ChoiceEdit> edits = new LinkedHashMap<>();
    /** The flags that the jars of this change declare. */
    private final Map<String, BundleFlags.Declared> newFlags = new HashMap<>();
    private final List<String> notes = new ArrayList<>();
    private long undoes;

    /** @param notes lines for the plan */
    record ProposedChange(ChangeRequest request, List<String> notes) {
    }

    ChangeBuilder(RolloutArguments arguments, RolloutView view, BundleChoices bundles, SignedJars jars) {
        this.arguments = arguments;
        this.view = view;
        accepted = view.record().accepted();
        this.bundles = bundles;
        this.jars = jars;
    }

    ProposedChange build(String author) {
        Optional<Long> observeMillis = arguments.observeMillis();
        arguments.without().forEach(this::requireMember);
        String member = arguments.member();
        // The exception of a member that has left can still be removed.
        if (!member.equals(ClusterChoices.ALL_MEMBERS) && arguments.form() != Form.RESET) {
            requireMember(member);
        }
        List<String> operands = arguments.operands();
        String subjects = switch (arguments.form()) {
            case SET -> set(member);
            case START -> each(operands, word -> state(word, member, ChoiceSubject.RUNNING));
            case STOP -> each(operands, word -> state(word, member, ChoiceSubject.STOPPED));
            case STORAGE -> each(operands, engine -> storage(engine, member));
            case DEPLOY -> each(operands, word -> deploy(path(word), member));
            case RESET -> each(operands, word -> reset(word, member));
            case APPLY -> apply(fileToApply(operands.getFirst()));
            case UNDO -> undo();
            case STATUS, HISTORY, EXPORT, WAIT, CONTINUE, CANCEL, SERVE -> throw new IllegalStateException(arguments.form().word() + " changes no choice");
        };
        // A choice that is made again is no longer set aside.
        SetAside.in(accepted).stream().filter(aside -> Optional.ofNullable(edits.get(List.of(aside.subject(), aside.member()))).flatMap(ChoiceEdit::after).isPresent())
                .forEach(this::dismiss);
        List<ChoiceEdit> all = edits();
        String command = "rollout " + arguments.form().word() + " " + subjects + (member.isEmpty() ? "" : " " + RolloutArguments.MEMBER + " " + member);
        String shortened = command.length() <= MAX_COMMAND_CHARS ? command : command.substring(0, MAX_COMMAND_CHARS) + "...";
        return new ProposedChange(new ChangeRequest(UUID.randomUUID().toString(), author, shortened, view.record().nextNumber(), all, observeMillis,
                arguments.without(), undoes, arguments.has(RolloutArguments.PAUSE)), List.copyOf(notes));
    }

    /** Each step returns its operand as the history shows it. */
    private static String each(List<String> operands, UnaryOperator<String> step) {
        return operands.stream().map(step).collect(Collectors.joining(" "));
    }

    private void requireMember(String name) {
        List<String> names = view.members().stream().map(PeerView::name).toList();
        if (!names.contains(name)) {
            throw new IllegalArgumentException("there is no member " + name + "; the members are " + String.join(", ", names));
        }
    }

    /** A switch stands for its bundle. A record of the release 0.4.0 may have a choice for the switch itself, which then ends. */
    private void choose(ChoiceSubject named, String member, Optional<String> value) {
        ChoiceSubject subject = named.withoutSwitch();
        edit(subject, member, value.map(named::valueWithoutSwitch));
        accepted.entries().stream().filter(entry -> entry.member().equals(member) && !entry.subject().equals(subject))
                .filter(entry -> entry.subject().withoutSwitch().equals(subject)).forEach(entry -> edit(entry.subject(), member, Optional.empty()));
    }

    private void edit(ChoiceSubject subject, String member, Optional<String> value) {
        ChoiceEdit edit = accepted.edit(subject, member, value);
        ChoiceEdit earlier = edits.put(List.of(subject, member), edit);
        if (earlier != null && !earlier.equals(edit)) {
            throw new IllegalArgumentException(subject + " is given twice, with different values");
        }
    }

    private void dismiss(SetAside aside) {
        choose(aside.subject(), aside.entry().member(), Optional.empty());
    }

    private String set(String member) {
        Map<String, String> given = withUnit(arguments.settings(), member, accepted.of(member));
        given.forEach(this::requireTravelling);
        SortedMap<String, String> values = normalized(given);
        values.forEach((flag, value) -> choose(ChoiceSubject.setting(flag), member, Optional.of(value)));
        return values.entrySet().stream().map(Object::toString).collect(Collectors.joining(" "));
    }

    /**
     * The mode gives the retention its unit. Without it, a choice of 24 hours would mean 24 revisions on a member with other flags.
     *
     * @param chosen the other choices that will hold for the member
     */
    private Map<String, String> withUnit(Map<String, String> given, String member, Map<ChoiceSubject, String> chosen) {
        Map<String, String> values = new LinkedHashMap<>(given);
        if (given.containsKey(COMPACTION.getLast())) {
            Optional.ofNullable(chosen.get(MODE)).or(() -> reportedMode(member)).ifPresent(mode -> values.putIfAbsent(MODE.name(), mode));
        }
        return values;
    }

    /** For all members, that of the shell's member counts, unless it is an exception. */
    private Optional<String> reportedMode(String member) {
        return view.members().stream().filter(known -> member.isEmpty() ? accepted.find(MODE, known.name()).isEmpty() : known.name().equals(member))
                .sorted(Comparator.comparing(known -> known.id() != view.self()))
                .flatMap(known -> known.report().map(report -> report.status().values().get(MODE)).stream()).findFirst();
    }

    /** An unknown flag is refused here too, because it may be the misspelled name of a secret one. */
    private void requireTravelling(String flag, String value) {
        Optional<BundleFlags.Declared> declared = Optional.ofNullable(newFlags.get(flag));
        if (declared.isEmpty() && FlagTable.find(flag).isEmpty()) {
            throw new IllegalArgumentException("there is no flag " + flag);
        } else if (declared.filter(its -> its.traits().contains(BundleFlags.Trait.SECRET)).isPresent()) {
            throw new IllegalStateException("--" + flag + " is a secret, and no rollout carries one");
        }
        TravelRules.refusal(flag, value).ifPresent(reason -> {
            throw new IllegalStateException(reason);
        });
    }

    /** A flag that only a jar of this change declares stays as it is. */
    private SortedMap<String, String> normalized(Map<String, String> given) {
        SortedMap<String, String> values = new TreeMap<>(given);
        Map<String, String> known = new TreeMap<>(given);
        known.keySet().removeIf(flag -> FlagTable.find(flag).isEmpty());
        values.keySet().removeAll(known.keySet());
        try {
            values.putAll(known.isEmpty() ? Map.of() : bundles.checkSettings(known).values());
        } catch (BadFlagException refused) {
            throw new IllegalStateException(refused.getMessage(), refused);
        }
        return values;
    }

    private String state(String word, String member, String state) {
        String name = bundleName(word);
        choose(ChoiceSubject.state(name), member, Optional.of(state));
        return name;
    }

    private String bundleName(String word) {
        List<BundleName> all = bundles.bundles().stream().map(PlannedBundle::name).toList();
        List<String> called = all.stream().filter(name -> name.isCalled(word)).map(BundleName::text).toList();
        // Only another member may have the bundle, or a jar of this change may bring it.
        boolean isKnownElsewhere = edits.values().stream().anyMatch(edit -> edit.subject().equals(ChoiceSubject.jar(word))) || view.members().stream()
                .flatMap(member -> member.report().stream()).anyMatch(report -> report.status().values().containsKey(ChoiceSubject.state(word)));
        if (called.contains(word) || (called.isEmpty() && isKnownElsewhere)) {
            return word;
        } else if (called.size() == 1) {
            return called.getFirst();
        }
        List<String> nearest = called.isEmpty() ? BundleName.nearest(word, all) : called;
        throw new IllegalArgumentException("there is no bundle " + word + (nearest.isEmpty() ? "" : "; the nearest: " + String.join(", ", nearest)));
    }

    private String storage(String engine, String member) {
        choose(ChoiceSubject.ENGINE, member, Optional.of(engine));
        return engine;
    }

    /** A path or a {@code file:} URL as the server sees it, as for the command {@code update}. */
    private static Path path(String word) {
        if (word.matches("(https?|ftp|jar):.*")) {
            throw new IllegalArgumentException("takes a path or a file: URL; download the file first");
        }
        // The decoder is made for forms, in which a plus sign is a space.
        String path = word.startsWith("file:")
                ? URLDecoder.decode(word.replaceFirst("^file:(//(localhost)?(?=/))?", "").replace("+", "%2B"), StandardCharsets.UTF_8) : word;
        return requireFile(Path.of(path));
    }

    private static Path fileToApply(String word) {
        if (word.equals(ChoicesYaml.STANDARD_INPUT.toString())) {
            return ChoicesYaml.STANDARD_INPUT;
        }
        Path given = path(word);
        return Files.isDirectory(given) ? requireFile(given.resolve(ExportFolder.FILE)) : given;
    }

    private static Path requireFile(Path path) {
        Path file = path.toAbsolutePath().normalize();
        if (!(Files.isRegularFile(file) || Files.isDirectory(file)) || !Files.isReadable(file)) {
            throw new IllegalStateException("the server cannot read " + file);
        }
        return file;
    }

    private String deploy(Path file, String member) {
        try {
            if (PatchRelease.isRelease(file)) {
                deployRelease(PatchRelease.read(file, jars), member);
            } else {
                deployJar(requireNewer(jars.add(file)), member);
            }
        } catch (CodeRefusedException refused) {
            throw new IllegalStateException(refused.getMessage(), refused);
        }
        return String.valueOf(file.getFileName());
    }

    /** Members take a jar that is not newer than their installation for obsolete, and would report success without running it. */
    private SignedJars.Jar requireNewer(SignedJars.Jar jar) throws CodeRefusedException {
        jars.requireNoReplay(jar);
        return jar;
    }

    private void deployJar(SignedJars.Jar jar, String member) {
        BundleName name = jar.name();
        choose(ChoiceSubject.jar(name.text()), member, Optional.of(jar.value().toString()));
        SetAside.in(accepted).stream().filter(aside -> aside.group().equals(name.text()) && aside.subject().kind() != Kind.JAR && !jars.isShipped(name.text()))
                .filter(aside -> (member.isEmpty() || aside.member().equals(member)) && accepted.find(aside.subject(), aside.member()).isEmpty())
                .forEach(aside -> choose(aside.subject(), aside.member(), Optional.of(aside.entry().value())));
        // A shipped bundle may have been replaced, so that its jar is no longer that of the installation.
        boolean isShipped = bundles.bundles().stream().filter(bundle -> bundle.name().symbolicName().equals(name.symbolicName()))
                .anyMatch(bundle -> bundle.now().source() == JarSource.INSTALLATION || name.symbolicName().startsWith("io.tenon."));
        if (!isShipped && !accepted.of(member).containsKey(ChoiceSubject.state(name.text()))
                && !edits.containsKey(List.of(ChoiceSubject.state(name.text()), member))) {
            choose(ChoiceSubject.state(name.text()), member, Optional.of(ChoiceSubject.RUNNING));
        }
    }

    void deployRelease(PatchRelease release, String member) {
        if (!release.needsRestart().isEmpty()) {
            throw new IllegalStateException("release " + release.version() + " needs a restart, because it changes " + String.join(", ", release.needsRestart())
                    + "; install it as an upgrade, on one member after the other. Nothing was changed");
        }
        release.jars().forEach(jar -> choose(ChoiceSubject.jar(jar.name().text()), member, Optional.of(jar.value().toString())));
        // The new release may have the installation's content of a bundle that the last one has changed.
        accepted.find(ChoiceSubject.RELEASE, member).stream().flatMap(last -> jarsOfRelease(last, member))
                .filter(jar -> !edits.containsKey(List.of(jar, member))).toList().forEach(jar -> choose(jar, member, Optional.empty()));
        choose(ChoiceSubject.RELEASE, member, Optional.of(release.version()));
        notes.add("Release " + release.version() + " needs no restart. It replaces " + release.jars().size() + " of the bundles, and turns none on.");
    }

    private String reset(String word, String member) {
        List<SetAside> dismissed = SetAside.in(accepted).stream().filter(aside -> member.isEmpty() || aside.member().equals(member))
                .filter(aside -> List.of(aside.group(), aside.subject().name(), aside.subject().key()).contains(word.replaceFirst("^--(?=.)", ""))).toList();
        if (!dismissed.isEmpty()) {
            dismissed.forEach(this::dismiss);
            return word;
        }
        Set<String> bundleNames = bundles.bundles().stream().map(PlannedBundle::name).filter(name -> name.isCalled(word)).map(BundleName::text)
                .collect(Collectors.toSet());
        String flag = word.replaceFirst("^--", "");
        List<Entry> named = accepted.entries().stream().filter(entry -> word.equals(entry.subject().key()) || switch (entry.subject().withoutSwitch().kind()) {
            case SETTING -> entry.subject().name().equals(flag);
            case JAR, STATE -> entry.subject().name().equals(word) || bundleNames.contains(entry.subject().withoutSwitch().name())
                    || !flag.isEmpty() && entry.subject().withoutSwitch().equals(ChoiceSubject.setting(flag).withoutSwitch());
            case ENGINE -> word.equals("storage");
            case RELEASE -> false;
        }).toList();
        List<Entry> own = named.stream().filter(entry -> entry.member().equals(member)).toList();
        if (own.isEmpty()) {
            throw new IllegalArgumentException((member.isEmpty() ? "the cluster has no choice for " : member + " has no exception for ") + word.split("=", 2)[0]
                    + (named.isEmpty() || !member.isEmpty() ? "" : "; to remove an exception, add --member " + named.getFirst().member()));
        } else if (own.size() > 1 && own.stream().anyMatch(entry -> entry.subject().withoutSwitch().kind() == Kind.SETTING)) {
            throw new IllegalArgumentException(word + " may be " + own.stream().map(entry -> entry.subject().key()).collect(Collectors.joining(" or ")));
        }
        own.forEach(entry -> choose(entry.subject(), member, Optional.empty()));
        COMPACTION.stream().map(ChoiceSubject::setting).filter(part -> accepted.find(part, member).isPresent())
                .filter(_ -> COMPACTION.contains(own.getFirst().subject().name())).forEach(part -> choose(part, member, Optional.empty()));
        // Without its choice, a member would report the installation's version while it runs the jars of the release.
        own.stream().filter(entry -> entry.subject().kind() == Kind.RELEASE).flatMap(release -> jarsOfRelease(release.value(), member))
                .forEach(jar -> choose(jar, member, Optional.empty()));
        // Without one of its jars, a member no longer runs the release.
        accepted.find(ChoiceSubject.RELEASE, member)
                .filter(release -> jarsOfRelease(release, member).anyMatch(jar -> own.stream().anyMatch(entry -> entry.subject().equals(jar))))
                .ifPresent(_ -> choose(ChoiceSubject.RELEASE, member, Optional.empty()));
        return word;
    }

    /** An added bundle may happen to have the same version. */
    private Stream<ChoiceSubject> jarsOfRelease(String version, String member) {
        return accepted.entries().stream()
                .filter(entry -> entry.member().equals(member) && entry.subject().kind() == Kind.JAR && entry.value().startsWith(version + " "))
                .map(Entry::subject).filter(jar -> bundles.bundles().stream().map(PlannedBundle::name)
                        .noneMatch(name -> name.text().equals(jar.name()) && !name.symbolicName().startsWith("io.tenon.")));
    }

    List<ChoiceEdit> edits() {
        return List.copyOf(edits.values());
    }

    private String undo() {
        Rollout target = UndoTarget.find(view.record(), arguments.number());
        undoes = target.request().number();
        List<ChoiceEdit> changes = UndoTarget.changes(target);
        // With its former origin, a choice that a changed flag had overridden is overridden again.
        changes.forEach(edit -> edits.put(List.of(edit.subject(), edit.member()),
                accepted.edit(edit.subject(), edit.member(), edit.before()).from(edit.formerOrigin())));
        if (changes.isEmpty()) {
            // The history still has to mark it as undone. A later rollout may have changed its subjects.
            target.request().edits().stream().map(edit -> accepted.edit(edit.subject(), edit.member(), accepted.find(edit.subject(), edit.member())))
                    .forEach(same -> edits.put(List.of(same.subject(), same.member()), same.from(same.formerOrigin())));
        }
        notes.add("This reverses rollout " + undoes + " of " + target.request().author() + ": " + target.request().command());
        view.record().history().stream().skip(view.record().history().size() - 1L).filter(last -> last.failure().isPresent() && arguments.number().isEmpty())
                .forEach(last -> notes.add("It does not reverse rollout " + last.request().number() + ", which has failed and is already taken back."));
        return "(of " + undoes + ")";
    }

    private String apply(Path file) {
        // Jars come first, because they may bring the bundles and flags that other lines name.
        List<FileChoice> lines = ChoicesYaml.read(file).stream().sorted(Comparator.comparing(FileChoice::subject)).toList();
        for (FileChoice line : lines) {
            try {
                applyLine(line, file);
            } catch (IllegalArgumentException | IllegalStateException | CodeRefusedException | IOException refused) {
                throw new IllegalStateException(file + ":" + line.line() + ": " + refused.getMessage(), refused);
            }
        }
        for (String member : lines.stream().map(FileChoice::member).distinct().toList()) {
            applySettings(lines, member, file);
            if (!member.isEmpty() && view.members().stream().noneMatch(known -> known.name().equals(member))) {
                notes.add("Warning: the file has exceptions for " + member + ", which is not a member.");
            }
        }
        SetAside.without(accepted).entries().stream().filter(entry -> !edits.containsKey(List.of(entry.subject(), entry.member())))
                .forEach(entry -> choose(entry.subject(), entry.member(), Optional.empty()));
        return String.valueOf(file.getFileName());
    }

    private void applyLine(FileChoice line, Path file) throws CodeRefusedException, IOException {
        ChoiceSubject subject = line.subject();
        boolean isAccepted = accepted.find(subject, line.member()).equals(Optional.of(line.value()));
        switch (subject.kind()) {
            case JAR -> applyJar(line, file);
            case STATE -> choose(isAccepted ? subject : ChoiceSubject.state(bundleName(subject.name())), line.member(), Optional.of(line.value()));
            case ENGINE -> choose(subject, line.member(), Optional.of(line.value()));
            case RELEASE -> {
                if (!isAccepted && edits.values().stream().flatMap(edit -> edit.after().stream()).noneMatch(jar -> jar.startsWith(line.value() + " sha256:"))) {
                    throw new IllegalArgumentException("the file has no jar of release " + line.value() + "; 'rollout deploy' takes its archive");
                }
                choose(subject, line.member(), Optional.of(line.value()));
            }
            case SETTING -> {
                if (!isAccepted) {
                    requireTravelling(subject.name(), line.value());
                }
            }
        }
    }

    private void applyJar(FileChoice line, Path file) throws CodeRefusedException, IOException {
        // No member runs a jar that its installation has overtaken, so an export has only its digest.
        boolean isDigest = line.value().contains("sha256:");
        if (accepted.find(line.subject(), line.member()).equals(Optional.of(line.value()))
                || isDigest && jars.isSuperseded(line.subject().name(), JarValue.parse(line.value()))) {
            choose(line.subject(), line.member(), Optional.of(line.value()));
            return;
        }
        SignedJars.Jar jar = isDigest ? findJar(JarValue.parse(line.value()), file)
                : jars.add(requireFile(file.resolveSibling(line.value())));
        if (!requireNewer(jar).name().isCalled(line.subject().name())) {
            throw new IllegalArgumentException("this is a jar of " + jar.name().text() + ", not of " + line.subject().name());
        }
        try (var content = new ZipFile(jar.file().toFile())) {
            BundleFlags.read(jar.name().text(), content).ifPresent(flags -> flags.flags().forEach(one -> newFlags.put(one.flag().name(), one)));
        }
        choose(ChoiceSubject.jar(jar.name().text()), line.member(), Optional.of(jar.value().toString()));
    }

    private SignedJars.Jar findJar(JarValue value, Path file) throws CodeRefusedException, IOException {
        Optional<SignedJars.Jar> stored = jars.find(value);
        if (stored.isPresent()) {
            return stored.get();
        }
        Optional<Path> beside = file.getParent() == null ? Optional.empty() : new ExportFolder(file.getParent(), jars).find(value);
        return jars.add(beside.orElseThrow(() -> new IllegalArgumentException("neither this member nor the folder of the file has a jar with that digest; "
                + "put the jar beside the file, or name its path instead of its digest")));
    }

    /** Flags are checked together, because one may depend on another. A refusal is assigned to the line of the flag that it names. */
    private void applySettings(List<FileChoice> lines, String member, Path file) {
        // An export of the release 0.4.0 may have a switch and its bundle, whose line has counted.
        List<FileChoice> own = lines.stream().filter(line -> line.subject().kind() == Kind.SETTING && line.member().equals(member))
                .filter(line -> !edits.containsKey(List.of(line.subject().withoutSwitch(), member))).toList();
        Map<ChoiceSubject, String> ofAll = lines.stream().filter(line -> line.subject().equals(MODE) && line.member().equals(ClusterChoices.ALL_MEMBERS))
                .collect(Collectors.toMap(FileChoice::subject, FileChoice::value));
        try {
            normalized(withUnit(own.stream().collect(Collectors.toMap(line -> line.subject().name(), FileChoice::value)), member,
                    ofAll.isEmpty() ? accepted.of(member) : ofAll))
                    .forEach((flag, value) -> choose(ChoiceSubject.setting(flag), member, Optional.of(value)));
        } catch (IllegalArgumentException | IllegalStateException refused) {
            String place = own.stream().filter(line -> refused.getMessage().contains(line.subject().name()))
                    .max(Comparator.comparingInt(line -> line.subject().name().length())).map(line -> ":" + line.line()).orElse("");
            throw new IllegalStateException(file + place + ": " + refused.getMessage(), refused);
        }
    }
}
