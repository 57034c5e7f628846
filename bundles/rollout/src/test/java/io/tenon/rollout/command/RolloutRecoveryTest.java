package io.tenon.rollout.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.BundleFlags;
import io.tenon.api.deploy.BundleChoices;
import io.tenon.api.status.Problem;
import io.tenon.rollout.code.SignedJars;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ClusterRecord;
import io.tenon.rollout.record.SetAside;
import io.tenon.rollout.report.FakeRollouts;
import io.tenon.rollout.report.SetAsideProblems;
import io.tenon.servers.JarSigning;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands that save the choices, and those for a recovered cluster. */
class RolloutRecoveryTest {
    private static final ChoiceSubject JAR = ChoiceSubject.jar("notes");

    @TempDir
    private Path folder;
    private FakeRollouts cluster;
    private RolloutCommand command;
    private Path jar;
    private String jarValue;

    @BeforeEach
    void deployNotes() throws IOException, InterruptedException {
        JarSigning key = JarSigning.newKey("ops");
        key.writeSignersFile(folder.resolve("signers.pem"));
        Map<String, byte[]> entries = new LinkedHashMap<>();
        entries.put("META-INF/MANIFEST.MF", "Manifest-Version: 1.0\nBundle-ManifestVersion: 2\nBundle-SymbolicName: notes\nBundle-Version: 1.0.0\n\n"
                .getBytes(StandardCharsets.UTF_8));
        entries.put(BundleFlags.RESOURCE, "[notes-size]\ntype = size\nhelp = a size\n".getBytes(StandardCharsets.UTF_8));
        jar = key.sign(JarSigning.write(Files.createDirectory(folder.resolve("built")).resolve("any.jar"), entries));
        newCluster("first");
        run("deploy " + jar + " --yes");
        jarValue = cluster.record.accepted().find(JAR, "").orElseThrow();
        cluster.choose(ChoiceSubject.setting("notes-size"), "", "8");
    }

    private void newCluster(String name) {
        var kernel = (BundleChoices) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {BundleChoices.class}, (_, _, _) -> List.of());
        cluster = new FakeRollouts();
        cluster.jars = Optional.of(new SignedJars(folder.resolve(name), Optional.of(folder.resolve("signers.pem")), Optional.empty()));
        command = new RolloutCommand(cluster, kernel, cluster.jars.orElseThrow());
    }

    private String run(String line) throws InterruptedException {
        return command.run(List.of(line.split(" ", -1)), "unix:alice", _ -> { }, _ -> { });
    }

    private String failure(String line) {
        return assertThrows(RuntimeException.class, () -> run(line)).getMessage();
    }

    private void recoverWithoutTheJar() {
        newCluster("recovered");
        cluster.choose(JAR, SetAside.holder("", "notes"), jarValue);
        cluster.choose(ChoiceSubject.state("notes"), SetAside.holder("", "notes"), ChoiceSubject.STOPPED);
        cluster.choose(ChoiceSubject.setting("notes-size"), SetAside.holder("m2", "notes"), "8");
        cluster.choose(ChoiceSubject.setting("tenon-backup-url"), SetAside.holder("", "backup"), "s3://backups?region=eu");
    }

    private List<String> problems() {
        return SetAsideProblems.of(cluster.record.accepted()).stream().map(Problem::text).toList();
    }

    @Test
    void exportedFolderAppliesToBothClusters() throws IOException, InterruptedException {
        Path export = folder.resolve("export");
        String yaml = run("export");
        run("export " + export);
        assertTrue(run("export " + export).startsWith("Wrote choices.yaml, notes-1.0.0-"));
        assertEquals(yaml + "\n", Files.readString(export.resolve("choices.yaml")));
        run("apply " + export + " --yes");
        assertEquals(yaml, run("export"));
        newCluster("second");
        run("apply " + export + " --yes");
        assertEquals(yaml, run("export"));
    }

    @Test
    void jarIsFoundBesideTheFileByItsDigest() throws IOException, InterruptedException {
        Path file = Files.writeString(folder.resolve("cluster.yaml"), run("export"));
        newCluster("second");
        assertTrue(failure("apply " + file).contains("put the jar beside the file"));
        run("apply " + Files.move(file, jar.resolveSibling("cluster.yaml")) + " --yes");
        assertEquals(Optional.of(jarValue), cluster.record.accepted().find(JAR, ""));
    }

    @Test
    void exportWithoutAJarWritesNothing() {
        newCluster("second");
        cluster.choose(JAR, "m2", jarValue);
        assertTrue(failure("export " + folder.resolve("export")).contains("no member has delivered"));
        assertFalse(Files.exists(folder.resolve("export")));
    }

    @Test
    void hyphenAppliesTheStandardInput() throws InterruptedException {
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream("storage: bolt".getBytes(StandardCharsets.UTF_8)));
        try {
            run("apply - --yes");
            assertEquals(Map.of(ChoiceSubject.ENGINE, "bolt"), cluster.record.accepted().of("m1"));
            assertTrue(failure("apply - --yes").contains("is empty"));
        } finally {
            System.setIn(before);
        }
    }

    @Test
    void deployBringsBackTheStateAndTheFlags() throws InterruptedException {
        recoverWithoutTheJar();
        assertTrue(problems().getLast().contains("no jar of notes " + jarValue), problems()::toString);
        run("deploy " + jar + " --yes");
        assertEquals(Map.of(JAR, jarValue, ChoiceSubject.state("notes"), ChoiceSubject.STOPPED, ChoiceSubject.setting("notes-size"), "8"),
                cluster.record.accepted().of("m2"));
        assertEquals(1, problems().size());
        assertTrue(problems().getFirst().contains("rollout set 'tenon-backup-url=s3://backups?region=eu' --yes"), problems()::toString);
    }

    @Test
    void onlyAResetDismissesSetAsideChoices() throws IOException, InterruptedException {
        recoverWithoutTheJar();
        assertTrue(run("export").endsWith("settings: {}"));
        run("apply " + Files.writeString(folder.resolve("cluster.yaml"), "storage: bolt") + " --yes");
        assertEquals(2, problems().size());
        run("reset notes backup --yes");
        assertEquals(List.of(), problems());
    }

    @Test
    void waitingMemberTakesItsJarWithoutARollout() throws InterruptedException {
        cluster.waitFor(JAR);
        ClusterRecord before = cluster.record;
        assertTrue(run("deploy " + jar).contains("The member runs it now"));
        assertEquals(before, cluster.record);
    }

    @Test
    void onlyAWaitingMemberServesWithoutItsChoices() throws InterruptedException {
        assertTrue(failure("serve --yes").startsWith("this member does not wait"));
        cluster.waitFor(JAR);
        assertTrue(run("serve").contains("jar of notes: no member has delivered it"));
        assertEquals(List.of(), cluster.waived);
        run("serve --yes");
        assertEquals(List.of(JAR), cluster.waived);
    }
}
