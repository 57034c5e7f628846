package io.tenon.offline.store;

import io.tenon.spi.log.LogLocation;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/**
 * The layout of a data directory.
 *
 * @param walElsewhere {@code --wal-dir}
 */
public record MemberFolder(Path root, Optional<Path> walElsewhere) {

    public Path member() {
        return root.resolve("member");
    }

    public Path wal() {
        return walElsewhere.orElse(member().resolve("wal"));
    }

    public Path snap() {
        return member().resolve("snap");
    }

    public Path database() {
        return snap().resolve("db");
    }

    /** MANIFEST and the engines' folders. */
    public Path engines() {
        return member().resolve("tenon");
    }

    public LogLocation log() {
        return LogLocation.of(wal(), snap());
    }

    /** The options that name the data directory of a stopped member. */
    public static final class DirectoryOptions {
        @Option(names = "--data-dir", required = true, paramLabel = "DIR", description = "Data directory of a stopped member.")
        private Path root;

        @Option(names = "--wal-dir", paramLabel = "DIR", description = "Its write-ahead log, if it is not in --data-dir.")
        private Optional<Path> wal;

        public MemberFolder folder() {
            return new MemberFolder(root, wal);
        }
    }
}
