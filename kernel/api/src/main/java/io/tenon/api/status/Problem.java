package io.tenon.api.status;

/**
 * A condition of a member that needs the operator (ADR 101). The kind and the subject identify it; no decision reads the text.
 *
 * @param subject distinguishes the problems of one kind, such as the name of an alarm, a bundle or a target. It stays the same while the problem lasts, and
 *                has no secret
 * @param text    one or more sentences with the cause and the remedy
 */
public record Problem(Kind kind, String subject, String text) {
    /** The part of the member that is affected. */
    public enum Kind {
        /** The cluster has raised an alarm. */
        ALARM,
        /** A part that the member needs is missing or stalled. */
        MISSING,
        /** A disk is full, or nearly so. */
        DISK,
        /** A backup or a scheduled snapshot cannot be made. */
        BACKUP,
        /** The members have different keys for the backup. */
        BACKUP_KEYS,
        /** A protection that is asked for does not run. */
        PROTECTION,
        /** A bundle fails or blocks. */
        FAULT,
        /** A choice has no effect, or members differ. */
        CONFIGURATION
    }
}
