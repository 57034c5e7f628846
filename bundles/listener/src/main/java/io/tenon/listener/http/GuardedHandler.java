package io.tenon.listener.http;

import java.util.function.Supplier;

import io.tenon.listener.login.RequiredLogin;
import org.eclipse.jetty.server.Handler;

/** The source of a handler whose requests need a login. */
public record GuardedHandler(Supplier<Handler> source, RequiredLogin login) implements Supplier<Handler> {

    @Override
    public Handler get() {
        return source.get();
    }
}
