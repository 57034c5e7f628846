package io.tenon.membership.rules;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The peer URLs at which members should run, as one process knows them.
 *
 * @param urls    normalized and sorted
 * @param problem why peers may be missing; empty if the list is complete
 */
public record PeerList(List<String> urls, String problem) {

    public PeerList {
        urls = List.copyOf(new TreeSet<>(urls));
    }

    boolean isComplete() {
        return problem.isEmpty();
    }

    /** True if it has one of these URLs, in any spelling. */
    boolean hasAny(Collection<String> peerUrls) {
        return keys(peerUrls).stream().anyMatch(urls::contains);
    }

    /** The forms in which these URLs are compared. */
    static Set<String> keys(Collection<String> peerUrls) {
        return peerUrls.stream().map(url -> PeersChoice.normalize(url).orElse(url)).collect(Collectors.toCollection(TreeSet::new));
    }
}
