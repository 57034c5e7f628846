package io.tenon.blackbox.update;

import static io.tenon.blackbox.update.OperatedBundle.DELETE_LIMIT;
import static io.tenon.blackbox.update.OperatedBundle.RULES;
import static io.tenon.blackbox.update.OperatedBundle.V2;

/** A write that is possible or not, depending on whether one bundle runs. */
enum GuardedWrite {
    /** Puts the key "special". */
    FILTERED_PUT(RULES, "/v3/kv/put", "{\"key\":\"c3BlY2lhbA==\"}"),
    /** Deletes the prefix "/app/". */
    PROTECTED_DELETE(DELETE_LIMIT, "/v3/kv/deleterange", "{\"key\":\"L2FwcC8=\",\"range_end\":\"L2FwcDA=\"}"),
    V2_PUT(V2, "/v2/keys/queue", "value=1");

    static final String PROTECT_FLAG = "--tenon-protect=/app/";

    final OperatedBundle bundle;
    final String path;
    final String body;

    GuardedWrite(OperatedBundle bundle, String path, String body) {
        this.bundle = bundle;
        this.path = path;
        this.body = body;
    }
}
