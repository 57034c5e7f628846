package io.tenon.blackbox.rollout;

import java.util.List;
import java.util.stream.Stream;

/** A setting or a bundle about which a generated operator makes choices. The value of a bundle is whether it runs. */
enum ChosenSubject {
    TXN_OPS("max-txn-ops", "", "128", "10", "20", "30"),
    PROTECT("tenon-protect", "", "", "/a/", "/b/", "/a/,/b/"),
    V2("enable-v2", "api-v2", "false", "true", "false"),
    PRE_VOTE("pre-vote", "raft-prevote", "true", "true", "false"),
    CHECK_QUORUM("", "raft-checkquorum", "true", "true", "false");

    /** Empty for a bundle without a switch. */
    final String flag;
    /** Empty for a setting. */
    final String bundle;
    final String defaultValue;
    @SuppressWarnings("ImmutableEnumChecker") // The list cannot be changed.
    final List<String> choosable;

    ChosenSubject(String flag, String bundle, String defaultValue, String... choosable) {
        this.flag = flag;
        this.bundle = bundle;
        this.defaultValue = defaultValue;
        this.choosable = List.of(choosable);
    }

    /** The words by which commands know the subject. */
    List<String> names() {
        return Stream.of(flag, bundle).filter(name -> !name.isEmpty()).toList();
    }

    /** The argument of the server that configures this value. */
    String argument(String value) {
        return flag.isEmpty() ? "--tenon-bundles=" + (Boolean.parseBoolean(value) ? "" : "-") + bundle : "--" + flag + "=" + value;
    }
}
