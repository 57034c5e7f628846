package io.tenon.blackbox.rollout;

import com.google.protobuf.MessageLite;
import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import io.tenon.api.call.ClientCall;
import io.tenon.spi.call.CallFilter;
import io.tenon.spi.call.CallPermit;
import io.tenon.spi.http.HttpApi;
import io.tenon.spi.kv.DeleteCheck;
import io.tenon.spi.kv.WriteCheck;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.util.Hashtable;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

/** The bundle {@code trouble}, which runs in a server. It passes its self-check, and makes most mistakes only at a write of {@link #KEY}. */
public final class TroubleBundle implements BundleActivator, WriteCheck, DeleteCheck, CallFilter {
    static final String KEY = "trouble";
    /** Printed at each start, and followed by the mistake. */
    static final String STARTED = "the bundle trouble runs with ";

    private volatile Mistake mistake = Mistake.NONE;

    /** Its manifest names one. */
    enum Mistake { NONE, THROWS, NEVER_ANSWERS, BLOCKS_THREAD, ENDS_PROCESS, REFUSES_PUTS, THROWS_AT_DELETES, ACCEPTS_ONLY_KEY, HIDES_PROBE }

    @Override
    public void start(BundleContext context) {
        mistake = Mistake.valueOf(context.getBundle().getHeaders().get("Mistake"));
        context.registerService(WriteCheck.class, this, null);
        context.registerService(DeleteCheck.class, this, null);
        context.registerService(CallFilter.class, this, null);
        if (mistake == Mistake.HIDES_PROBE) {
            context.registerService(HttpApi.class, (_, _) -> HttpApi.Response.text(404, "a planted mistake"),
                    new Hashtable<>(Map.of("tenon.http.path", "/readyz", "tenon.public", "true")));
        }
        System.out.println(STARTED + mistake);
    }

    @Override
    public void stop(BundleContext context) {
        // The framework unregisters the services.
    }

    @Override
    public Optional<String> checkPut(PutRequest put, CallContext call) {
        boolean isHit = put.getKey().toStringUtf8().equals(KEY);
        if (mistake == Mistake.THROWS && isHit) {
            throw new IllegalStateException("a planted mistake");
        }
        return Optional.of("a planted rule").filter(_ -> mistake == Mistake.REFUSES_PUTS || (mistake == Mistake.ACCEPTS_ONLY_KEY && !isHit));
    }

    @Override
    public boolean admits(MessageLite request, KeyCount keys, CallContext call, Consumer<Refusal> refuse) {
        if (mistake == Mistake.THROWS_AT_DELETES && request instanceof TxnRequest txn
                && txn.getFailureList().stream().anyMatch(RequestOp::hasRequestDeleteRange)) {
            throw new IllegalStateException("a planted mistake");
        }
        return true;
    }

    @Override
    public String name() {
        return "trouble";
    }

    @Override
    public Stage stage() {
        return Stage.LIMIT;
    }

    @Override
    public void admit(ClientCall call, Reply<CallPermit> reply) {
        boolean isHit = call.keys().stream().anyMatch(access -> access.key().toStringUtf8().equals(KEY));
        if (isHit && mistake == Mistake.ENDS_PROCESS) {
            Runtime.getRuntime().halt(1);
        } else if (isHit && mistake == Mistake.BLOCKS_THREAD) {
            new Semaphore(0).acquireUninterruptibly();
        } else if (!isHit || mistake != Mistake.NEVER_ANSWERS) {
            reply.accept(CallPermit.NONE);
        }
    }
}
