package io.tenon.backup.recovery;

import com.google.protobuf.ByteString;
import io.tenon.api.backup.BackupStatus;
import io.tenon.api.backup.BackupUrl;
import io.tenon.api.maintenance.SnapshotTrailer;
import io.tenon.backup.archive.BackupFile;
import io.tenon.backup.archive.BackupStore;
import io.tenon.backup.archive.Catalog;
import io.tenon.backup.archive.ChoiceObjects;
import io.tenon.backup.archive.Progress;
import io.tenon.backup.archive.RecoveredState;
import io.tenon.backup.archive.Recovery;
import io.tenon.backup.archive.RecoveryPoint;
import io.tenon.backup.archive.Timeline;
import io.tenon.commands.OutputFile;
import io.tenon.spi.backup.BackupTarget;
import io.tenon.spi.backup.BackupTargetProvider;
import io.tenon.spi.command.BackupReader;
import io.tenon.spi.command.CommandCall;
import io.tenon.spi.encryption.MasterKey;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Offers the timelines of a continuous backup to {@code tenon util recover}. */
public final class TimelineReader implements BackupReader {

    @Override
    public boolean isBackup(Path directory) {
        return Files.isDirectory(directory.resolve("timelines"));
    }

    @Override
    public Backup open(String location, Optional<Path> keyFile, CommandCall call) throws IOException {
        URI url = BackupUrl.parse(location);
        Optional<MasterKey> key = keyFile.isPresent() ? Optional.of(MasterKey.read(keyFile.get())) : Optional.empty();
        BackupTarget target = call.providers(BackupTargetProvider.class).stream().filter(provider -> provider.scheme().equals(url.getScheme())).findFirst()
                .orElseThrow(() -> new IOException("no bundle of this installation provides targets of the scheme " + url.getScheme())).open(url);
        return new Timelines(target, new BackupStore(() -> target, key), new Progress(call::progress));
    }

    private record Timelines(BackupTarget target, BackupStore store, Progress progress) implements Backup {

        @Override
        public List<Listing> timelines() throws IOException {
            List<Listing> listings = new ArrayList<>();
            for (Timeline.Name name : store.timelines()) {
                Catalog catalog = Catalog.of(store.open(name));
                Optional<BackupStatus.Point> last = Stream.of(catalog.timeline().head().stream(), catalog.bases().stream(), catalog.hashes().stream())
                        .flatMap(files -> files).max(Comparator.comparingLong(BackupFile::index)).map(BackupFile::point);
                listings.add(new Listing(name.toString(), name.clusterId(), catalog.ranges(), last));
            }
            return listings;
        }

        @Override
        public Optional<Written> write(String name, Limit limit, Path snapshot) throws IOException {
            Recovery recovery = new Recovery(open(name), snapshot.toAbsolutePath().getParent(), progress);
            RecoveryPoint point = limit.revision().isPresent() ? new RecoveryPoint.Revision(limit.revision().getAsLong())
                    : limit.time().<RecoveryPoint>map(RecoveryPoint.Time::new).orElseGet(RecoveryPoint.Newest::new);
            List<String> warnings = new ArrayList<>();
            long below = Long.MAX_VALUE;
            while (true) {
                try (RecoveredState state = recovery.stateAt(point, ByteString.EMPTY); OutputFile file = OutputFile.at(snapshot)) {
                    SnapshotTrailer.write(state::writeDatabase, file.stream());
                    file.finish();
                    warnings.addAll(state.warnings());
                    state.tablesWarning().ifPresent(warnings::add);
                    return Optional.of(new Written(state.point(), warnings));
                } catch (Recovery.UnreachableException unreachable) {
                    // Each attempt asks for a lower revision, so the loop ends.
                    long before = unreachable.before().map(BackupStatus.Point::revision).orElse(below);
                    if (before >= below) {
                        return Optional.empty();
                    }
                    warnings.add(unreachable.getMessage());
                    below = before;
                    point = new RecoveryPoint.Revision(before);
                }
            }
        }

        @Override
        public Optional<ByteString> choices(String name, Limit limit) throws IOException {
            return new ChoiceObjects(open(name)).last(limit::includes);
        }

        private Timeline open(String name) throws IOException {
            return store.open(Timeline.Name.parse(name).orElseThrow(() -> new IOException(name + " is no name of a timeline")));
        }

        @Override
        public void close() throws IOException {
            store.close();
            target.close();
        }
    }
}
