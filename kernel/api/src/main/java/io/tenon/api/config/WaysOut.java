package io.tenon.api.config;

import java.util.Map;

/** Why a flag is refused, and what to use instead. Shown in the refusal, in the help and in {@code docs/flags.md}. */
final class WaysOut {
    private static final String V2_DISCOVERY = "etcd 3.7 removed v2 discovery; use --discovery-endpoints with --discovery-token, --discovery-srv or --initial-cluster";

    private static final Map<String, String> BY_FLAG = Map.of(
            "discovery", V2_DISCOVERY,
            "discovery-proxy", V2_DISCOVERY,
            "experimental-enable-v2v3", "the v2 API has data of its own (--enable-v2); \"tenon util migrate-v2\" copies it to v3",
            "proxy", "the v2 proxy ended with etcd 3.5; give clients the members' URLs, or put a TCP proxy before them");

    private WaysOut() {
    }

    /** @return empty text if there is no alternative */
    static String of(String flag) {
        return BY_FLAG.getOrDefault(flag, "");
    }
}
