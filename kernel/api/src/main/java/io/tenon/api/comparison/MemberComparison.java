package io.tenon.api.comparison;

import io.tenon.api.Reply;
import io.tenon.api.contract.Contract;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Compares the data of this member with that of the others. Provided by a bundle that a node may lack, and called through the kernel's slot.
 * Thread-safe; never blocks.
 */
@ProviderType
@Contract(absent = "the comparison of members is not available: the bundle corruption does not run; start it, or add it to the profile")
public interface MemberComparison {

    /** Answers with the newest result at once, or compares first if there is none. */
    void latest(Reply<ComparisonResult> reply);

    /**
     * Compares all members, which hash their whole keyspaces for it, one after the other. Callers that wait at the same time share a
     * comparison.
     */
    void compareNow(Reply<ComparisonResult> reply);
}
