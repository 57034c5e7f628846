package com.example.app;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.Client;
import io.tenon.embedded.Tenon;
import io.tenon.embedded.TenonTest;
import org.junit.jupiter.api.Test;

@TenonTest(members = 3)
class JobLocksTest {

    @Test
    void lockIsFreeAfterLeaseExpires(Tenon etcd) {
        try (Client client = Client.builder().endpoints(etcd.endpoint()).build()) {
            JobLocks locks = new JobLocks(client);
            assertTrue(locks.tryLock("report", ofHours(1)));
            etcd.clock().advance(ofMinutes(59));
            assertFalse(locks.tryLock("report", ofHours(1)));
            etcd.clock().advance(ofMinutes(2));
            assertTrue(locks.tryLock("report", ofHours(1)));
        }
    }

    @Test
    void lockOutlivesTheLeader(Tenon etcd) {
        try (Client client = Client.builder().endpoints(etcd.endpoint()).build()) {
            assertTrue(new JobLocks(client).tryLock("report", ofHours(1)));
        }
        etcd.leader().kill();
        try (Client client = Client.builder().endpoints(etcd.leader().endpoint()).build()) {
            assertFalse(new JobLocks(client).tryLock("report", ofHours(1)));
        }
    }
}
