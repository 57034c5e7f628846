package io.tenon.edge.json;

import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import io.tenon.api.config.Compat;
import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.LeaderView;
import io.tenon.api.consensus.Stall;
import io.tenon.api.kv.RangeResult;
import io.tenon.api.maintenance.LocalHealth;
import io.tenon.wire.etcdserverpb.AlarmMember;
import io.tenon.wire.etcdserverpb.AlarmType;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import io.tenon.wire.etcdserverpb.StatusResponse;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A node whose health the test decides; tests do not change its data. */
public final class FakeHealthNode implements LeaderView, LocalHealth {
    volatile Optional<String> version = Optional.of("3.5.0");
    volatile List<AlarmType> alarms = List.of();
    volatile boolean leaderKnown = true;
    volatile List<Stall> stalls = List.of();
    volatile Optional<Stall> hang = Optional.empty();
    /** The refusal of ranges and of the status. */
    volatile Optional<Refusal> refusal = Optional.empty();

    /** The configuration of a node with a free client port, open to all hosts and web pages, and with the smallest limit for requests. */
    public static NodeConfig config(Compat compat) {
        return Flags.parse(Map.of("tenon-compat", compat.minorVersion(), "max-request-bytes", "1", "cors", "*", "host-whitelist", "*",
                "listen-client-urls", "http://127.0.0.1:0", "advertise-client-urls", "http://127.0.0.1:2379"));
    }

    /** This node as one of its services, without the methods that no test needs. */
    <T> T as(Class<T> service) {
        return service.cast(Proxy.newProxyInstance(service.getClassLoader(), new Class<?>[] {service}, (_, method, arguments) ->
                FakeHealthNode.class.getMethod(method.getName(), method.getParameterTypes()).invoke(this, arguments)));
    }

    private <T> void answer(Reply<T> reply, T answer) {
        refusal.ifPresentOrElse(reply::refuse, () -> reply.accept(answer));
    }

    public Optional<String> clusterVersion() {
        return version;
    }

    @Override
    public boolean hasLeader() {
        return leaderKnown;
    }

    @Override
    public boolean isLearner() {
        return false;
    }

    public void status(CallContext context, Reply<StatusResponse> reply) {
        answer(reply, StatusResponse.newBuilder().setStorageVersion("3.6.0").build());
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
