package io.tenon.simulator.backup;

import io.tenon.backup.rules.BackupSettings;
import io.tenon.runtime.member.storage.ChangeBuffer;
import io.tenon.simulator.world.RandomStream;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The flags with which a member starts.
 *
 * @param key         its number among those of the {@link BackupReader}; empty without a key file
 * @param bufferBytes the limit of the {@link ChangeBuffer}
 */
record MemberFlags(BackupSettings settings, Optional<Integer> key, long bufferBytes) {
    private static final Duration DELAY = Duration.ofSeconds(2);
    private static final List<Duration> KEEPS = List.of(Duration.ofSeconds(15), Duration.ofSeconds(40), Duration.ofDays(7));

    /** Short times and small parts, so that a run of some minutes has bases, verifications, removals and files of several objects. */
    static MemberFlags drawn(URI url, RandomStream random) {
        // As on a server, a member lists several times before its timeline could expire.
        boolean expiresTimelines = random.happens(0.2);
        BackupSettings.Keep kept = new BackupSettings.Keep(random.of(KEEPS), random.happens(0.1) ? Duration.ofDays(30) : Duration.ZERO, Duration.ZERO,
                Duration.ZERO, expiresTimelines ? Duration.ofSeconds(40) : Duration.ZERO);
        BackupSettings.Tuning tuning = new BackupSettings.Tuning(Duration.ofSeconds(expiresTimelines ? 15 : random.of(List.of(60, 3_600))),
                random.of(List.of(Duration.ofMinutes(2), Duration.ofDays(1))), random.of(List.of(512, 2_048, 1 << 20)));
        BackupSettings settings = new BackupSettings(url, false, DELAY, kept, Duration.ofSeconds(random.of(List.of(12, 30, 6 * 3_600))),
                Duration.ofSeconds(random.of(List.of(0, 45, 24 * 3_600))), tuning);
        return new MemberFlags(settings, Optional.of(0).filter(_ -> random.happens(0.15)), random.of(List.of(1_500L, 6_000L, 1L << 20)));
    }

    /** The defaults of a server. */
    static MemberFlags usual(URI url) {
        return new MemberFlags(new BackupSettings(url, false, DELAY, BackupSettings.Keep.of(Duration.ofDays(7)), Duration.ofHours(6), Duration.ofDays(1),
                BackupSettings.Tuning.DEFAULT), Optional.empty(), 256 << 20);
    }

    MemberFlags withKey(Optional<Integer> other) {
        return new MemberFlags(changed(false, settings.keep()), other, bufferBytes);
    }

    /** The operator turns the encryption off, and says so. */
    MemberFlags plainOnPurpose() {
        return new MemberFlags(changed(true, settings.keep()), Optional.empty(), bufferBytes);
    }

    MemberFlags withOtherKeep(RandomStream random) {
        return withKeep(random.of(KEEPS));
    }

    MemberFlags withKeep(Duration keep) {
        return new MemberFlags(changed(settings.allowsPlain(), BackupSettings.Keep.of(keep)), key, bufferBytes);
    }

    private BackupSettings changed(boolean allowsPlain, BackupSettings.Keep keep) {
        return new BackupSettings(settings.url(), allowsPlain, settings.delay(), keep, settings.baseEvery(), settings.verifyEvery(), settings.tuning());
    }
}
