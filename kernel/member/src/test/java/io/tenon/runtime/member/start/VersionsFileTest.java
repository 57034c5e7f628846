package io.tenon.runtime.member.start;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.cluster.Cluster;
import io.tenon.api.config.DataVersions;
import io.tenon.api.config.Flags;
import io.tenon.runtime.member.LifecycleExecutor;
import io.tenon.wire.etcdserverpb.DowngradeInfo;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VersionsFileTest {
    private DowngradeInfo downgrade = DowngradeInfo.getDefaultInstance();
    private final Cluster cluster = (Cluster) Proxy.newProxyInstance(Cluster.class.getClassLoader(), new Class<?>[] {Cluster.class},
            (_, method, _) -> method.getName().equals("downgradeInfo") ? downgrade : Optional.of("3.5.0"));
    @TempDir
    private Path folder;

    private Optional<String> playedAfterKeep(VersionsFile file) throws IOException {
        file.keep();
        return DataVersions.of(Files.readString(DataVersions.file(folder))).played();
    }

    @Test
    void ownVersionIsForgottenWhenDowngradeEnds() throws IOException {
        Files.createDirectories(DataVersions.file(folder).getParent());
        LifecycleExecutor thread = new LifecycleExecutor(Assertions::fail);
        try {
            var file = new VersionsFile(Flags.parse(Map.of("data-dir", folder.toString(), "tenon-compat", "3.6")), cluster, thread);
            assertEquals(Optional.of("3.6"), playedAfterKeep(file));
            downgrade = DowngradeInfo.newBuilder().setEnabled(true).setTargetVersion("3.5.0").build();
            assertEquals(Optional.of("3.6"), playedAfterKeep(file));
            downgrade = DowngradeInfo.getDefaultInstance();
            assertEquals(Optional.empty(), playedAfterKeep(file));
            assertEquals(Optional.empty(), playedAfterKeep(file));
        } finally {
            thread.close();
        }
    }
}
