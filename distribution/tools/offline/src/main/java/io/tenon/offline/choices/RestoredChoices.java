package io.tenon.offline.choices;

import com.google.protobuf.ByteString;
import io.tenon.api.backup.ChoiceFiles;
import io.tenon.api.backup.SavedChoices;
import io.tenon.api.backup.SavedChoices.Choice;
import io.tenon.api.backup.SavedChoices.Rule;
import io.tenon.api.deploy.ChoiceStatus.Scope;
import io.tenon.api.disk.DurableFiles;
import io.tenon.offline.store.GivenKeys;
import io.tenon.offline.store.MemberKeys;
import io.tenon.offline.store.PrivateFiles;
import io.tenon.runtime.plan.ChoiceStore;
import io.tenon.runtime.plan.Choices;
import io.tenon.runtime.plan.ChosenFlags;
import io.tenon.spi.command.BackupReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The cluster's choices that a recovery gives to its members, and the report on them. {@link ChoiceOptions} makes it. One thread. */
public final class RestoredChoices {
    private static final String BACKUP_URL = "setting/tenon-backup-url";
    private static final String BACKUP_KEY_FLAG = "tenon-backup-key-file";
    private static final String JARS = "tenon/rollout/jars";
    private static final Pattern DIGEST = Pattern.compile(".* sha256:([0-9a-f]{64})");

    private final SavedChoices saved;
    private final List<Choice> leftOut;
    private final List<Path> members;
    private final List<String> notes;
    private final List<OriginalTarget> targets = new ArrayList<>();
    private Optional<String> copyReason = Optional.empty();
    private boolean isCopy;

    /** @param members the folders of the sources that are data directories */
    RestoredChoices(SavedChoices saved, List<Choice> leftOut, List<Path> members, List<String> notes) {
        this.saved = saved;
        this.leftOut = leftOut;
        this.members = members;
        this.notes = new ArrayList<>(notes);
    }

    static RestoredChoices none(List<String> notes) {
        return new RestoredChoices(new SavedChoices(0, List.of(), List.of()), List.of(), List.of(), notes);
    }

    /** The original lives, so the members never upload to its target, whatever chooses that later. */
    void declareCopy(String reason) {
        suspectCopy(reason);
        isCopy = true;
    }

    /** The members may replace the original. They upload to its target if the operator chooses it again, unless the original has written there since. */
    void suspectCopy(String reason) {
        copyReason = Optional.of(reason);
    }

    /** The targets of the original to which the members might upload. */
    List<String> backupUrls() {
        return isCopy ? List.of() : backupChoices().map(Choice::value).distinct().toList();
    }

    private Stream<Choice> backupChoices() {
        return saved.choices().stream().filter(choice -> !leftOut.contains(choice) && choice.rule() == Rule.TARGET && choice.subject().equals(BACKUP_URL));
    }

    void note(OriginalTarget target) {
        if (target.grows()) {
            declareCopy("the original cluster still writes to its backup");
        }
        target.failure().ifPresentOrElse(reason -> notes.add("it is unknown whether the original cluster still writes to " + target.url() + ": " + reason),
                () -> targets.add(target));
    }

    private List<Choice> given() {
        return saved.choices().stream().filter(choice -> !leftOut.contains(choice) && choice.rule() != Rule.OVERRIDDEN)
                .map(choice -> reasonToSetAside(choice).isPresent() ? choice.with(Rule.SET_ASIDE) : choice).toList();
    }

    private Optional<String> reasonToSetAside(Choice choice) {
        return switch (choice.rule()) {
            case ALWAYS, OVERRIDDEN -> Optional.empty();
            case SET_ASIDE -> Optional.of("it already was");
            case TARGET -> copyReason;
            case WITH_JAR -> Optional.of("no source has the jar of " + choice.group())
                    .filter(_ -> saved.choices().stream().anyMatch(jar -> jar.group().equals(choice.group()) && lacksJar(jar)));
        };
    }

    private boolean lacksJar(Choice choice) {
        return choice.subject().startsWith("jar/") && jarOf(choice).isEmpty();
    }

    private Optional<Path> jarOf(Choice choice) {
        Matcher digest = DIGEST.matcher(choice.value());
        return members.stream().filter(_ -> choice.subject().startsWith("jar/") && digest.matches())
                .map(member -> member.resolve(JARS).resolve(digest.group(1) + ".jar")).filter(jar -> Files.isRegularFile(jar, LinkOption.NOFOLLOW_LINKS))
                .findFirst();
    }

    /** The source of the choices, and a line for each. Values come from files, so they have no control characters. */
    public List<String> lines() {
        return Stream.concat(notes.stream(), saved.choices().stream().map(choice -> "  " + describe(choice) + ": " + outcome(choice)))
                .map(line -> line.replaceAll("\\p{Cc}", "?")).toList();
    }

