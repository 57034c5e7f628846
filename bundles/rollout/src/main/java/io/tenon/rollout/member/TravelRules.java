package io.tenon.rollout.member;

import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.Flag;
import io.tenon.api.config.FlagTable;
import io.tenon.api.config.Secrets;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** The flags whose values never go from one member to another. The sender and each receiver apply these rules. */
public final class TravelRules {
    private static final Pattern PATH = Pattern.compile(".*-(file|dir|path|folder|directory)|log-outputs");
    /** Each member reads its own copy of the file, so the key itself does not travel. */
    static final Set<String> KEY_FILES = Set.of("tenon-encryption-key-file", "tenon-backup-key-file");
    private static final Pattern TRUST = Pattern.compile("(.*-)?(tls|certs?|cacert|cipher|password|secret|credentials?|insecure|unsafe|auth|bcrypt|pprof)(-.*)?"
            + "|.*-(key|token)|tenon-rollout.*|tenon-backup-allow-plain");
    private static final Pattern OWN = Pattern.compile("name|.*-urls|initial-cluster.*|discovery.*|force-new-cluster|distributed-tracing-instance-id"
            + "|tenon-(console-url|peers|cluster-size|found.*)");
    /** Other values show their effects: the states of the bundles, and the engine. */
    private static final Set<String> SELECTING = Set.of("profile", "tenon-bundles", "tenon-storage-engine");

    private TravelRules() {
    }

    /** Why a rollout cannot set this flag, as a sentence that does not quote the value. */
    public static Optional<String> refusal(String flag, String value) {
        String reason;
        if (!Secrets.shown(flag, value).equals(value) || DeclaredFlags.has(flag, BundleFlags.Trait.SECRET)) {
            reason = "has a secret";
        } else if (PATH.matcher(flag).matches() && !KEY_FILES.contains(flag)) {
            reason = "names a path";
        } else if (TRUST.matcher(flag).matches() || FlagTable.find(flag).filter(known -> known.group() == Flag.Group.SECURITY).isPresent()) {
            reason = "concerns TLS or trust";
        } else if (OWN.matcher(flag).matches()) {
            reason = "names a member, its addresses or its first start";
        } else {
            return Optional.empty();
        }
        return Optional.of("--" + flag + " " + reason + ", so no rollout changes it; set it in the configuration of each member");
    }

    /** True if other members may see this value, and compare it with theirs. */
    static boolean isCompared(String flag, String value) {
        return !SELECTING.contains(flag) && refusal(flag, value).isEmpty();
    }
}
