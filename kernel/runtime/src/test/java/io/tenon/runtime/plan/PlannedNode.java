package io.tenon.runtime.plan;

import static io.tenon.api.deploy.PlannedBundle.RunState.RUNNING;

import io.tenon.api.config.BundleFlags;
import io.tenon.api.deploy.ChoiceStatus.Scope;
import io.tenon.api.deploy.PlannedBundle.JarSource;
import io.tenon.runtime.plan.Choices.Choice;
import io.tenon.runtime.plan.Choices.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** A node without a framework or a disk. It carries out a plan by noting what runs, and a jar fails when its digest begins with "broken". */
final class PlannedNode {
    private static final String PROFILES = """
            [full]
            *
            [minimal]
            runtime raft wal cluster v2store lease auth mvcc option storage-mvstore
            [tools]
            tool api-v2
            """;
    private static final Map<String, BundleFlags> DECLARED = Map.of("limit", BundleFlags.parse("limit", "[protect-keys]\nhelp = x\nstarts = true"),
            "mail", BundleFlags.parse("mail", "[mail-server]\nhelp = x\nstarts = true"));
    private static final Map<String, Map<String, String>> HEADERS = Map.of("api-v2", Map.of(BundleManifest.STARTS_WITH, "enable-v2"),
            "limit", Map.of("Provide-Capability", "osgi.service;objectClass=io.tenon.spi.kv.DeleteCheck"),
            "tool", Map.of("Require-Capability", "osgi.service;filter:=\"(objectClass=org.Console)\""),
            "gogo", Map.of("Provide-Capability", "osgi.service;objectClass=org.Console"),
            "storage-rocksdb", Map.of("Import-Package", "org.rocksdb"), "lib-rocksdb", Map.of("Export-Package", "org.rocksdb"),
            "user", Map.of("Import-Package", "org.library"), "library", Map.of("Export-Package", "org.library"));
    private static final Map<String, Installation> INSTALLATIONS = new ConcurrentHashMap<>();

    final Map<String, Optional<BundleJar>> folder = new TreeMap<>();
    final Map<String, String> failed = new TreeMap<>();
    /** The flag that starts a bundle, by bundle. */
    final Map<String, String> started = new TreeMap<>();
    String profile = "full";
    List<String> words = List.of();
    /** The flags that are set, also to their defaults. */
    List<String> given = List.of();
    String release = "3";
    String engine = "mvstore";
    Choices stored = Choices.NONE;
    Choices temporary = Choices.NONE;
    boolean serves;
    private final Map<String, BundleJar> copies = new TreeMap<>();

    private static BundleManifest manifest(String name, String version, String location, String release) {
        Map<String, String> headers = new TreeMap<>(HEADERS.getOrDefault(name, Map.of()));
        headers.merge("Require-Capability", "tenon.release;filter:=\"(version>=" + release + ")\"", (first, second) -> first + "," + second);
        headers.putAll(Map.of("Bundle-SymbolicName", name, "Bundle-Version", version));
        return BundleManifest.of(headers, location);
    }

    private static Installation installation(String version) {
        List<BundleJar> jars = Stream.of("lib-rocksdb", "runtime", "raft", "wal", "cluster", "v2store", "lease", "auth", "mvcc", "option", "limit",
                "storage-mvstore", "storage-rocksdb", "api-v2", "gogo", "tool")
                .map(name -> BundleJar.shipped(manifest(name, version, name + ".jar", "0.5.0"), Path.of(name)))
                .toList();
        Map<String, Integer> levels = new TreeMap<>(Map.of("lib-rocksdb", 1, "runtime", 2, "gogo", 5, "tool", 5));
        jars.forEach(jar -> levels.putIfAbsent(jar.symbolicName(), 3));
        try {
            return new Installation(jars, levels, Profiles.parse(Path.of("profiles.conf"), PROFILES));
        } catch (IOException mistake) {
            throw new UncheckedIOException(mistake);
        }
    }

    /** The bundle "filter" is a protection, and "engine" has the engine "own". A jar of the quality "old" was built for an earlier release. */
    static BundleJar jar(String quality, String name, int version) {
        return new BundleJar(manifest(name, String.valueOf(version), "", quality.equals("old") ? "0.4.0" : "0.5.1"), JarSource.FOLDER, Path.of(name),
                Path.of(name), quality + " " + name + " " + version, Optional.empty(), name.equals("filter") || name.equals("limit"));
    }

    void write(String file, BundleJar jar) {
        failed.remove(jar.digest());
        folder.put(file, Optional.of(jar.from(JarSource.FOLDER, Path.of(file))));
    }

    void update(BundleJar jar, Scope lifetime) {
        copies.put(jar.digest(), jar);
        Optional<BundleJar> shipped = inputs().installation().find(jar.symbolicName()).filter(_ -> lifetime == Scope.KEPT);
        choose(lifetime == Scope.UNTIL_RESTART ? Choices.temporaryUpdate(jar, inputs()) : Choices.keptUpdate(jar, shipped, "root"), lifetime);
    }

    void choose(Choice choice, Scope lifetime) {
        var before = new ChoiceState(stored, temporary);
        ChoiceState after = lifetime.isRolledOut() ? before.adopting(choice.by(lifetime, "alice")) : before.choosing(choice.by(lifetime, "alice"));
        stored = after.stored();
        temporary = after.temporary();
    }

    private Plan.Inputs inputs() {
        return new Plan.Inputs(INSTALLATIONS.computeIfAbsent(release, PlannedNode::installation), Optional.of(folder), stored, temporary, copies, failed,
                Set.of(engine));
    }

    Plan plan() {
        return Plan.of(inputs(), new Plan.Request(profile, words, started, DECLARED, Map.of("enable-v2", String.valueOf(started.containsKey("api-v2"))),
                given));
    }

    /** Tries the jars of the plan until all work, and then records them. */
    Plan settle() {
        Plan plan = plan();
        List<Plan.Entry> running = plan.bundles().values().stream().filter(entry -> entry.state() == RUNNING && !entry.jar().isShipped()).toList();
        Optional<String> broken = running.stream().map(entry -> entry.jar().digest()).filter(digest -> digest.startsWith("broken")).findFirst();
        if (broken.isPresent()) {
            failed.put(broken.get(), "it is broken");
            return settle();
        }
        for (Plan.Entry entry : running) {
            String name = entry.jar().symbolicName();
            copies.put(entry.jar().digest(), entry.jar());
            stored = stored.withWorking(entry, "", Optional.of(name.equals("engine") ? List.of("own") : List.<String>of())
                    .filter(_ -> inputs().installation().find(name).isEmpty()));
        }
        stored = stored.pruned(inputs(), plan);
        temporary = new ChoiceState(stored, temporary).inEffect(plan).temporary();
        serves |= plan.obstacles().isEmpty();
        stored = serves ? stored.withRejected(failed.keySet()) : stored;
        return plan;
    }

    /** Ends the process. Only the stored choices, their jars and the bans of a serving member remain. */
    void kill() {
        temporary = Choices.NONE;
        copies.keySet().removeIf(digest -> !stored.hasJar(digest));
        failed.keySet().removeIf(digest -> stored.find(Kind.REJECTED, digest).isEmpty());
        serves = false;
    }
}
