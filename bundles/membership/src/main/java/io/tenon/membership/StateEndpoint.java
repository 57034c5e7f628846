package io.tenon.membership;

import io.tenon.api.Reply;
import io.tenon.api.metrics.MetricSink;
import io.tenon.membership.rules.MemberRounds;
import io.tenon.membership.rules.Notice;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerEndpoint;
import io.tenon.spi.transport.PeerRequest;
import java.util.List;

/** The path on the peer port at which a process tells its state. It changes nothing. Thread-safe. */
abstract class StateEndpoint implements PeerEndpoint {
    private static final int NO_SUCH_METHOD = 405;

    @Override
    public final List<String> paths() {
        return List.of(MemberRounds.PATH);
    }

    @Override
    public final int mostBodyBytes() {
        return 0;
    }

    @Override
    public final void handle(PeerRequest request, Reply<PeerAnswer> reply) {
        if (request.method().equals("GET")) {
            answer(request, reply);
        } else {
            reply.accept(PeerAnswer.text(NO_SUCH_METHOD, "Method Not Allowed"));
        }
    }

    abstract void answer(PeerRequest request, Reply<PeerAnswer> reply);

    static void report(MetricSink sink, Notice notice, RulesHost host) {
        sink.gauge("tenon_membership_needs_operator", "1 while managed membership waits for a person; the log says why.",
                notice.needsOperator() || host.hasFailed() ? 1 : 0);
    }
}
