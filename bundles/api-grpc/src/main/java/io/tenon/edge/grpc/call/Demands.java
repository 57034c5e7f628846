package io.tenon.edge.grpc.call;

import io.tenon.api.auth.Demand;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.KeyAccess;
import io.tenon.wire.etcdserverpb.TxnRequest;

/** The permissions that calls require. */
public final class Demands {
    public static final Demand NOTHING = new Demand.Nothing();
    public static final Demand IDENTITY = new Demand.Identity();
    public static final Demand USER = new Demand.User();
    public static final Demand ADMIN = new Demand.Admin();
    public static final Demand OPERATOR = new Demand.Operator();

    private Demands() {
    }

    /** To write the keys that a call may put. Their leases are left out, because only the apply loop can check those. */
    static Demand putsOf(ClientCall call) {
        TxnRequest.Builder puts = TxnRequest.newBuilder();
        for (KeyAccess access : call.keys()) {
            if (access.use() == KeyAccess.Use.PUT) {
                puts.addSuccessBuilder().getRequestPutBuilder().setKey(access.key());
            }
        }
        return new Demand.Transaction(puts.build(), Demand.Freshness.LOCAL);
    }
}
