package io.tenon.cli.compat;

import io.tenon.api.cluster.JsonFields;
import io.tenon.api.config.DataVersions;
import io.tenon.api.config.DatabasePlaceholder;
import io.tenon.bolt.BoltFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Reads the versions of a data directory: from etcd's database, where that is the store, and from the file that the member keeps beside its data. */
public final class StoredVersions {

    private StoredVersions() {
    }

    /** @throws IOException the data is damaged or cannot be read */
    public static DataVersions of(Path dataDirectory) throws IOException {
        DataVersions kept = kept(DataVersions.file(dataDirectory));
        Path database = dataDirectory.resolve("member").resolve("snap").resolve("db");
        if (!Files.exists(database) || DatabasePlaceholder.isAt(database)) {
            return kept;
        }
        DataVersions stored = ofDatabase(database, kept);
        // If the cluster's versions differ, etcd has used the database since: the version that Tenon followed before no longer counts.
        return stored.cluster().equals(kept.cluster()) ? new DataVersions(kept.played(), stored.cluster(), stored.downgrade()) : stored;
    }

    private static DataVersions kept(Path file) throws IOException {
        try {
            return Files.exists(file) ? DataVersions.of(Files.readString(file)) : DataVersions.NONE;
        } catch (IllegalArgumentException damaged) {
            throw new IOException(file + " is damaged: " + damaged.getMessage(), damaged);
        }
    }

    private static DataVersions ofDatabase(Path file, DataVersions kept) throws IOException {
        try (BoltFile database = BoltFile.open(file)) {
            Optional<String> cluster = text(database, "cluster", "clusterVersion");
            if (cluster.isEmpty() && kept.cluster().isEmpty() && kept.played().isPresent()) {
                // A restore has left the version to the new cluster, so the storage version is no lower limit.
                return DataVersions.NONE;
            }
            Optional<JsonFields> downgrade = text(database, "cluster", "downgrade").map(JsonFields::parse).filter(job -> job.flag("enabled"));
            return new DataVersions(Optional.empty(), cluster.isPresent() ? cluster : text(database, "meta", "storageVersion"),
                    downgrade.map(job -> job.text("target-version")));
        } catch (IllegalArgumentException unreadable) {
            throw new IOException(file + " has a downgrade that cannot be read: " + unreadable.getMessage(), unreadable);
        }
    }

    private static Optional<String> text(BoltFile database, String bucket, String key) throws IOException {
        return database.value(bucket.getBytes(StandardCharsets.UTF_8), key.getBytes(StandardCharsets.UTF_8))
                .map(value -> new String(value, StandardCharsets.UTF_8));
    }

    /** Reads the versions of a data directory. */
    @FunctionalInterface
    public interface VersionSource {

        /** @throws IOException the data is damaged or cannot be read */
        DataVersions versions(Path dataDirectory) throws IOException;
    }
}
