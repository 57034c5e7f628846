package io.tenon.chaos.soak;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.InvalidProtocolBufferException;
import io.tenon.bolt.BoltFile;
import io.tenon.bolt.BoltVisitor;
import io.tenon.chaos.history.Anomaly;
import io.tenon.chaos.member.ProcessCluster;
import io.tenon.chaos.network.NamespaceNetwork;
import io.tenon.harness.ServerKind;
import io.tenon.servers.CommandResult;
import io.tenon.servers.ServerAddresses;
import io.tenon.servers.ServerProcess;
import io.tenon.spi.storage.RowKeys;
import io.tenon.testkit.backup.S3Server;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** MinIO with the encrypted backup of a run, and recoveries from it. One thread. */
final class BackupBucket implements AutoCloseable {
    private static final ServerAddresses ADDRESS = new ServerAddresses(NamespaceNetwork.OWN_HOST, 9000, 0, 0);
    static final String URL = "s3://backups/soak?endpoint=" + ADDRESS.clientUrl();

    private final Path folder;
    private final Path key;
    private final ServerProcess server;

    BackupBucket(Path folder) throws IOException {
        this.folder = folder;
        // On a single drive, a bucket is a folder.
        Files.createDirectories(folder.resolve("data/backups"));
        key = Files.writeString(folder.resolve("backup.key"), HexFormat.of().formatHex(SecureRandom.getSeed(32)));
        server = new ServerProcess(List.of(SoakCommand.program("minio"), "server", "--quiet", "--address=" + ADDRESS.endpoint(),
                "--certs-dir=" + folder.resolve("certificates"), folder.resolve("data").toString()),
                Map.of("MINIO_UPDATE", "off", "MINIO_CALLHOME_ENABLE", "off", "MINIO_BROWSER", "off", "MINIO_ROOT_USER", S3Server.ACCESS_KEY,
                        "MINIO_ROOT_PASSWORD", S3Server.SECRET_KEY), folder.resolve("log"));
    }

    /** Starts or resumes the server. */
    void serve() {
        server.resume();
        if (!server.isAlive()) {
            server.launch();
        }
        ProcessCluster.await("MinIO; see " + server.logFile(), ADDRESS::isOpen);
    }

    ServerProcess server() {
        return server;
    }

    List<String> memberFlags() {
        return List.of("--tenon-backup-url=" + URL, "--tenon-backup-key-file=" + key);
    }

    Path objects() {
        return folder.resolve("data/backups");
    }

    /** Recovers a revision as an operator would, and compares all its keys with those that a watcher saw. A wrong snapshot is kept. */
    Optional<Anomaly> checkRecovery(long revision, KeyspaceDigest.Sum expected) throws IOException {
        Path snapshot = folder.resolve(revision + ".db");
        CommandResult result = CommandResult.of(List.of(ServerKind.TENON.requireProgram().toString(), "util", "backup", "restore", URL, "--key-file=" + key,
                "--revision=" + revision, "--output=" + snapshot), S3Server.ENVIRONMENT, "");
        if (result.exitCode() != 0) {
            return Optional.of(new Anomaly(Anomaly.Kind.WRONG_RECOVERY, "revision " + revision + " cannot be recovered: " + result.output().strip()));
        }
        KeyspaceDigest.Sum found = sumOf(snapshot, revision);
        if (!found.equals(expected)) {
            return Optional.of(new Anomaly(Anomaly.Kind.WRONG_RECOVERY, snapshot + " has " + found + " instead of " + expected));
        }
        Files.delete(snapshot);
        return Optional.empty();
    }

    private static KeyspaceDigest.Sum sumOf(Path snapshot, long revision) throws IOException {
        AtomicLong newest = new AtomicLong();
        KeyspaceDigest digest = new KeyspaceDigest();
        try (BoltFile database = BoltFile.open(snapshot)) {
            database.read(new BoltVisitor() {
                private boolean inKeys;

                @Override
                public void bucket(int depth, byte[] name) {
                    inKeys = new String(name, UTF_8).equals("key");
                }

                @Override
                public void row(int depth, byte[] key, byte[] value) {
                    if (!inKeys) {
                        return;
                    }
                    newest.set(RowKeys.main(key));
                    // This row is no key. It carries the revision of a snapshot that ends with a deletion.
                    boolean isMarker = value.length == 0 && Arrays.equals(key, RowKeys.put(revision, 0));
                    if (RowKeys.isTombstone(key)) {
                        digest.delete(parse(value).getKey());
                    } else if (!isMarker) {
                        digest.put(parse(value));
                    }
                }
            });
        }
        if (newest.get() != revision) {
            throw new IOException("the newest row of " + snapshot + " has revision " + newest);
        }
        return digest.sum();
    }

    private static KeyValue parse(byte[] row) {
        try {
            return KeyValue.parseFrom(row);
        } catch (InvalidProtocolBufferException damaged) {
            throw new UncheckedIOException(damaged);
        }
    }

    @Override
    public void close() {
        server.close();
    }
}
