package io.tenon.runtime.member.folder;

import io.tenon.api.cluster.MemberIds;
import io.tenon.api.config.ManagedDirectory;
import io.tenon.api.disk.DurableFiles;
import io.tenon.api.disk.SealedText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The files of a member with managed membership that has no log: the id that it offers, and the data of its removed predecessor (ADR 52). */
public final class ApplicantDisk {
    private static final Logger LOG = LoggerFactory.getLogger(ApplicantDisk.class);
    private static final Pattern ID = Pattern.compile("([0-9a-f]{16}) ([0-9a-f]{8})\n");
    private static final int MAX_FILE_BYTES = 64;
    /** A new member receives a snapshot of about the old size, and its log grows meanwhile. */
    private static final int MIN_FREE_FACTOR = 2;

    private final DataDirectory directory;
    private final Path idFile;

    public ApplicantDisk(DataDirectory directory) {
        this.directory = directory;
        idFile = directory.engines().resolve("NEXT-ID");
    }

    /** The id of an earlier attempt, or a new one. It is durable on return. A damaged file is replaced: a new id is always safe. */
    public long memberId() throws IOException {
        if (Files.exists(idFile) && Files.size(idFile) <= MAX_FILE_BYTES) {
            Matcher stored = ID.matcher(Files.readString(idFile, StandardCharsets.ISO_8859_1));
            if (stored.matches() && stored.group(2).equals(SealedText.ISO_8859_1.checksum(stored.group(1)))) {
                sync();
                return MemberIds.parseHex(stored.group(1));
            }
        }
        return newMemberId();
    }

    /** Draws an id. It is durable on return. */
    public long newMemberId() throws IOException {
        long id = new SecureRandom().longs().filter(drawn -> drawn != 0).findFirst().orElseThrow();
        String hex = HexFormat.of().toHexDigits(id);
        Files.writeString(idFile, hex + " " + SealedText.ISO_8859_1.checksum(hex) + "\n", StandardCharsets.ISO_8859_1);
        sync();
        return id;
    }

    private void sync() throws IOException {
        DurableFiles.sync(idFile);
        DurableFiles.sync(directory.engines());
    }

    /** Removes the id durably. */
    public void forgetMemberId() throws IOException {
        Files.deleteIfExists(idFile);
        DurableFiles.sync(directory.engines());
    }

    /** The cluster of the removed member whose data is kept here; 0 if there is none. */
    public long formerClusterId() throws IOException {
        return new ManagedDirectory(directory.root()).formerClusterId();
    }

    /** Deletes the data of the removed member if the new data may need its space. The empty folder stays, and still names the cluster. */
    public void makeSpace() throws IOException {
        Optional<Path> folder = new ManagedDirectory(directory.root()).removedData();
        if (folder.isEmpty()) {
            return;
        }
        List<Path> files;
        try (Stream<Path> all = Files.walk(folder.get())) {
            files = all.skip(1).toList();
        }
        long sizeBytes = files.stream().mapToLong(file -> file.toFile().length()).sum();
        if (directory.root().toFile().getUsableSpace() >= MIN_FREE_FACTOR * sizeBytes) {
            LOG.info("the data of the removed member is kept, and may be deleted folder={} bytes={}", folder.get(), sizeBytes);
            return;
        }
        LOG.warn("deleting the data of the removed member, because the new data needs its space folder={} bytes={}", folder.get(), sizeBytes);
        for (Path entry : files.stream().filter(file -> file.getParent().equals(folder.get())).toList()) {
            DurableFiles.deleteTree(entry);
        }
    }
}
