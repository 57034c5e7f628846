package io.tenon.rollout.member;

import io.tenon.api.Slot;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.deploy.BundleChoices;
import io.tenon.api.deploy.DeployOutcome;
import io.tenon.api.encryption.KeyFlags;
import io.tenon.rollout.peer.PeerTrust;
import io.tenon.rollout.peer.RecordQuery;
import io.tenon.rollout.peer.RecordQuery.PeerReport;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ClusterChoices;
import io.tenon.rollout.record.ClusterRecord;
import io.tenon.spi.node.JoinStep;
import io.tenon.spi.transport.PeerCalls;
import java.io.IOException;
import java.net.URI;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Gives a new member the key that the cluster has chosen, before it joins (ADR 102). It adopts the other choices when it has caught up, and until then it
 * would store all data without encryption. The key of the backup comes too, because an encrypted member refuses a backup without one.
 */
@Component(service = JoinStep.class, immediate = true)
public final class KeyAdoption implements JoinStep {
    private final NodeConfig config;
    private final PeerCalls calls;
    private final BundleChoices choices;

    @Activate
    public KeyAdoption(@Reference NodeConfig config, @Reference(target = Slot.TARGET) PeerCalls calls, @Reference(target = Slot.TARGET) BundleChoices choices) {
        this.config = config;
        this.calls = calls;
        this.choices = choices;
    }

    @Override
    public void beforeJoin(List<URI> peers) throws IOException, InterruptedException {
        Optional<ChoiceSubject> dataKey = KeyFlags.declared().map(KeyFlags::flag).map(ChoiceSubject::setting);
        if (dataKey.isEmpty() || !KeyFlags.source(config).isEmpty()) {
            return;
        }
        List<PeerReport> reports = new RecordQuery(calls, PeerTrust.of(config)).reports(peers).stream()
                .filter(peer -> peer.report().record().exists()).toList();
        Optional<ClusterRecord> newest = reports.stream().filter(peer -> peer.distrust().isEmpty()).map(peer -> peer.report().record())
                .max(Comparator.comparing(ClusterRecord::version));
        if (newest.isPresent()) {
            adopt(newest.get().accepted(), dataKey.get());
            return;
        }
        Optional<String> distrust = reports.stream().filter(peer -> !peer.report().status().values().getOrDefault(dataKey.get(), "").isEmpty())
                .flatMap(peer -> peer.distrust().stream()).findFirst();
        if (distrust.isPresent()) {
            throw new IOException("the cluster may have chosen encryption, but " + distrust.get() + ". Correct that, or give this member a key in --"
                    + dataKey.get().name());
        }
    }

    private void adopt(ClusterChoices accepted, ChoiceSubject dataKey) throws IOException {
        Map<ChoiceSubject, String> chosen = accepted.of(config.name());
        var policy = new MemberPolicy(MemberPolicy.locks(config), false);
        List<ChoiceSubject> keys = TravelRules.KEY_FILES.stream().map(ChoiceSubject::setting)
                .filter(key -> !chosen.getOrDefault(key, "").isEmpty() && policy.refusal(key, Optional.of(chosen.get(key))).isEmpty()).toList();
        if (!keys.contains(dataKey)) {
            return;
        }
        var translation = new ChoiceTranslation(accepted, config.name());
        DeployOutcome outcome = choices.adopt(keys.stream().flatMap(key -> translation.of(key).stream()).toList());
        if (!outcome.isDone()) {
            throw new IOException("the cluster has chosen encryption, and this member stores no data until it has the key: " + outcome.text());
        }
    }
}
