package io.tenon.runtime.member.bootstrap;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.cluster.MemberJson;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.ConfChange;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.HardState;
import io.tenon.runtime.member.apply.ConfChangeParser;
import io.tenon.spi.log.LogBeginning;
import io.tenon.spi.log.LogIdentity;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The first entries of a new cluster: one configuration change per member, in term 1, committed; as etcd writes them. Members with the same
 * flags make the same entries, so they need not ask one another.
 */
public record NewCluster(NodeConfig config) implements Bootstrap {
    private static final long FIRST_TERM = 1;

    /** Members by id, ascending as unsigned numbers. */
    public List<ClusterMember> members() {
        Map<Long, ClusterMember> members = new TreeMap<>(Long::compareUnsigned);
        config.bootstrap().initialCluster().forEach((name, urls) -> {
            List<String> peerUrls = urls.stream().map(URI::toString).toList();
            long id = MemberIds.ofBootstrap(peerUrls, config.bootstrap().token());
            members.put(id, ClusterMember.ofBootstrap(id, name, List.copyOf(new TreeSet<>(peerUrls))));
        });
        return List.copyOf(members.values());
    }

    /** The member that this process becomes with these flags. */
    ClusterMember self() {
        return members().stream().filter(member -> member.name().equals(config.name())).findFirst()
                .orElseThrow(() -> new IllegalStateException("couldn't find local name \"" + config.name()
                        + "\" in the initial cluster configuration"));
    }

    @Override
    public LogBeginning decide() {
        List<ClusterMember> members = members();
        return beginning(new LogIdentity(self().id(), MemberIds.ofCluster(members.stream().map(ClusterMember::id).toList())), members);
    }

    /** The first entries of a cluster of these voters, in this order. */
    public static LogBeginning beginning(LogIdentity identity, List<ClusterMember> members) {
        List<Entry> entries = new ArrayList<>();
        for (ClusterMember member : members) {
            var addition = ConfChangeParser.encode(0, new ConfChange.Step(ConfChange.Kind.ADD_VOTER, member.id()), MemberJson.write(member));
            entries.add(new Entry(FIRST_TERM, entries.size() + 1, EntryType.CONF_CHANGE, addition));
        }
        return new LogBeginning(identity, entries, new HardState(FIRST_TERM, 0, entries.size()));
    }

    /** The first entries of its log name the others. */
    @Override
    public void resume(LogIdentity identity) {
        // The log has all members.
    }
}
