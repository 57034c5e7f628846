package io.tenon.simulator.member;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;

/** Sees and changes the calls of an interface to an object. All calls reach the object, also those of methods that the interface gets later. */
public final class Interception {

    private Interception() {
    }

    /** Handles each call. */
    @FunctionalInterface
    public interface Interceptor {

        /**
         * Returns the result of the call.
         *
         * @param method    name of the method
         * @param arguments may be changed before the call is passed on
         */
        Object call(String method, Object[] arguments, Target target) throws Throwable;
    }

    /** The object behind the interceptor. */
    @FunctionalInterface
    public interface Target {

        /** Passes the call on, and returns its result. */
        Object call() throws Throwable;
    }

    public static <T> T of(Class<T> contract, T target, Interceptor interceptor) {
        return contract.cast(Proxy.newProxyInstance(contract.getClassLoader(), new Class<?>[] {contract}, (proxy, method, arguments) -> {
            if (method.getName().equals("equals")) {
                return proxy == arguments[0];
            }
            return interceptor.call(method.getName(), arguments, () -> {
                try {
                    return method.invoke(target, arguments);
                } catch (InvocationTargetException thrown) {
                    throw thrown.getCause();
                }
            });
        }));
    }
}
