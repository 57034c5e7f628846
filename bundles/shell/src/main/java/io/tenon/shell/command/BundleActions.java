package io.tenon.shell.command;

import io.tenon.api.NodeTimeoutException;
import io.tenon.api.RefusedException;
import io.tenon.api.ReplyFuture;
import io.tenon.api.Slot;
import io.tenon.api.auth.NodeOwner;
import io.tenon.api.cluster.Cluster;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.deploy.BundleChoices;
import io.tenon.api.deploy.BundleChoices.Origin;
import io.tenon.api.deploy.BundleName;
import io.tenon.api.deploy.DeployOutcome;
import io.tenon.api.deploy.PlannedBundle;
import io.tenon.api.deploy.PlannedBundle.RunState;
import io.tenon.api.disk.DurableFiles;
import io.tenon.shell.client.StoppedShell;
import io.tenon.spi.transport.PeerLinks;
import io.tenon.wire.etcdserverpb.Member;
import io.tenon.wire.etcdserverpb.MemberListRequest;
import io.tenon.wire.etcdserverpb.MemberListResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Has the kernel change bundles, after a warning if the member needs them. Tenon's commands and those of Felix share it. Thread-safe. */
@Component(service = BundleActions.class, immediate = true)
public final class BundleActions {
    private static final long MEMBERS_TIMEOUT_SECONDS = 1;
    private static final String SHELL = "io.tenon.shell";
    static final String GOGO = "org.apache.felix.gogo.runtime";
    private static final Logger LOG = LoggerFactory.getLogger(BundleActions.class);

    private final BundleChoices choices;
    private final Cluster cluster;
    private final PeerLinks links;
    private final Path shellMarker;

    @Activate
    public BundleActions(@Reference NodeConfig config, @Reference(target = Slot.TARGET) BundleChoices choices,
                         @Reference(target = Slot.TARGET) Cluster cluster, @Reference(target = Slot.TARGET) PeerLinks links) {
        this.choices = choices;
        this.cluster = cluster;
        this.links = links;
        shellMarker = config.dataDirectory().resolve(StoppedShell.MARKER);
        removeOutdatedMarker();
    }

    /** After a kept stop, the marker is needed again at each start. */
    private void removeOutdatedMarker() {
        try {
            if (Files.exists(shellMarker) && plan().find(SHELL).filter(bundle -> bundle.afterRestart().state() == RunState.RUNNING).isPresent()) {
                Files.deleteIfExists(shellMarker);
            }
        } catch (IOException failure) {
            LOG.warn("the marker of the stopped shell cannot be removed file=\"{}\" reason=\"{}\"", shellMarker, failure.getMessage());
        }
    }

    BundleChoices choices() {
        return choices;
    }

    BundlePlan plan() {
        return new BundlePlan(choices.bundles());
    }

    /** Also answers on a member that lacks a part. */
    StopImpact impact() throws InterruptedException {
        ReplyFuture<MemberListResponse> reply = ReplyFuture.begin(to -> cluster.memberList(MemberListRequest.getDefaultInstance(), NodeOwner.READER, to));
        try {
            MemberListResponse list = reply.await(MEMBERS_TIMEOUT_SECONDS);
            List<Long> voters = list.getMembersList().stream().filter(member -> !member.getIsLearner()).map(Member::getID).toList();
            List<Long> others = voters.stream().filter(id -> id != list.getHeader().getMemberId()).toList();
            return new StopImpact(others.size() < voters.size() ? StopImpact.Vote.VOTER : StopImpact.Vote.LEARNER, others.size(),
                    (int) others.stream().filter(id -> links.connectedForNanos(id).isPresent()).count());
        } catch (RefusedException | NodeTimeoutException unanswered) {
            return StopImpact.UNKNOWN_CLUSTER;
        } finally {
            reply.answer().cancel(false);
        }
    }

