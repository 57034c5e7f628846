package io.tenon.listener.probe;

import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import io.tenon.api.consensus.LeaderView;
import io.tenon.api.consensus.Stall;
import io.tenon.api.kv.RangeResult;
import io.tenon.api.maintenance.LocalHealth;
import io.tenon.wire.etcdserverpb.AlarmMember;
import io.tenon.wire.etcdserverpb.AlarmType;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;

/** A node whose health the test decides; tests do not change its data. */
public final class FakeHealthNode implements LeaderView, LocalHealth {
    volatile List<AlarmType> alarms = List.of();
    volatile boolean leaderKnown = true;
    volatile List<Stall> stalls = List.of();
    volatile Optional<Stall> hang = Optional.empty();
    /** The refusal of ranges. */
    volatile Optional<Refusal> refusal = Optional.empty();

    /** This node as one of its services, without the methods that no test needs. */
    <T> T as(Class<T> service) {
        return service.cast(Proxy.newProxyInstance(service.getClassLoader(), new Class<?>[] {service}, (_, method, arguments) ->
                FakeHealthNode.class.getMethod(method.getName(), method.getParameterTypes()).invoke(this, arguments)));
    }

    private <T> void answer(Reply<T> reply, T answer) {
        refusal.ifPresentOrElse(reply::refuse, () -> reply.accept(answer));
    }

    @Override
    public boolean hasLeader() {
        return leaderKnown;
    }

    @Override
    public boolean isLearner() {
        return false;
    }

    @Override
    public List<AlarmMember> activeAlarms() {
        return alarms.stream().map(type -> AlarmMember.newBuilder().setMemberID(5).setAlarm(type).build()).toList();
    }

    @Override
    public List<Stall> stalls() {
        return stalls;
    }

    @Override
    public Optional<Stall> hang() {
        return hang;
    }

    public void range(RangeRequest request, CallContext context, Reply<RangeResult> reply) {
        answer(reply, new RangeResult(ResponseHeader.getDefaultInstance(), List.of(), false, 0));
    }

    @Override
    public boolean isLogStalled() {
        return false;
    }
}
