package io.tenon.chaos.versus;

import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.tenon.chaos.member.EtcdMethod;
import io.tenon.chaos.member.MemberClient;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/** Counts requests and their errors. Thread-safe. */
final class RequestTally {
    private final BooleanSupplier isInTime;
    private final AtomicInteger sent = new AtomicInteger();
    private final AtomicInteger inTime = new AtomicInteger();
    private final Map<String, Integer> errors = new ConcurrentSkipListMap<>();

    /** @param isInTime true until the end of the schedule */
    RequestTally(BooleanSupplier isInTime) {
        this.isInTime = isInTime;
    }

    <Q extends MessageLite> boolean call(MemberClient client, EtcdMethod<Q, ?> method, Q request, long timeoutMillis) {
        try {
            client.call(method, request, timeoutMillis);
            count(Optional.empty());
            return true;
        } catch (StatusRuntimeException failure) {
            Status.Code code = failure.getStatus().getCode();
            // Without their numbers, messages of one kind count together.
            String reason = code == Status.Code.DEADLINE_EXCEEDED ? code.name() : failure.getMessage().replaceAll("\\d+", "N").replace('\n', ' ');
            count(Optional.of(method.method().substring(method.method().indexOf('/') + 1) + " " + reason));
            return false;
        }
    }

    void count(Optional<String> error) {
        sent.incrementAndGet();
        if (error.isPresent()) {
            errors.merge(error.get(), 1, Integer::sum);
        } else if (isInTime.getAsBoolean()) {
            inTime.incrementAndGet();
        }
    }

    Harm.Requests result() {
        return new Harm.Requests(sent.get(), inTime.get(), new TreeMap<>(errors));
    }
}
