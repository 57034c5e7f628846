package io.tenon.members;

import io.tenon.api.consensus.LogMark;
import io.tenon.simulator.member.Interception;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.SealedBatch;
import io.tenon.spi.storage.StorageEngine;
import java.nio.file.Path;
import java.util.Set;

/** A real engine whose sessions call an interceptor, which may fail or change a commit. */
record InterceptedEngine(StorageEngine engine, Interceptor interceptor) implements StorageEngine {
    private static final Set<String> WRITES = Set.of("commit", "flush", "inUse");

    /** Runs around the calls of a session; methods are given by name. */
    interface Interceptor {
        default void before(String method) {
            // Most calls are not intercepted.
        }

        default void after(String method) {
            // As above.
        }

        /** Returns the batch that is committed instead. */
        default SealedBatch commit(SealedBatch batch, LogMark applied) throws EngineException {
            return batch;
        }
    }

    /** An engine with a point to crash at before and after each write. */
    static InterceptedEngine crashing(StorageEngine engine, CrashPoints crashPoints) {
        return new InterceptedEngine(engine, new Interceptor() {
            @Override
            public void before(String method) {
                if (WRITES.contains(method)) {
                    crashPoints.pass("before the engine's " + method);
                }
            }

            @Override
            public void after(String method) {
                if (WRITES.contains(method)) {
                    crashPoints.pass("after the engine's " + method);
                }
            }
        });
    }

    @Override
    public String id() {
        return engine.id();
    }

    @Override
    public int formatVersion() {
        return engine.formatVersion();
    }

    @Override
    public boolean keepsEtcdDatabase() {
        return engine.keepsEtcdDatabase();
    }

    @Override
    public EngineSession open(Path folder, EngineOptions options) throws EngineException {
        return intercepted(engine.open(folder, options));
    }

    @Override
    public EngineSession openInUse(Path folder, Path etcdDatabase, EngineOptions options) throws EngineException {
        return intercepted(engine.openInUse(folder, etcdDatabase, options));
    }

    private EngineSession intercepted(EngineSession session) {
        return Interception.of(EngineSession.class, session, (method, arguments, target) -> {
            interceptor.before(method);
            if (method.equals("commit")) {
                arguments[0] = interceptor.commit((SealedBatch) arguments[0], (LogMark) arguments[1]);
            }
            Object result = target.call();
            interceptor.after(method);
            return result;
        });
    }

    /** The same batch without the n-th row that it puts into the keyspace. */
    static SealedBatch without(SealedBatch batch, int lost) {
        return new SealedBatch() {
            @Override
            public int operations() {
                return batch.operations();
            }

            @Override
            public long sizeBytes() {
                return batch.sizeBytes();
            }

            @Override
            public void replay(Visitor visitor) {
                int[] rows = {0};
                batch.replay(new Visitor() {
                    @Override
                    public void put(Bucket bucket, byte[] key, byte[] value) {
                        if (bucket != Bucket.KEY || ++rows[0] != lost) {
                            visitor.put(bucket, key, value);
                        }
                    }

                    @Override
                    public void delete(Bucket bucket, byte[] key) {
                        visitor.delete(bucket, key);
                    }
                });
            }
        };
    }
}
