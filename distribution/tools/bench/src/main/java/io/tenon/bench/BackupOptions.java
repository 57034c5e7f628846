package io.tenon.bench;

import com.google.protobuf.ByteString;
import io.tenon.bench.ClusterUnderTest.NamedCommand;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The target of the commands that measure a continuous backup. */
final class BackupOptions {
    static final int POD_BYTES = 10_000;

    @Option(names = "--url", description = "a target, in which each member gets a folder that stays (default: a directory beside its data)")
    private Optional<String> url = Optional.empty();

    @Option(names = "--key-file", description = "encrypts the backup")
    private Optional<Path> keyFile = Optional.empty();

    static ByteString key(long number) {
        return ByteString.copyFromUtf8("/registry/pods/namespace-" + number % 1_000 + "/pod-" + number);
    }

    /** A target that no other member has used. */
    String newUrl(ClusterUnderTest cluster) {
        Path folder = cluster.members().getFirst().data().getParent();
        return url.map(given -> given.replaceFirst("/?(?=\\?|$)", "/" + folder.getFileName())).orElse(folder.resolve("backup").toString());
    }

    /** For a member that saves one base, and verifies nothing by itself. */
    String[] flags(String target, String... more) {
        return Stream.of(Stream.of("--tenon-backup-url=" + target, "--tenon-backup-verify-every=0s", "--tenon-backup-base-every=0s"),
                keyFile.map(file -> "--tenon-backup-key-file=" + file).stream(), Stream.of(more)).flatMap(words -> words).toArray(String[]::new);
    }

    /** The command that recovers the newest state. */
    List<String> restoreCommand(NamedCommand server, String target, Path snapshot) {
        return Stream.concat(Stream.of(server.command().getFirst(), "util", "backup", "restore", target,
                "--output=" + snapshot), keyFile.map(file -> "--key-file=" + file).stream()).toList();
    }
}
