package io.tenon.chaos.machine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Folders on a shared disk. The first member may have a small file system in memory instead. */
public final class PlainDisks implements Disks {
    private final FirstDisk wanted;
    private Optional<String> first = Optional.empty();
    private Optional<TmpfsDisk> small = Optional.empty();

    /** The disk of the first member. */
    public enum FirstDisk {
        LIKE_OTHERS,
        SMALL_WHERE_ALLOWED
    }

    public PlainDisks(FirstDisk wanted) {
        this.wanted = wanted;
    }

    @Override
    public Path make(String member, Path folder) {
        Path data = folder.resolve("data");
        if (first.isEmpty()) {
            first = Optional.of(member);
            if (wanted == FirstDisk.SMALL_WHERE_ALLOWED) {
                small = TmpfsDisk.at(data);
            }
        }
        return data;
    }

    @Override
    public void release(String member) {
        if (canFill(member)) {
            small.get().unmount();
            small = Optional.empty();
        }
    }

    @Override
    public boolean canFill(String member) {
        return small.isPresent() && first.get().equals(member);
    }

    @Override
    public boolean canSlow() {
        return false;
    }

    @Override
    public void fill(String member) {
        small.orElseThrow().filler().fill();
    }

    @Override
    public void slow(String member, int writesPerSecond) {
        throw new UnsupportedOperationException("a folder on a shared disk cannot be slowed down");
    }

    @Override
    public void stall(String member) {
        slow(member, 0);
    }

    @Override
    public void restore() {
        small.ifPresent(disk -> disk.filler().free());
    }

    @Override
    public void letGo() {
        restore();
    }

    @Override
    public void close() {
        first.ifPresent(this::release);
    }

    /** A small file system in memory for one member's data, which can be filled. Only root may have one. */
    private static final class TmpfsDisk {
        private static final int SIZE_MIB = 512;

        private final Path place;
        private final DiskFiller filler;

        private TmpfsDisk(Path place) {
            this.place = place;
            filler = new DiskFiller(place);
        }

        /** Mounts one at this place; empty, with a message, where that is not allowed. */
        static Optional<TmpfsDisk> at(Path place) {
            try {
                Files.createDirectories(place);
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
            Optional<String> reason = SystemCommand.whyNot("", "mount", "-t", "tmpfs", "-o", "size=" + SIZE_MIB + "m,mode=0700", "tenon-chaos",
                    place.toString());
            reason.ifPresent(text -> System.out.println("cannot mount a small disk, so no disk will be full: " + text));
            return reason.isEmpty() ? Optional.of(new TmpfsDisk(place)) : Optional.empty();
        }

        DiskFiller filler() {
            return filler;
        }

        void unmount() {
            SystemCommand.run("umount", "-l", place.toString());
        }
    }
}
