package io.tenon.backup.rules;

import java.util.Optional;

/**
 * What holds back uploads and removals, beside the present flags.
 *
 * @param keys       empty until each peer has been asked once; the member joins no timeline before
 * @param formerKeep present while a shorter retention waits
 */
public record Restrictions(Optional<MemberKeys> keys, Optional<BackupSettings.Keep> formerKeep) {
    /** Only the flags count. */
    public static final Restrictions NONE = new Restrictions(Optional.of(MemberKeys.ALONE), Optional.empty());
    /** The member neither uploads nor removes. */
    public static final Restrictions UNKNOWN = new Restrictions(Optional.empty(), Optional.empty());
}
