package io.tenon.simulator.backup;

import io.tenon.simulator.world.RandomStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A cluster whose log is a model. Only its members with the flag of the backup are simulated, so it commits entries even if all of those are down. All
 * clusters of a run have the same id, and the same ids of members.
 */
final class ModelCluster {
    static final long ID = 0xc1;

    private final BackupSite site;
    private final TrueHistory history;
    private final ModelClients clients;
    private final List<ModelMember> members = new ArrayList<>();
    private boolean isLost;

    ModelCluster(BackupSite site, TrueHistory history, int size, RandomStream random) {
        this.site = site;
        this.history = history;
        clients = new ModelClients(history, site.world());
        for (int number = 1; number <= size; number++) {
            members.add(new ModelMember(this, number, random.split()));
        }
    }

    BackupSite site() {
        return site;
    }

    TrueHistory history() {
        return history;
    }

    List<ModelMember> members() {
        return members;
    }

    List<BackupProcess> processes() {
        return members.stream().flatMap(member -> member.process().stream()).toList();
    }

    /** Commits requests, and sends their entries to the members. */
    void commit(Consumer<ModelClients> requests) {
        if (!isLost) {
            requests.accept(clients);
            processes().forEach(BackupProcess::replicate);
        }
    }

    /** Ends all members for good. */
    void lose() {
        isLost = true;
        history.lose(site.world().nowNanos());
        members.forEach(ModelMember::kill);
    }

    boolean isLost() {
        return isLost;
    }
}
