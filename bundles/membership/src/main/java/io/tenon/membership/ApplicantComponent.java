package io.tenon.membership;

import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.PeersChoice;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import io.tenon.membership.rules.ApplicantRounds;
import io.tenon.spi.discovery.Applicant;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerEndpoint;
import io.tenon.spi.transport.PeerRequest;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/** Runs the rounds of an applicant for as long as the kernel offers one. */
@Component(service = {PeerEndpoint.class, MetricSource.class}, property = Applicant.ENDPOINT + "=true", immediate = true)
public final class ApplicantComponent extends StateEndpoint implements MetricSource {
    private final RulesHost host;
    private final ApplicantRounds rounds;

    @Activate
    public ApplicantComponent(@Reference Applicant applicant, @Reference NodeConfig config, @Reference(target = Slot.TARGET) PeerCalls calls) {
        host = new RulesHost(config, PeersChoice.of(config.flags()).orElseThrow(), calls);
        rounds = new ApplicantRounds(host.surroundings(), applicant);
        rounds.start();
    }

    @Override
    void answer(PeerRequest request, Reply<PeerAnswer> reply) {
        rounds.answer(request, reply);
    }

    @Override
    public void report(MetricSink sink) {
        report(sink, rounds.notice(), host);
    }

    @Deactivate
    void close() {
        host.close();
    }
}
