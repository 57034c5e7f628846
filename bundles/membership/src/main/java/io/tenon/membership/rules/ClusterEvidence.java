package io.tenon.membership.rules;

import io.tenon.api.config.ManagedDirectory;
import java.io.IOException;
import java.util.Optional;

/** The places that can tell an applicant of a cluster while no member answers (ADR 52). Used by the thread of the rules; methods may block on a disk. */
public interface ClusterEvidence {
    /** The file in the data directory that has the {@link Sighting}. */
    String SIGHTING_FILE = ManagedDirectory.SIGHTING_FILE;

    /** How this disk has learned that a cluster exists. */
    sealed interface Sighting {

        /**
         * A member has answered, or has run on this disk.
         *
         * @param clusterId 0 if the record is damaged
         */
        record Seen(long clusterId) implements Sighting {
        }

        /** The applicant with this id has answered that it has seen a cluster. */
        record Heard(long witnessId) implements Sighting {
        }
    }

    /** What a place outside the disk says. */
    sealed interface Finding {
        Finding NONE = new None();

        /** The place has no cluster, or is not configured. */
        record None() implements Finding {
        }

        /** The place, given by its path or URL, has a cluster. */
        record Cluster(String place) implements Finding {
        }

        /** The place has not answered. */
        record Unknown(String reason) implements Finding {
        }
    }

    /** Reads the record anew, because an operator may delete it. */
    Optional<Sighting> sighting() throws IOException;

    /** Replaces the record; durable on return. */
    void remember(Sighting sighting) throws IOException;

    /** Removes the record. */
    void forget() throws IOException;

    /** Whether the file of {@code --tenon-founded-file} exists. */
    Finding foundedFile();

    /** Whether the target of the continuous backup has a cluster. Returns the result of a recent listing, and does not wait for the target. */
    Finding backup();

    /**
     * True if the absence of evidence means that no cluster has existed: a place outside the disks would tell of it, or the operator has said so in
     * {@link ManagedDirectory#BOOTSTRAP_FILE}.
     */
    boolean isConclusive();
}
