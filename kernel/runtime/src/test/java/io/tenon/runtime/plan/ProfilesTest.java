package io.tenon.runtime.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.BundleFlags;
import io.tenon.api.deploy.PlannedBundle.RunState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProfilesTest {
    @TempDir
    Path temp;
    private final List<Path> jars = new ArrayList<>();

    @BeforeEach
    void makeImage() throws IOException {
        for (String name : List.of("runtime", "raft", "wal", "cluster", "v2store", "lease", "auth", "mvcc", "storage-memory")) {
            part("tenon-" + name + "-0.1.0.jar", Map.of());
        }
        part("tenon-edge-0.1.0.jar", Map.of("Import-Package", "org.lib;version=\"[1,2)\",org.maybe;resolution:=optional,java.net.http",
                "Require-Capability", "osgi.extender;filter:=\"(&(osgi.extender=osgi.component)(version>=1.5.0))\","
                        + "osgi.service;filter:=\"(objectClass=org.Door)\";effective:=active,"
                        + "osgi.service;filter:=\"(objectClass=org.Spare)\";effective:=active;resolution:=optional;cardinality:=multiple"));
        part("tenon-spare-0.1.0.jar", Map.of("Provide-Capability", "osgi.service;objectClass:List<String>=\"org.Spare\""));
        part("lib-2.0.1.jar", Map.of("Export-Package", "org.lib;version=\"1.2\";uses:=\"a,b\",org.lib.more;version=1.2"));
        part("tenon-door-0.1.0.jar", Map.of("Provide-Capability", "osgi.service;objectClass:List<String>=\"org.Door,org.Window\";uses:=\"org\""));
        part("org.apache.felix.scr-2.2.18.jar", Map.of("Provide-Capability", "osgi.extender;osgi.extender=\"osgi.component\";version:Version=\"1.5\""));
    }

    private void part(String file, Map<String, String> headers) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        headers.forEach((name, value) -> manifest.getMainAttributes().putValue(name, value));
        Path jar = Files.createDirectories(temp.resolve("bundles/3-state")).resolve(file);
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        jars.add(jar);
    }

    private Set<String> chosen(String text, String profile, String... words) throws IOException {
        Files.writeString(Files.createDirectories(temp.resolve("conf")).resolve("profiles.conf"), text);
        return running(profile, words);
    }

    /** @throws IOException with the errors of the plan */
    private Set<String> running(String profile, String... words) throws IOException {
        Plan plan = Plan.of(new Plan.Inputs(Installation.read(temp), Optional.empty(), Choices.NONE, Choices.NONE, Map.of(), Map.of(), Set.of("memory")),
                new Plan.Request(profile, List.of(words), Map.of(),
                        Map.of("delete-limit", BundleFlags.parse("delete-limit", "[delete-limit]\nhelp = x\nstarts = true")), Map.of(), List.of()));
        if (!plan.errors().isEmpty()) {
            throw new IOException(String.join("; ", plan.errors()));
        }
        return Set.copyOf(plan.bundles().values().stream().filter(entry -> entry.state() == RunState.RUNNING).map(entry -> entry.jar().name().jar()).toList());
    }

    private String refusal(String text, String profile) {
        return assertThrows(IOException.class, () -> chosen(text, profile)).getMessage();
    }

    private static final String NODE = """
            [node]
            runtime raft wal   # the log
            cluster, v2store, lease, auth, mvcc
            storage-*
            """;

    @Test
    void fileMayHaveAByteOrderMark() throws Exception {
        assertEquals(chosen(NODE, "node"), chosen("\ufeff" + NODE, "node"));
    }

    @Test
    void sectionsIncludeOthersAndNamesMayHaveWildcards() throws IOException {
        assertEquals(Set.of("runtime", "raft", "wal", "cluster", "v2store", "lease", "auth", "mvcc", "storage-memory"), chosen(NODE, "node"));
        assertEquals(14, chosen(NODE + "[full]\n*\n", "full").size());
        assertEquals(13, chosen(NODE + "[mine]\n@node\nedge lib\n@rest\n[rest]\n@mine\norg.apache.*\ndoor", "mine").size());
    }

    @Test
    void missingBundleIsNamedWithItsDependent() {
        String text = refusal(NODE + "[mine]\n@node\nedge", "mine");
        assertEquals("profile mine is incomplete (" + temp.resolve("conf/profiles.conf") + "): "
                + "org.apache.felix.scr is missing: edge needs the extender osgi.component from it; "
                + "door is missing: edge needs the service org.Door from it", text);
    }

    @Test
    void requiredLibrariesAreAdded() throws IOException {
        part("tenon-lib-one-0.1.0.jar", Map.of("Export-Package", "org.one", "Import-Package", "org.two"));
        part("third-party-2.0.jar", Map.of("Export-Package", "org.two"));
        part("tenon-lib-three-0.1.0.jar", Map.of("Export-Package", "org.three"));
        part("tenon-new-0.1.0.jar", Map.of("Import-Package", "org.one"));
        Set<String> chosen = chosen(NODE + "[old]\n@node\nnew", "old");
        Set<String> node = chosen(NODE, "node");
        assertEquals(Set.of("lib-one", "third-party", "new"), chosen.stream().filter(name -> !node.contains(name)).collect(Collectors.toSet()));
    }

    @Test
    void bundleRequiredByAFlagIsAddedToAnyProfile() throws IOException {
        assertEquals(10, chosen(NODE, "node", "door").size());
    }

    @Test
    void limitOnDeletesRunsOnlyIfItIsNamed() throws IOException {
        part("tenon-delete-limit-0.1.0.jar", Map.of("Bundle-SymbolicName", "io.tenon.delete.limit"));
        assertEquals(14, chosen(NODE + "[full]\n*\n", "full").size());
        assertTrue(chosen(NODE + "[mine]\n@node\ndelete-limit", "mine").contains("delete-limit"));
        Files.delete(temp.resolve("conf/profiles.conf"));
        assertEquals(14, running("full").size());
        assertEquals(15, running("full", "delete-limit").size());
    }

    @Test
    void runtimeBundlesCannotBeLeftOut() {
        assertEquals("profile mine is incomplete (" + temp.resolve("conf/profiles.conf") + "): wal is missing: every node needs it; "
                + "mvcc is missing: every node needs it",
                refusal("[mine]\nruntime raft cluster v2store lease auth", "mine"));
    }

    @Test
    void everySpellingOfANameIsAccepted() throws IOException {
        part("tenon-api-own-0.1.0.jar", Map.of("Bundle-Name", "api-own", "Bundle-SymbolicName", "io.tenon.edge.own;singleton:=true"));
        part("guide-3.1-jre.jar", Map.of("Bundle-Name", "A Guide", "Bundle-SymbolicName", "org.guide"));
        for (String word : List.of("api-own", "edge.own", "io.tenon.edge.own", "tenon-api-own", "tenon-api-own-0.1.0.jar", "edge.*", "tenon-api-own.jar")) {
            assertTrue(chosen(NODE + "[mine]\n@node\n" + word, "mine").contains("api-own"), word);
        }
        assertTrue(chosen(NODE + "[mine]\n@node\norg.guide", "mine").contains("guide"));
        assertTrue(chosen(NODE + "[mine]\n@node\nguide", "mine").contains("guide"));
    }

    @Test
    void ambiguousNameIsRefusedWithBothBundles() throws IOException {
        part("tenon-door-0.2.0.jar", Map.of("Bundle-SymbolicName", "io.tenon.door"));
        part("door-1.0.jar", Map.of("Bundle-SymbolicName", "org.door"));
        Files.delete(temp.resolve("bundles/3-state/tenon-door-0.1.0.jar"));
        assertEquals(temp.resolve("conf/profiles.conf") + ", line 2: profile mine names door, and several parts are called so; "
                + "name one of org.door, io.tenon.door",
                refusal("[mine]\ndoor", "mine"));
        assertTrue(chosen(NODE + "[mine]\n@node\nio.tenon.door", "mine").contains("door"));
    }

    @Test
    void unknownNameSuggestsTheNearest() throws IOException {
        part("tenon-api-own-0.1.0.jar", Map.of("Bundle-Name", "api-own", "Bundle-SymbolicName", "io.tenon.edge.own"));
        assertEquals(temp.resolve("conf/profiles.conf") + ", line 2: profile mine names api-onw, and there is no such part in bundles/; the nearest: api-own",
                refusal("[mine]\napi-onw", "mine"));
    }

    @Test
    void missingBundleRequiredByAFlagIsRefused() throws IOException {
        var refused = assertThrows(IOException.class, () -> chosen(NODE, "node", "api-v2"));
        assertTrue(refused.getMessage().startsWith("--tenon-bundles names api-v2, and there is no such part"), refused.getMessage());
    }

    @Test
    void syntaxErrorsNameTheirLine() {
        Path conf = temp.resolve("conf/profiles.conf");
        assertEquals(conf + ", line 2: profile mine names nothing-*, and there is no such part in bundles/", refusal("[mine]\nnothing-*", "mine"));
        assertEquals(conf + ", line 2: profile mine: there is no profile other; " + conf + " has mine", refusal("[mine]\n@other", "mine"));
        assertEquals(conf + ", line 1: \"raft\" comes before the first [section]", refusal("raft", "mine"));
        assertEquals(conf + ", line 3: section [mine] is already defined above", refusal("[mine]\n*\n[mine]", "mine"));
        assertEquals("--profile: there is no profile none; " + conf + " has node, mine", refusal(NODE + "[mine]", "none"));
    }

    @Test
    void withoutProfilesAllBundlesRun() throws IOException {
        assertEquals(jars.size(), running("full").size());
        assertThrows(IOException.class, () -> running("minimal"));
    }

    @Test
    void namesOfFormerBundlesAreAccepted() throws IOException {
        assertEquals(chosen(NODE, "node"), chosen(NODE + "[old]\n@node\ncom.h2database.mvstore h2-mvstore-2.4.240.jar\n"
                + "org.apache.felix.configadmin org.apache.felix.fileinstall\n", "old"));
    }
}
