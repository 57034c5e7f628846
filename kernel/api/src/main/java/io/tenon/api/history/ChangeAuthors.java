package io.tenon.api.history;

import io.tenon.api.contract.Contract;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Tells which client has made a revision. Provided by the bundle {@code audit}; its slot comes from {@link io.tenon.api.contract.Contracts}. A member records
 * only the calls that it serves, so the provider asks all members. Thread-safe; blocks for some seconds at most, so no loop calls it.
 */
@ProviderType
@Contract(duringUpdate = Contract.DuringUpdate.REPEAT)
public interface ChangeAuthors {
    /** The limit of one question. */
    int MAX_REVISIONS = 10_000;
    /** The default place of the records, relative to the data directory. They are never encrypted. */
    String FOLDER = "member/tenon/audit";

    /**
     * The client that has made a revision. The texts may have any characters.
     *
     * @param client  as {@link io.tenon.api.call.Client#name}; the audit log shortens a long one
     * @param address as {@link io.tenon.api.call.Client#address}
     */
    record Author(String client, String address) {
    }

    /**
     * The answer of all members.
     *
     * @param authors by revision. A revision is absent if no member has a record of it, or if records contradict each other. An expiry has no record
     * @param gaps    sentences on the records that may be missing, such as those of a member that is down; empty if all revisions have an author
     */
    record Found(Map<Long, Author> authors, List<String> gaps) {
    }

    /**
     * Searches the audit logs of all members.
     *
     * @param revisions at most {@link #MAX_REVISIONS}
     * @return empty if this member keeps no audit log
     */
    @Contract.EmptyIfAbsent
    Optional<Found> find(SortedSet<Long> revisions) throws InterruptedException;
}
