package io.tenon.console.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.tenon.api.CallContext;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import io.tenon.api.auth.Admission;
import io.tenon.api.auth.Demand;
import io.tenon.api.auth.Gate;
import io.tenon.console.http.Caller.User.Anonymous;
import org.junit.jupiter.api.Test;

class CallerTest {
    private final SwitchedGate gate = new SwitchedGate();

    /** Admits everyone without a user, as while authentication is off, and nobody after it was enabled. */
    private static final class SwitchedGate implements Gate {
        boolean enabled;

        @Override
        public boolean isOpen() {
            return !enabled;
        }

        @Override
        public void admit(Demand demand, CallContext call, Reply<Admission> reply) {
            if (enabled) {
                reply.refuse(Refusals.PERMISSION_DENIED);
                return;
            }
            reply.accept(new Admission() {
                @Override
                public CallContext call() {
                    return call;
                }

                @Override
                public boolean holds() {
                    return !enabled;
                }
            });
        }
    }

    @Test
    void networkIsRefusedWhileAuthenticationIsOff() throws InterruptedException {
        assertFalse(new Caller.User(gate, Anonymous.ADMITTED, "").writer().hasUser());
        for (Route.Right right : new Route.Right[] {Route.Right.USER, Route.Right.ROOT}) {
            assertEquals(403, assertThrows(ApiException.class, () -> new Caller.User(gate, Anonymous.REFUSED, "any").require(right)).status());
        }
    }

    @Test
    void readIsRefusedIfThePermissionEndsMeanwhile() {
        assertThrows(RefusedException.class, () -> new Caller.User(gate, Anonymous.ADMITTED, "").read(new Demand.User(), () -> {
            gate.enabled = true;
            return "secret";
        }));
    }
}
