package io.tenon.membership;

import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import io.tenon.membership.rules.ApplicantRounds;
import io.tenon.membership.rules.PeersChoice;
import io.tenon.spi.backup.BackedUpClusters;
import io.tenon.spi.discovery.Applicant;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerEndpoint;
import io.tenon.spi.transport.PeerRequest;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** Runs the rounds of an applicant for as long as the kernel offers one. The applicant is optional, because a running member lacks nothing without it. */
@Component(service = {}, immediate = true)
public final class ApplicantComponent {
    private final BundleContext bundles;
    private final NodeConfig config;
    private final PeerCalls calls;
    /** The launcher offers it as a function of JDK types, because bundles do not share its classes. An embedded member has no launcher. */
    private final Optional<Consumer<Path>> launcher;
    /** Guarded by this object. */
    private final Map<Applicant, Runnable> ends = new HashMap<>();
    @Reference(policyOption = ReferencePolicyOption.GREEDY)
    private volatile List<BackedUpClusters> backups = List.of();

    @Activate
    public ApplicantComponent(BundleContext bundles, @Reference NodeConfig config, @Reference(target = Slot.TARGET) PeerCalls calls,
                              @Reference(target = "(tenon.recovered.start=true)") Optional<Consumer<Path>> launcher) {
        this.launcher = launcher;
        this.bundles = bundles;
        this.config = config;
        this.calls = calls;
    }

    /** The rounds begin when the transport has opened the port, so that this process answers its own first question. */
    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    synchronized void bindApplicant(Applicant applicant) {
        RulesHost host = new RulesHost(config, PeersChoice.of(config.flags()).orElseThrow(), calls);
        BackupLookup backup = new BackupLookup(config.flags(), () -> backups.stream().findFirst(),
                work -> Thread.ofPlatform().daemon().name("tenon-membership-backup").start(work), host::nowNanos);
        RecoverProcess.deleteAttempts(config);
        Optional<RecoverProcess> recovery = FoundFrom.of(config).map(from -> new RecoverProcess(config, from, launcher));
        ApplicantRounds rounds = new ApplicantRounds(host.surroundings(), applicant, EvidenceFiles.of(config, backup), recovery.map(Function.identity()));
        ServiceRegistration<?> endpoint = bundles.registerService(new String[] {PeerEndpoint.class.getName(), MetricSource.class.getName()},
                new ApplicantEndpoint(rounds, host), new Hashtable<>(Map.of(Applicant.ENDPOINT, true)));
        ends.put(applicant, () -> {
            endpoint.unregister();
            host.close();
            recovery.ifPresent(RecoverProcess::close);
        });
        rounds.start();
    }

    synchronized void unbindApplicant(Applicant applicant) {
        Optional.ofNullable(ends.remove(applicant)).ifPresent(Runnable::run);
    }

    private static final class ApplicantEndpoint extends StateEndpoint implements MetricSource {
        private final ApplicantRounds rounds;
        private final RulesHost host;

        ApplicantEndpoint(ApplicantRounds rounds, RulesHost host) {
            this.rounds = rounds;
            this.host = host;
        }

        @Override
        void answer(PeerRequest request, Reply<PeerAnswer> reply) {
            rounds.answer(request, reply);
        }

        @Override
        public void report(MetricSink sink) {
            report(sink, rounds.notice(), host);
        }
    }
}