    static boolean runsShell(Bundle bundle) {
        return List.of(SHELL, GOGO).contains(BundleInfo.symbolicName(bundle));
    }

    /** Empty if the stop is harmless. */
    static String stopWarning(Bundle bundle, BundlePlan plan, StopImpact impact) {
        if (bundle.getBundleId() == 0) {
            return impact.warningOfShutdown();
        }
        if (bundle.getState() != Bundle.ACTIVE) {
            return "";
        }
        return runsShell(bundle) ? "This closes all sessions of tenon shell and tenon console. The next run of either starts the shell again."
                : plan.of(bundle).map(impact::warning).orElse("");
    }

    /** Returns if the bundle may be stopped; see {@link CommandArguments#confirm}. */
    void confirmStop(CommandArguments arguments, Bundle bundle) throws BundleException, InterruptedException {
        if (BundleInfo.symbolicName(bundle).equals(GOGO)) {
            throw new BundleException(GOGO + " is not stopped, because it runs this command; 'stop shell' closes the shell");
        }
        BundlePlan plan = settledPlan(bundle);
        if (!stopWarning(bundle, plan, StopImpact.UNKNOWN_CLUSTER).isEmpty()) {
            arguments.confirm(stopWarning(bundle, plan, impact()));
        }
    }

    /** Starts an installed or an available bundle, and returns it. */
    Bundle start(CommandArguments arguments, BundleArgument bundles, String word, Origin origin) throws BundleException {
        Optional<Bundle> installed = bundles.find(arguments, word);
        if (installed.isPresent()) {
            start(installed.get(), origin);
            return installed.get();
        }
        List<BundleName> available = plan().available().stream().map(PlannedBundle::name).toList();
        BundleName name = available.stream().filter(one -> one.isCalled(word)).findFirst().orElseThrow(() -> bundles.unknown(arguments, word, available));
        require(choices.start(name.symbolicName(), origin));
        return bundles.require(arguments, name.symbolicName());
    }

    void start(Bundle bundle, Origin origin) throws BundleException {
        if (isUnsupervised(bundle, origin)) {
            bundle.start();
        } else {
            require(choices.start(BundleInfo.symbolicName(bundle), origin));
        }
    }

    /** Stops a bundle after {@link #confirmStop}. */
    void stop(CommandArguments arguments, Bundle bundle, Origin origin) throws BundleException {
        if (runsShell(bundle)) {
            try {
                DurableFiles.replace(shellMarker, SHELL.getBytes(StandardCharsets.UTF_8));
            } catch (IOException failure) {
                throw new BundleException("the shell is not stopped, because it could not be started again without " + shellMarker + ": " + failure, failure);
            }
            arguments.keepConnection();
        }
        if (isUnsupervised(bundle, origin)) {
            bundle.stop();
        } else {
            require(choices.stop(BundleInfo.symbolicName(bundle), origin));
        }
    }

    void uninstall(Bundle bundle) throws BundleException {
        if (isUnsupervised(bundle, Origin.TEMPORARY)) {
            bundle.uninstall();
        } else {
            require(choices.uninstall(BundleInfo.symbolicName(bundle)));
        }
    }

    /** True for the framework, and for a bundle that other code has installed. */
    private boolean isUnsupervised(Bundle bundle, Origin origin) throws BundleException {
        return !origin.isKept() && settledPlan(bundle).of(bundle).isEmpty() && bundle.getState() != Bundle.UNINSTALLED;
    }

    /** The plan for a decision about a bundle, whose deployment may be under way. The stop of the framework waits for nothing. */
    private BundlePlan settledPlan(Bundle bundle) throws BundleException {
        if (bundle.getBundleId() != 0) {
            require(choices.awaitChanges());
        }
        return plan();
    }

    /** Returns the text of a change that was made, and throws that of any other. */
    static String require(DeployOutcome outcome) throws BundleException {
        if (!outcome.isDone()) {
            throw new BundleException(outcome.text());
        }
        return outcome.text();
    }
}
