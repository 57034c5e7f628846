package io.tenon.cli.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.DataVersions;
import io.tenon.bolt.BoltSource;
import io.tenon.bolt.BoltWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredVersionsTest {
    @TempDir
    Path folder;

    private static DataVersions versions(String played, String cluster, String downgrade) {
        return new DataVersions(text(played), text(cluster), text(downgrade));
    }

    private static Optional<String> text(String version) {
        return Optional.of(version).filter(there -> !there.isEmpty());
    }

    private void keep(DataVersions versions) throws IOException {
        Files.createDirectories(DataVersions.file(folder).getParent());
        Files.writeString(DataVersions.file(folder), versions.text());
    }

    @Test
    void emptyFolderHasNoVersions() throws IOException {
        assertEquals(DataVersions.NONE, StoredVersions.of(folder));
        assertEquals(DataVersions.NONE, StoredVersions.of(folder.resolve("missing")));
    }

    @Test
    void databaseOfEtcdHasTheClustersVersion() throws IOException {
        recorded(folder);
        assertEquals(versions("", "3.5.0", ""), StoredVersions.of(folder));
    }

    @Test
    void storageVersionIsUsedWithoutAClusterVersion() throws IOException {
        written(folder, Map.of(), Map.of("storageVersion", "3.6.0"));
        assertEquals(versions("", "3.6.0", ""), StoredVersions.of(folder));
    }

    @Test
    void storageVersionDoesNotLimitRestoredCluster() throws IOException {
        written(folder, Map.of(), Map.of("storageVersion", "3.6.0"));
        keep(versions("3.6", "", ""));
        assertEquals(versions("3.6", "", ""), StoredVersions.of(folder));
    }

    @Test
    void downgradeIsReadWhileItIsEnabled() throws IOException {
        written(folder, Map.of("clusterVersion", "3.7.0", "downgrade", "{\"target-version\":\"3.6.0\",\"enabled\":true}"),
                Map.of("storageVersion", "3.7.0"));
        assertEquals(versions("", "3.7.0", "3.6.0"), StoredVersions.of(folder));
        Files.delete(folder.resolve("member/snap/db"));
        written(folder, Map.of("clusterVersion", "3.6.0", "downgrade", "{\"target-version\":\"\",\"enabled\":false}"), Map.of());
        assertEquals(versions("", "3.6.0", ""), StoredVersions.of(folder));
    }

    @Test
    void versionsFileIsUsedWithoutAnEtcdDatabase() throws IOException {
        keep(versions("3.7", "3.6.0", ""));
        assertEquals(versions("3.7", "3.6.0", ""), StoredVersions.of(folder));
    }

    @Test
    void followedVersionIsIgnoredAfterEtcdUsedTheDatabase() throws IOException {
        keep(versions("3.6", "3.5.0", ""));
        recorded(folder);
        assertEquals(versions("3.6", "3.5.0", ""), StoredVersions.of(folder));
        keep(versions("3.7", "3.7.0", ""));
        assertEquals(versions("", "3.5.0", ""), StoredVersions.of(folder));
    }

    @Test
    void damageIsReportedWithItsFile() throws IOException {
        keep(versions("3.6", "3.6.0", ""));
        Path file = DataVersions.file(folder);
        Files.writeString(file, Files.readString(file).replace("cluster=3.6", "cluster=3.5"));
        assertTrue(assertThrows(IOException.class, () -> StoredVersions.of(folder)).getMessage().startsWith(file + " is damaged"));
        Files.delete(file);
        Files.createDirectories(folder.resolve("member/snap"));
        Files.writeString(folder.resolve("member/snap/db"), "no database");
        assertThrows(IOException.class, () -> StoredVersions.of(folder));
    }

    private static Path place(Path dataDirectory) throws IOException {
        return Files.createDirectories(dataDirectory.resolve("member").resolve("snap")).resolve("db");
    }

    /** The one that etcd 3.5.16 leaves after its first start. */
    static void recorded(Path dataDirectory) throws IOException {
        try (InputStream recorded = new GZIPInputStream(StoredVersionsTest.class.getResourceAsStream("/etcd-3.5.16.db.gz"))) {
            Files.copy(recorded, place(dataDirectory));
        }
    }

    /** One with these rows of the buckets {@code cluster} and {@code meta}. */
    static void written(Path dataDirectory, Map<String, String> cluster, Map<String, String> meta) throws IOException {
        SortedMap<String, SortedMap<String, String>> buckets = new TreeMap<>(Map.of("cluster", new TreeMap<>(cluster), "key", new TreeMap<>(),
                "meta", new TreeMap<>(meta)));
        try (OutputStream file = Files.newOutputStream(place(dataDirectory))) {
            BoltWriter.of(new BoltSource() {
                @Override
                public List<byte[]> buckets() {
                    return buckets.keySet().stream().map(StoredVersionsTest::bytes).toList();
                }

                @Override
                public void rows(byte[] bucket, Rows rows) throws IOException {
                    for (Map.Entry<String, String> row : buckets.get(new String(bucket, StandardCharsets.UTF_8)).entrySet()) {
                        rows.row(bytes(row.getKey()), bytes(row.getValue()));
                    }
                }
            }).writeTo(file);
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
