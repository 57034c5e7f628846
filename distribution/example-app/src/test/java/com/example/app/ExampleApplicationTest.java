package com.example.app;

import static java.time.Duration.ofHours;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.embedded.Tenon;
import io.tenon.embedded.TenonTest;
import org.junit.jupiter.api.RepeatedTest;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@TenonTest
@SpringBootTest(properties = "etcd.endpoints=${tenon.endpoints}")
class ExampleApplicationTest {
    @Autowired
    private JobLocks locks;

    /** The second run has the same client, and finds the lock of the first one gone. */
    @RepeatedTest(2)
    void beansUseTheClusterOfTheTest(Tenon etcd) {
        assertTrue(locks.tryLock("report", ofHours(1)));
        assertFalse(locks.tryLock("report", ofHours(1)));
        etcd.clock().advance(ofHours(1));
        assertTrue(locks.tryLock("report", ofHours(1)));
    }
}
