package io.tenon.membership;

import io.tenon.api.NodeControl;
import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import io.tenon.api.status.Problem;
import io.tenon.api.status.ProblemSource;
import io.tenon.membership.rules.MemberChange;
import io.tenon.membership.rules.MemberRounds;
import io.tenon.membership.rules.Notice;
import io.tenon.membership.rules.PeersChoice;
import io.tenon.membership.rules.StopGuard;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerEndpoint;
import io.tenon.spi.transport.PeerRequest;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/**
 * Runs the rounds of a member. It is there before the peer port opens, so that this process never looks like one without the bundle. Without
 * {@code --tenon-peers} it does look like one.
 */
@Component(service = {PeerEndpoint.class, MetricSource.class, ProblemSource.class, MemberComponent.class}, immediate = true)
public final class MemberComponent extends StateEndpoint implements MetricSource, ProblemSource {
    private static final int NOT_FOUND = 404;

    private final KernelMember member;
    private final Optional<RulesHost> host;
    private final Optional<MemberRounds> rounds;
    private final Optional<StopGuard> guard;

    @Activate
    public MemberComponent(@Reference NodeConfig config, @Reference(target = Slot.TARGET) PeerCalls calls, @Reference KernelMember member,
                           @Reference(target = Slot.TARGET) NodeControl node) {
        this.member = member;
        host = PeersChoice.of(config.flags()).map(choice -> new RulesHost(config, choice, calls));
        rounds = host.map(present -> new MemberRounds(present.surroundings(), member, new RecordFiles(config.dataDirectory(), present::runBlocking)));
        rounds.flatMap(MemberRounds::refusal).ifPresent(refusal -> node.fail(refusal.text()));
        rounds.ifPresent(MemberRounds::start);
        rounds.ifPresent(present -> {
            OperatorFiles files = new OperatorFiles(config.dataDirectory(), present::exclude);
            host.orElseThrow().repeat(() -> files.check(present.standing()));
        });
        guard = rounds.map(present -> new StopGuard(host.orElseThrow().surroundings(), member, present));
    }

    Optional<StopGuard> guard() {
        return guard;
    }

    @Override
    void answer(PeerRequest request, Reply<PeerAnswer> reply) {
        rounds.ifPresentOrElse(present -> present.answer(request, reply), () -> reply.accept(PeerAnswer.text(NOT_FOUND, "404 page not found")));
    }

    @Override
    public void report(MetricSink sink) {
        if (rounds.isPresent() && member.progress().isPresent()) {
            Notice stop = guard.orElseThrow().notice();
            report(sink, stop.needsOperator() ? stop : rounds.get().notice(), host.orElseThrow());
            sink.gauge("tenon_membership_stop_delayed", "1 while this member delays its stop, because the quorum needs it.", stop.text().isEmpty() ? 0 : 1);
            for (MemberChange.Kind kind : MemberChange.Kind.values()) {
                sink.counter("tenon_membership_changes_total", "Changes of the members that this member has made.", rounds.get().count(kind),
                        "change", kind.name().toLowerCase(Locale.ROOT));
            }
        }
    }

    @Override
    public List<Problem> problems() {
        Optional<String> reason = host.filter(RulesHost::hasFailed).map(_ -> "its rules have failed; the log says why")
                .or(() -> rounds.map(MemberRounds::notice).filter(Notice::needsOperator).map(Notice::text));
        return reason.map(text -> new Problem(Problem.Kind.MISSING, "membership", "membership needs an operator: " + text)).stream().toList();
    }

    @Deactivate
    void close() {
        host.ifPresent(RulesHost::close);
    }
}
