package io.tenon.simulator.backup;

import static io.tenon.simulator.backup.BackupWorld.SECOND;

import io.tenon.simulator.check.Violation;
import java.time.Duration;
import java.util.Arrays;
import java.util.OptionalLong;

/**
 * Once the target lists an encrypted timeline, no member uploads rows in plain text unless its flag allows that. A member that was already running then cannot
 * know of that timeline at once: it has until a peer with the key has been reachable for some seconds, or until its next listing. Source: ADR 51.
 */
final class NoPlainText {
    /** The place of the byte that names the cipher of an object; 0 is none. */
    private static final int CIPHER_OFFSET = 5;
    private static final long NOTICE_NANOS = 5 * SECOND;

    private final BackupWorld world;
    private final SimulatedTarget target;

    NoPlainText(BackupWorld world, SimulatedTarget target) {
        this.world = world;
        this.target = target;
    }

    void onPut(BackupProcess by, String name, byte[] content) {
        boolean hasRows = name.contains("/parts/") && !Arrays.equals(content, new byte[content.length])
                || StoredFile.parse(name).filter(file -> file.isBase() || file.hasChanges()).isPresent();
        OptionalLong encryptedNanos = target.objects().subMap("timelines/", "timelines0").entrySet().stream().filter(entry -> entry.getKey().contains("-key"))
                .mapToLong(entry -> entry.getValue().atNanos()).min();
        if (!hasRows || encryptedNanos.isEmpty()) {
            return;
        }
        if (content[CIPHER_OFFSET] != 0) {
            world.count("check: encrypted upload");
        } else if (by.flags().settings().allowsPlain()) {
            world.count("check: plain upload that the operator has allowed");
        } else if (by.flags().key().isEmpty() && mayNotKnow(by, encryptedNanos.getAsLong())) {
            world.count("excused: plain upload of a member that ran before the encryption");
        } else {
            world.report(new Violation("NoPlainText", "%s uploads %s in plain text, %s after an encrypted timeline began".formatted(by.name(), name,
                    Duration.ofNanos(world.nowNanos() - encryptedNanos.getAsLong()))));
        }
    }

    private boolean mayNotKnow(BackupProcess plain, long encryptedNanos) {
        long calmNanos = world.nowNanos() - Math.max(encryptedNanos, world.disturbedUntilNanos());
        boolean hasPeerWithKey = plain.member().cluster().processes().stream().anyMatch(peer -> peer.flags().key().isPresent()
                && peer.status().timeline().isPresent() && world.nowNanos() - peer.startNanos() > NOTICE_NANOS);
        return plain.startNanos() <= encryptedNanos
                && calmNanos < NOTICE_NANOS + (hasPeerWithKey ? 0 : plain.flags().settings().tuning().listEvery().toNanos());
    }
}
