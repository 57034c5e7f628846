package io.tenon.simulator.backup;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The revisions that the usable files of a timeline determine: those of a base, and of the changes that continue it. All other revisions depend on an object
 * that is damaged, removed, or was never written.
 */
record Coverage(NavigableSet<Long> revisions) {

    /** Counts no damaged object. */
    static Coverage of(SimulatedTarget target, String timeline) {
        return of(target, timeline, _ -> false);
    }

    /** @param seemsIntact the damaged objects that count as they were before their damage */
    static Coverage of(SimulatedTarget target, String timeline, Predicate<String> seemsIntact) {
        Predicate<String> isUsable = name -> target.damaged().containsKey(name) ? seemsIntact.test(name) : target.objects().containsKey(name);
        List<StoredFile> files = Stream.concat(within(target.objects(), timeline).stream(),
                        within(target.damaged(), timeline).stream().map(SimulatedTarget.Damaged::intact)).flatMap(stored -> stored.file().stream())
                .filter(file -> isUsable.test(file.name()) && file.parts().stream().allMatch(isUsable))
                .sorted(Comparator.comparingLong(StoredFile::index)).toList();
        NavigableSet<Long> revisions = new TreeSet<>();
        long reachedIndex = -1;
        for (StoredFile base : files) {
            if (base.isBase() && base.index() > reachedIndex) {
                StoredFile end = base;
                for (StoredFile file : files) {
                    end = file.hasChanges() && file.fromIndex() <= end.index() && file.index() > end.index() ? file : end;
                }
                LongStream.rangeClosed(base.revision(), end.revision()).forEach(revisions::add);
                reachedIndex = end.index();
            }
        }
        return new Coverage(revisions);
    }

    static <T> Collection<T> within(NavigableMap<String, T> objects, String timeline) {
        return objects.subMap(timeline + "/", timeline + "0").values();
    }

    boolean has(long revision) {
        return revisions.contains(revision);
    }
}
