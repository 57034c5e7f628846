package io.tenon.blackbox.update;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.servers.Await;
import io.tenon.testkit.TestEffort;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The node's own bundles are replaced by good and broken versions in turn: the node stays intact and no old version stays in memory. */
class SupervisedUpdateIT {
    private static final int ROUNDS = TestEffort.of(2, 20);
    /** The current one, and one whose code a thread may still be executing. */
    private static final int MOST_GENERATIONS = 2;
    /** By bundle: its folder, and classes without which it cannot work. */
    private static final Map<String, List<String>> BROKEN = Map.of(
            "io.tenon.mvcc", List.of("mvcc", "io/tenon/mvcc/Mvcc.class"),
            "io.tenon.storage.mvstore", List.of("storage-mvstore", "mvstore/MvStoreSession.class"),
            "io.tenon.raft", List.of("raft", "raft/driver/RaftDriver.class"),
            "io.tenon.wal", List.of("wal", "wal/WalStore.class"),
            "io.tenon.edge.grpc", List.of("api-grpc", "KvService.class"));

    @TempDir
    private Path folder;

    @Test
    void brokenUpdatesAreRolledBackWithoutLeaks() throws Exception {
        try (EmbeddedNode node = EmbeddedNode.launch(folder.resolve("cache"), folder.resolve("node.etcd"), Map.of())) {
            node.awaitPort();
            for (String bundle : BROKEN.keySet().stream().sorted().toList()) {
                String name = BROKEN.get(bundle).getFirst();
                Path good = jar(bundle, "good", ImageCopy.version(ImageCopy.jar(name), "9.0.0"));
                Path broken = jar(bundle, "broken", ImageCopy.without(ImageCopy.version(ImageCopy.jar(name), "9.1.0"),
                        BROKEN.get(bundle).getLast()));
                List<WeakReference<ClassLoader>> loaders = new ArrayList<>();
                for (int round = 0; round < ROUNDS; round++) {
                    loaders.add(new WeakReference<>(node.loader(bundle)));
                    String done = node.updateSupervised(bundle, good);
                    assertTrue(done.startsWith("Done[text=" + name + " 9.0.0 runs"), done);
                    loaders.add(new WeakReference<>(node.loader(bundle)));
                    String failed = node.updateSupervised(bundle, broken);
                    assertTrue(failed.startsWith("RolledBack[text=" + name + " 9.1.0 failed: ") && failed.contains("; 9.0.0 runs again"), failed);
                    assertTrue(node.isActive(), bundle);
                }
                assertOldVersionsAreGone(bundle, loaders);
            }
            assertEquals("9.0.0", node.bundle("io.tenon.mvcc").getVersion().toString());
        }
    }

    private Path jar(String bundle, String kind, byte[] bytes) throws IOException {
        return Files.write(folder.resolve(bundle + "-" + kind + ".jar"), bytes);
    }

    private static void assertOldVersionsAreGone(String bundle, List<WeakReference<ClassLoader>> loaders) {
        long left = Await.value("the end of old versions of " + bundle, () -> {
            System.gc();
            return loaders.stream().filter(loader -> loader.get() != null).count();
        }, count -> count <= MOST_GENERATIONS);
        System.err.printf("%s: class loaders left %d of %d%n", bundle, left, loaders.size());
    }
}
