package com.example.app;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** Lets one worker at a time run a job. The lock of a worker that has died ends with its lease. */
public class JobLocks {
    private final Client etcd;

    public JobLocks(Client etcd) {
        this.etcd = etcd;
    }

    /** True if the caller now has the job for this time. */
    public boolean tryLock(String job, Duration time) {
        ByteSequence key = ByteSequence.from("/jobs/" + job, StandardCharsets.UTF_8);
        long lease = etcd.getLeaseClient().grant(time.toSeconds()).join().getID();
        return etcd.getKVClient().txn().If(new Cmp(key, Cmp.Op.EQUAL, CmpTarget.version(0)))
                .Then(Op.put(key, ByteSequence.EMPTY, PutOption.builder().withLeaseId(lease).build())).commit().join().isSucceeded();
    }
}
