package io.tenon.rollout.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.backup.SavedChoices;
import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.deploy.BundleName;
import io.tenon.api.deploy.PlannedBundle;
import io.tenon.api.deploy.PlannedBundle.Importance;
import io.tenon.rollout.record.ChoiceOrigin;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ClusterChoices;
import io.tenon.rollout.record.ClusterChoices.Entry;
import io.tenon.rollout.record.SetAside;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ChoiceDocumentsTest {
    private static final String JAR = "1.0.0 sha256:" + "0".repeat(64);
    private static final List<String> URLS = List.of("http://127.0.0.1:1");
    private static final List<PlannedBundle> BUNDLES = List.of(bundle("guard", Importance.PROTECTION, Map.of("Import-Package", "org.rules;version=1,org.osgi")),
            bundle("idle", Importance.PROTECTION, Map.of()), bundle("notes", Importance.OPTIONAL, Map.of("Export-Package", "org.notes")),
            bundle("rules", Importance.OPTIONAL, Map.of("Export-Package", "org.rules")), bundle("mine", Importance.ESSENTIAL, Map.of()));

    private List<BundleFlags> declared;

    @BeforeEach
    void declareFlags() {
        declared = List.copyOf(DeclaredFlags.bundles());
        DeclaredFlags.replace(List.of(BundleFlags.parse("notes", "[notes-size]\nhelp = a size"),
                BundleFlags.parse("backup", "[tenon-backup-url]\nhelp = a URL\n[tenon-snapshot-every]\nhelp = a time")));
    }

    @AfterEach
    void restoreFlags() {
        DeclaredFlags.replace(declared);
    }

    private static PlannedBundle bundle(String name, Importance importance, Map<String, String> headers) {
        var decision = new PlannedBundle.Decision("1.0.0", PlannedBundle.JarSource.KEPT, Path.of(name), PlannedBundle.RunState.RUNNING, "");
        return new PlannedBundle(new BundleName(name, "org." + name, name), headers, importance, decision, decision);
    }

    private static Entry jar(String name) {
        return new Entry(ChoiceSubject.jar(name), "", JAR);
    }

    private static SavedChoices save(List<Entry> entries) {
        return new SavedChoices(1, URLS, new ChoiceDocuments(new ClusterChoices(entries), BUNDLES, Set.of("mvcc", "backup")::contains,
                entry -> entry.value().equals("overridden")).choices());
    }

    private static List<String> rules(Entry... entries) {
        return save(List.of(entries)).choices().stream().map(choice -> (choice.subject() + " " + choice.rule() + " " + choice.group()).strip()).toList();
    }

    @Test
    void onlyProtectionsTheirLibrariesFixesAndUnknownJarsAreAwaited() {
        assertEquals(List.of("jar/guard ALWAYS guard", "jar/idle WITH_JAR idle", "jar/mvcc ALWAYS", "jar/notes WITH_JAR notes", "jar/rules ALWAYS rules",
                "jar/unknown ALWAYS unknown", "state/idle WITH_JAR idle"), rules(jar("guard"), jar("idle"), jar("mvcc"), jar("notes"), jar("rules"),
                jar("unknown"), new Entry(ChoiceSubject.state("idle"), "", ChoiceSubject.STOPPED)));
    }

    @Test
    void flagsEnginesAndReleasesFollowTheirJars() {
        assertEquals(List.of("jar/mine WITH_JAR mine", "jar/mvcc ALWAYS release", "jar/notes WITH_JAR notes", "setting/notes-size WITH_JAR notes",
                "engine WITH_JAR mine", "release ALWAYS release"), rules(jar("mine"), jar("mvcc"), jar("notes"), new Entry(ChoiceSubject.ENGINE, "", "other"),
                new Entry(ChoiceSubject.setting("notes-size"), "m2", "1"), new Entry(ChoiceSubject.RELEASE, "", "1.0.0")));
    }

    @Test
    void overriddenProtectionIsRestored() {
        assertEquals(List.of("setting/tenon-protect ALWAYS"), rules(new Entry(ChoiceSubject.setting("tenon-protect"), "", "overridden")));
    }

    @Test
    void overriddenChoiceIsMarkedAndAStoppedBackupIsNoTarget() {
        assertEquals(List.of("setting/tenon-backup-url OVERRIDDEN backup", "setting/tenon-snapshot-every ALWAYS", "setting/tenon-snapshot-every TARGET backup"),
                rules(new Entry(ChoiceSubject.setting("tenon-backup-url"), "", "overridden"), new Entry(ChoiceSubject.setting("tenon-snapshot-every"), "", "0s"),
                        new Entry(ChoiceSubject.setting("tenon-snapshot-every"), "m2", "1h")));
    }

    @Test
    void onlyTheOriginalAddressGetsTheTarget() throws IOException {
        var target = new Entry(ChoiceSubject.setting("tenon-backup-url"), "m2", "/backups", new ChoiceOrigin("alice", Map.of("m2", "old")));
        SavedChoices saved = save(List.of(target));
        assertEquals(List.of(target), ChoiceDocuments.restore(saved, URLS).entries());

        ClusterChoices ofCopy = ChoiceDocuments.restore(saved, List.of("http://127.0.0.1:2"));
        assertEquals(Map.of(), ofCopy.of("m2"));
        assertEquals(List.of("m2 backup"), SetAside.in(ofCopy).stream().map(aside -> aside.member() + " " + aside.group()).toList());
        assertEquals(ofCopy, ChoiceDocuments.restore(save(ofCopy.entries()), URLS));
    }
}
