package io.tenon.offline.store;

import io.tenon.spi.command.CommandException;
import io.tenon.spi.log.LogLocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The layout of a data directory, and its keys.
 *
 * @param member       the folder {@code member}, which may have been renamed
 * @param walElsewhere {@code --wal-dir}
 */
public record MemberFolder(Path root, Path member, Optional<Path> walElsewhere, MemberKeys keys) {

    /** Without keys. */
    public MemberFolder(Path root, Optional<Path> walElsewhere) {
        this(root, root.resolve("member"), walElsewhere, MemberKeys.PLAIN);
    }

    public MemberFolder with(MemberKeys other) {
        return new MemberFolder(root, member, walElsewhere, other);
    }

    /**
     * For a command that only reads. The path is a data directory, one whose only member is {@link #isSetAside set aside}, or the folder of a member itself.
     *
     * @throws CommandException the directory has several renamed members, and none in use
     */
    public static MemberFolder find(Path path, Optional<Path> walElsewhere) throws IOException {
        MemberFolder usual = new MemberFolder(path, walElsewhere);
        if (Files.exists(usual.member)) {
            return usual;
        }
        List<Path> renamed;
        try (Stream<Path> entries = Files.list(path)) {
            renamed = entries.filter(MemberFolder::isSetAside).sorted().toList();
        }
        if (renamed.size() > 1) {
            throw new CommandException(path + " has several renamed members; name one of them: "
                    + renamed.stream().map(Path::toString).collect(Collectors.joining(", ")));
        }
        return renamed.stream().findFirst().or(() -> Optional.of(path).filter(MemberFolder::isMember))
                .map(member -> new MemberFolder(path, member, walElsewhere, MemberKeys.PLAIN)).orElse(usual);
    }

    /** True for a folder {@code member} under any name. */
    public static boolean isMember(Path folder) {
        return Stream.of("wal", "snap", "tenon/MANIFEST").anyMatch(name -> Files.exists(folder.resolve(name)));
    }

    /** True for a folder {@code member} that an operator or the managed membership has renamed. */
    public static boolean isSetAside(Path entry) {
        return entry.getFileName().toString().startsWith("member.") && Files.isDirectory(entry) && isMember(entry);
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
        return LogLocation.of(wal(), snap()).with(keys.keyring());
    }

    /** The options that name the data directory of a stopped member. */
    public static final class DirectoryOptions {
        @Option(names = "--data-dir", required = true, paramLabel = "DIR", description = "Data directory of a stopped member.")
        private Path root;

        @Option(names = "--wal-dir", paramLabel = "DIR", description = "Its write-ahead log, if it is not in --data-dir.")
        private Optional<Path> wal;

        @Mixin
        private KeyOptions keyOptions;

        /** See {@link GivenKeys#forReading}. */
        public MemberFolder forReading() throws IOException {
            return keyOptions.read().forReading(new MemberFolder(root, wal));
        }

        /** See {@link GivenKeys#forChange}. */
        public MemberFolder forChange() throws IOException {
            return keyOptions.read().forChange(new MemberFolder(root, wal));
        }
    }
}