    private static String describe(Choice choice) {
        return choice.subject().replaceFirst("^setting/", "--").replaceFirst("^state/", "bundle ").replaceFirst("^jar/", "jar of ")
                .replaceFirst("^engine$", "storage") + (choice.subject().startsWith("setting/") ? "=" : " ") + choice.value()
                + (choice.member().isEmpty() ? "" : ", only for " + choice.member());
    }

    private String outcome(Choice choice) {
        if (leftOut.contains(choice) || choice.rule() == Rule.OVERRIDDEN) {
            return "LEFT OUT, because " + (leftOut.contains(choice) ? "--without-choice names it" : "a changed flag had overridden it");
        }
        return reasonToSetAside(choice).map(reason -> "SET ASIDE, because " + reason + "; \"diag\" tells how to get it back")
                .orElse(lacksJar(choice) ? "restored; the members WAIT until \"rollout deploy FILE\" gives one of them this jar" : "restored");
    }

    /** The bundles without whose jars the members do not serve. Names come from files, so they have no control characters. */
    public List<String> awaitedJars() {
        return given().stream().filter(choice -> choice.rule() != Rule.SET_ASIDE && lacksJar(choice))
                .map(choice -> choice.subject().substring("jar/".length()).replaceAll("\\p{Cc}", "?")).distinct().toList();
    }

    /** The source of the key that a member will adopt; empty if no choice encrypts it. */
    public Optional<String> keySourceOf(String name) {
        return settingOf(name, GivenKeys.FLAG);
    }

    private Optional<String> settingOf(String name, String flag) {
        return valueFor(name, given().stream().filter(choice -> choice.subject().equals("setting/" + flag) && choice.rule() != Rule.SET_ASIDE))
                .filter(value -> !value.isEmpty());
    }

    /** An exception follows the choice for all members. */
    private static Optional<String> valueFor(String name, Stream<Choice> choices) {
        return choices.filter(choice -> choice.member().isEmpty() || choice.member().equals(name)).reduce((_, own) -> own).map(Choice::value);
    }

    /** The document for a snapshot or a member; empty if no choice is left. */
    public Optional<ByteString> document() {
        return Optional.of(saved.with(given())).filter(restored -> !restored.choices().isEmpty()).map(SavedChoices::encode);
    }

    /**
     * Writes the choices into the folder of a new member; durable on return. The member runs a copied jar only if its own signers file allows that.
     *
     * @param name of the member
     * @param keys with which its directory was written
     */
    public void giveTo(Path member, String name, MemberKeys keys) throws IOException {
        if (document().isEmpty()) {
            return;
        }
        Path jars = create(member, JARS);
        for (Path jar : given().stream().flatMap(choice -> jarOf(choice).stream()).distinct().toList()) {
            DurableFiles.sync(Files.copy(jar, jars.resolve(jar.getFileName())));
        }
        DurableFiles.sync(jars);
        ChoiceFiles.write(ChoiceFiles.restored(member), document());
        if (keys.isFrom(keySourceOf(name))) {
            ChoiceStore.ofMember(member).write(copiesOfKeys(name));
        }
        Optional<String> url = valueFor(name, backupChoices());
        Optional<String> origin = url.flatMap(chosen -> isCopy ? Optional.of(OriginalTarget.textOfCopy(chosen))
                : targets.stream().filter(target -> target.url().equals(chosen)).map(OriginalTarget::text).findFirst());
        if (origin.isPresent()) {
            create(member, Path.of(BackupReader.ORIGIN_FILE).getParent().toString());
            ChoiceFiles.write(member.resolve(BackupReader.ORIGIN_FILE), origin.map(ByteString::copyFromUtf8));
        }
    }

    /**
     * The member has to open its log before it can adopt any choice, and an encrypted member refuses a backup without a key. The adoption replaces these
     * copies.
     */
    private Choices copiesOfKeys(String name) {
        Choices copies = Choices.NONE;
        for (String flag : List.of(GivenKeys.FLAG, BACKUP_KEY_FLAG)) {
            for (String value : settingOf(name, flag).stream().toList()) {
                copies = copies.with(new ChosenFlags(Map.of(), List.of()).choice(flag, value).by(Scope.CLUSTER, "a recovery"));
            }
        }
        return copies;
    }

    private static Path create(Path member, String folders) throws IOException {
        Path folder = member;
        for (Path name : Path.of(folders)) {
            PrivateFiles.create(folder.resolve(name));
            DurableFiles.sync(folder);
            folder = folder.resolve(name);
        }
        return folder;
    }
}
