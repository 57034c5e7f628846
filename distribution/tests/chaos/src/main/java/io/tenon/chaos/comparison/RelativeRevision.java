package io.tenon.chaos.comparison;

import java.util.List;

/** A revision, given by its distance from a known one. */
record RelativeRevision(Since since, long distance) implements RequestTemplate<Long> {
    private static final List<RelativeRevision> WRONG = List.of(new RelativeRevision(Since.NOW, 1), new RelativeRevision(Since.NOW, 1_000_000),
            new RelativeRevision(Since.COMPACTION, -1),
            new RelativeRevision(Since.ZERO, 1), new RelativeRevision(Since.ZERO, -1), new RelativeRevision(Since.ZERO, Long.MIN_VALUE),
            new RelativeRevision(Since.ZERO, Long.MAX_VALUE));
    private static final RelativeRevision UNSET = new RelativeRevision(Since.ZERO, 0);

    private enum Since {
        ZERO,
        COMPACTION,
        NOW
    }

    /** No revision, or a readable one. */
    static RelativeRevision readable(RequestValues random) {
        return random.percent(60) ? UNSET : random.percent(20) ? new RelativeRevision(Since.COMPACTION, 0) : new RelativeRevision(Since.NOW, -random.below(6));
    }

    /** A compacted revision, if there was a compaction, or a future one. */
    static RelativeRevision unreadable(RequestValues random) {
        return random.one(new RelativeRevision(Since.COMPACTION, -1), new RelativeRevision(Since.NOW, 1));
    }

    /** Any revision, also a compacted or a future one. */
    static RelativeRevision any(RequestValues random) {
        return random.percent(25) ? random.one(WRONG) : readable(random);
    }

    @Override
    public Long in(ClusterValues clusterValues) {
        return switch (since) {
            case ZERO -> distance;
            // Revisions before the compaction cannot be read; a distance of a few revisions may reach them.
            case NOW -> distance > 0 ? clusterValues.revision() + distance : Math.max(clusterValues.revision() + distance, clusterValues.compacted());
            case COMPACTION -> Math.max(0, clusterValues.compacted() + distance);
        };
    }
}
