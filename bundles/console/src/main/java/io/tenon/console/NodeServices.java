package io.tenon.console;

import io.tenon.api.Slot;
import io.tenon.api.auth.Auth;
import io.tenon.api.auth.Gate;
import io.tenon.api.call.ClientCalls;
import io.tenon.api.cluster.Cluster;
import io.tenon.api.cluster.Reconfiguration;
import io.tenon.api.command.OperatorCommands;
import io.tenon.api.comparison.MemberComparison;
import io.tenon.api.config.LiveFlags;
import io.tenon.api.config.LogLevels;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.contract.Contracts;
import io.tenon.api.deploy.BundleChoices;
import io.tenon.api.deploy.Deployments;
import io.tenon.api.history.KeyRecovery;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.maintenance.Maintenance;
import io.tenon.api.proposal.Proposals;
import io.tenon.api.request.RequestMemory;
import io.tenon.api.status.StatusBoard;
import io.tenon.api.swap.EngineSwaps;
import io.tenon.api.watch.Watches;
import io.tenon.console.node.BundleChanges;
import io.tenon.console.node.ClusterOverview;
import io.tenon.console.node.FlagList;
import io.tenon.spi.transport.PeerCalls;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** The services of the node that the console calls: the same that the shell and the edges call. */
@Component(service = NodeServices.class)
public final class NodeServices {
    final NodeConfig config;
    final BundleContext bundles;
    final OperatorCommands commands;
    final ClusterOverview.Services overview;
    final FlagList flags;
    final KeyValues keys;
    final Watches watches;
    final KeyRecovery recovery;
    final Auth auth;
    final Gate gate;
    final Proposals proposals;
    final BundleChanges.Services changes;
    final EngineSwaps swaps;
    final RequestMemory memory;
    final ClientCalls calls;

    @Activate
    public NodeServices(BundleContext bundles, @Reference NodeConfig config, @Reference(target = Slot.TARGET) Contracts contracts,
                        @Reference(target = Slot.TARGET) KeyValues keys, @Reference(target = Slot.TARGET) Watches watches,
                        @Reference(target = Slot.TARGET) Auth auth, @Reference(target = Slot.TARGET) Gate gate,
                        @Reference(target = Slot.TARGET) Proposals proposals, @Reference(target = Slot.TARGET) Reconfiguration consensus,
                        @Reference(target = Slot.TARGET) Deployments deployments, @Reference(target = Slot.TARGET) EngineSwaps swaps,
                        @Reference(target = Slot.TARGET) RequestMemory memory, @Reference(target = Slot.TARGET) StatusBoard board,
                        @Reference(target = Slot.TARGET) Cluster cluster, @Reference(target = Slot.TARGET) Maintenance maintenance,
                        @Reference(target = Slot.TARGET) PeerCalls peers, @Reference(target = Slot.TARGET) LiveFlags live,
                        @Reference(target = Slot.TARGET) LogLevels log, @Reference(target = Slot.TARGET) ClientCalls calls,
                        @Reference(target = Slot.TARGET) BundleChoices choices) {
        this.config = config;
        this.bundles = bundles;
        commands = contracts.slot(OperatorCommands.class);
        MemberComparison comparison = contracts.slot(MemberComparison.class);
        overview = new ClusterOverview.Services(board, cluster, maintenance, consensus, comparison, peers);
        flags = new FlagList(config, live, log);
        this.keys = keys;
        this.watches = watches;
        recovery = contracts.slot(KeyRecovery.class);
        this.auth = auth;
        this.gate = gate;
        this.proposals = proposals;
        changes = new BundleChanges.Services(deployments, choices, commands);
        this.swaps = swaps;
        this.memory = memory;
        this.calls = calls;
    }
}
