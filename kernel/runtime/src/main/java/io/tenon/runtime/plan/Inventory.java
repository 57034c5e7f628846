package io.tenon.runtime.plan;

import io.tenon.api.deploy.DeploySettings;
import io.tenon.api.deploy.FileMetadata;
import io.tenon.api.deploy.PlannedBundle.JarSource;
import io.tenon.api.deploy.TrustPolicy;
import io.tenon.runtime.member.storage.Manifest;
import io.tenon.runtime.plan.Choices.Choice;
import io.tenon.runtime.plan.Choices.Fact;
import io.tenon.runtime.plan.Choices.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Reads the inputs of the {@link Plan} from the folder {@code deploy} and the data directory, and applies the rules of {@code conf/deploy.conf} to all jars.
 * Only {@link #save} writes. Used by one thread.
 */
public final class Inventory {
    /** Names of the properties with the folder and with the file of its rules. Without the first there is no folder. */
    public static final String FOLDER_PROPERTY = "tenon.deploy.folder";
    public static final String SETTINGS_PROPERTY = "tenon.deploy.conf";

    private final Path dataDirectory;
    private final ChoiceStore store;
    private final FolderWatcher.JarReader reader;
    private final TrustPolicy policy;
    private final Optional<FolderWatcher> watcher;
    /** Why the data directory may have no jars. */
    private final Optional<String> storeRefusal;
    /** The jars that choices name, and the reason for each that the store does not have in a usable form; by digest. */
    private final Map<String, BundleJar> copies = new TreeMap<>();
    private final Map<String, String> unreadable = new TreeMap<>();
    private DeploySettings settings = DeploySettings.DEFAULT;
    private Optional<String> settingsProblem = Optional.empty();
    private Choices saved;
    /** After a failed write, the disk may have either content. */
    private boolean isUncertain;

    /**
     * @param self the user that runs the server
     * @throws IOException the kept choices cannot be read
     */
    public Inventory(Function<String, Optional<Path>> properties, Path dataDirectory, String self, FolderWatcher.JarReader reader) throws IOException {
        this.dataDirectory = dataDirectory;
        this.reader = reader;
        properties.apply(SETTINGS_PROPERTY).filter(Files::exists).ifPresent(this::readSettings);
        policy = settings.policy(self);
        watcher = properties.apply(FOLDER_PROPERTY).filter(_ -> settings.watches()).map(folder -> new FolderWatcher(folder, policy, reader));
        storeRefusal = settingsProblem.or(() -> !settings.watches() ? Optional.of("conf/deploy.conf has folder = off")
                : Optional.of("conf/deploy.conf does not trust the files of " + self).filter(_ -> !policy.owners().contains(self)));
        store = ChoiceStore.in(dataDirectory);
        saved = store.read();
        readCopies();
    }

    /** Reads the stored jars that have been unusable so far. True if one is usable now. */
    public boolean readCopies() {
        int before = copies.size();
        withJars(saved).stream().filter(choice -> !copies.containsKey(choice.value())).forEach(this::readCopy);
        return copies.size() > before;
    }

    private void readSettings(Path file) {
        try {
            settings = DeploySettings.read(file);
        } catch (IOException bad) {
            settings = DeploySettings.DEFAULT.withoutFolder();
            settingsProblem = Optional.of(bad.getMessage());
        }
    }

    private static List<Choice> withJars(Choices choices) {
        return choices.without(choice -> !Set.of(Kind.UPDATE, Kind.DEPLOYED, Kind.PROVIDER).contains(choice.kind())).all();
    }

    private void readCopy(Choice choice) {
        Path file = store.jar(choice.value());
        String owner = choice.fact(Fact.OWNER);
        try {
            BundleJar jar = readToKeep(file);
            policy.complaintAboutFolder(FileMetadata.of(store.folder())).map(text -> "is in a folder that " + text)
                    .or(() -> Optional.of("is damaged").filter(_ -> !jar.digest().equals(choice.value())))
                    .or(() -> Optional.of("came from " + owner + ", who is no longer trusted")
                            .filter(_ -> !owner.isEmpty() && !policy.owners().contains(owner)))
                    .ifPresentOrElse(text -> unreadable.put(choice.value(), file + " " + text), () -> add(jar));
        } catch (IOException | InvalidJarException unusable) {
            unreadable.put(choice.value(), file + (unusable instanceof IOException ? " cannot be read: " + unusable : " " + unusable.getMessage()));
        }
    }

    /** Reads a jar under the rules for jars that outlast a restart. */
    public BundleJar readToKeep(Path file) throws IOException, InvalidJarException {
        if (storeRefusal.isPresent()) {
            throw InvalidJarException.of("cannot be kept: " + storeRefusal.get());
        }
        return FolderWatcher.readTrusted(file, FileMetadata.of(file), policy, reader);
    }

    /** Makes a jar available to the choices that name its digest. */
    public void add(BundleJar jar) {
        copies.put(jar.digest(), jar.from(JarSource.COPY, store.jar(jar.digest())));
    }

    /** Forgets the jars that none of these choices names, and returns all jars that are left, with those of the folder. */
    public List<BundleJar> retain(Choices... all) {
        copies.keySet().retainAll(Stream.of(all).flatMap(choices -> withJars(choices).stream()).map(Choice::value).toList());
        return Stream.concat(copies.values().stream(), files().values().stream().flatMap(file -> file.jar().stream())).toList();
    }

    /** Makes these choices and their jars durable, unless they already are. */
    public void save(Choices choices) throws IOException {
        for (String digest : withJars(choices).stream().map(Choice::value).filter(copies::containsKey).toList()) {
            if (storeRefusal.isEmpty() && (unreadable.containsKey(digest) || !Files.exists(store.jar(digest)))) {
                store.add(copies.get(digest));
                unreadable.remove(digest);
            }
        }
        if (isUncertain || !choices.equals(saved)) {
            isUncertain = true;
            store.write(choices);
            isUncertain = false;
            saved = choices;
        }
    }

    /** The engine that MANIFEST names; none in a new directory. */
    public Set<String> engines() {
        try {
            return Manifest.read(dataDirectory.resolve("member/tenon")).map(manifest -> Set.of(manifest.engine())).orElse(Set.of());
        } catch (IOException damaged) {
            // The member reads the file too, and ends the start with this error.
            return Set.of();
        }
    }

    /** The inputs that are not read from the disk. */
    public record Situation(Choices stored, Choices temporary, Map<String, String> failed, Set<String> engines) {
    }

    public Plan.Inputs inputs(Installation installation, Situation now) {
        Map<String, Optional<BundleJar>> folder = new TreeMap<>();
        files().forEach((name, file) -> folder.put(name, file.jar()));
        Map<String, String> failed = new TreeMap<>(unreadable);
        // A damaged copy says nothing about the same jar in another place.
        Stream.concat(copies.values().stream(), folder.values().stream().flatMap(Optional::stream)).forEach(jar -> failed.remove(jar.digest()));
        failed.putAll(now.failed);
        boolean isKnown = settingsProblem.isEmpty() && watcher.stream().allMatch(one -> one.files().isPresent());
        return new Plan.Inputs(installation, Optional.of(folder).filter(_ -> isKnown), now.stored, now.temporary, new TreeMap<>(copies), failed, now.engines);
    }

    /** As {@link FolderWatcher#step}. */
    public boolean step(Consumer<BundleJar> onRead) {
        return watcher.filter(one -> one.step(onRead)).isPresent();
    }

    public Map<String, FolderWatcher.FolderFile> files() {
        return watcher.flatMap(FolderWatcher::files).orElse(Map.of());
    }

    /** The owner of a jar of the folder; empty for any other jar. */
    public String ownerOf(BundleJar jar) {
        return files().values().stream().filter(file -> file.jar().equals(Optional.of(jar))).map(file -> file.metadata().owner()).findFirst().orElse("");
    }

    /** Why the folder is not used. */
    public Optional<String> problem() {
        return settingsProblem.or(() -> watcher.flatMap(FolderWatcher::problem));
    }

    public DeploySettings settings() {
        return settings;
    }

    public Choices saved() {
        return saved;
    }
}
