package io.tenon.api.status;

import java.util.Objects;
import java.util.Optional;

/**
 * A condition of a member that needs the operator (ADR 101). The kind and the subject identify it; no decision reads the text.
 *
 * @param subject distinguishes the problems of one kind, such as the name of an alarm, a bundle or a target. It stays the same while the problem lasts, and
 *                has no secret
 * @param text    one or more sentences with the cause and the remedy
 * @param bundle  the name of the bundle that it concerns, as the shell shows it. If a source names none, the kernel fills in the source's bundle
 * @param lack    the parts of the text, if the problem is a missing part
 */
public record Problem(Kind kind, String subject, String text, Optional<String> bundle, Optional<Lack> lack) {
    /** The part of the member that is affected. Later versions may add constants. */
    public enum Kind {
        /** The cluster has raised an alarm. */
        ALARM,
        /** A part that the member needs is missing or stalled. */
        MISSING,
        /** The member's data differ from those of other members. */
        DATA,
        /** A disk is full, or nearly so. */
        DISK,
        /** The state nears its part of the heap. */
        MEMORY,
        /** A backup or a scheduled snapshot cannot be made. */
        BACKUP,
        /** The members have different keys for the backup, although their flags name the same file. */
        BACKUP_KEYS,
        /** A protection that is asked for does not run. */
        PROTECTION,
        /** A bundle fails or blocks. */
        FAULT,
        /** A choice has no effect, or members differ. */
        CONFIGURATION
    }

    /** Refuses null, so that the mistake fails its source, and not the readers of the list. */
    public Problem {
        Objects.requireNonNull(kind, "kind");
        Objects.requireNonNull(subject, "subject");
        Objects.requireNonNull(text, "text");
        Objects.requireNonNull(bundle, "bundle");
        Objects.requireNonNull(lack, "lack");
    }

    /** A problem of the bundle that reports it. */
    public Problem(Kind kind, String subject, String text) {
        this(kind, subject, text, Optional.empty(), Optional.empty());
    }

    /** A missing part, whose name is the subject. */
    public static Problem of(Kind kind, Lack lack) {
        // A bundle may have passed the message of an exception that has none.
        String reason = lack.reason() == null ? "" : ": " + lack.reason();
        return new Problem(kind, String.valueOf(lack.missing()), "the member lacks " + lack.missing() + reason, Optional.empty(), Optional.of(lack));
    }

    /** This problem as one of the named bundle. */
    public Problem ofBundle(String name) {
        return new Problem(kind, subject, text, Optional.of(name), lack);
    }
}
