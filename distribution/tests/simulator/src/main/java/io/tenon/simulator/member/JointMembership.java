package io.tenon.simulator.member;

import io.tenon.api.cluster.Cluster;
import io.tenon.api.consensus.ConfChange;
import io.tenon.cluster.ClusterMachine;
import io.tenon.spi.state.AlarmPort;
import io.tenon.spi.state.MembershipPort;
import io.tenon.spi.state.StateMachine;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Optional;

/**
 * The real cluster machine, which also allows changes of several members at once: etcd never proposes one, but its Raft supports
 * joint configurations, and so does Tenon's.
 */
record JointMembership(ClusterMachine machine) implements InvocationHandler {

    static Object of(ClusterMachine machine) {
        return Proxy.newProxyInstance(JointMembership.class.getClassLoader(),
                new Class<?>[] {StateMachine.class, MembershipPort.class, AlarmPort.class, Cluster.class}, new JointMembership(machine));
    }

    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals("equals")) {
            return proxy == arguments[0];
        }
        if (method.getName().equals("applyConfChange") && arguments[1] instanceof ConfChange change && !change.v1() && !change.steps().isEmpty()) {
            return new MembershipPort.Outcome(change, Optional.empty());
        }
        try {
            return method.invoke(machine, arguments);
        } catch (InvocationTargetException thrown) {
            throw thrown.getCause();
        }
    }

    /** Stops the machine behind a provider, if it is one of these. */
    static void deactivate(Object provider) {
        if (Proxy.isProxyClass(provider.getClass()) && Proxy.getInvocationHandler(provider) instanceof JointMembership membership) {
            membership.machine.end();
        }
    }
}
