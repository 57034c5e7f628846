package com.example.planted;

import io.tenon.mapengine.MapEngine;
import io.tenon.mapengine.OrderedMap;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.StorageEngine;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

/** The engine {@code planted}, which makes the mistake that its manifest names. */
public final class PlantedEngine implements BundleActivator, StorageEngine {
    private String mistake;

    @Override
    public void start(BundleContext context) {
        mistake = context.getBundle().getHeaders().get("Planted-Mistake");
        context.registerService(StorageEngine.class, this, null);
    }

    @Override
    public void stop(BundleContext context) {
    }

    @Override
    public String id() {
        return "planted";
    }

    @Override
    public int formatVersion() {
        return 1;
    }

    @Override
    public EngineSession open(Path folder, EngineOptions options) throws EngineException {
        EngineSession session = new Adapter().open(folder, options);
        return proxy(EngineSession.class, (_, method, arguments) -> switch (mistake + " " + method.getName()) {
            case "FLUSH_DOES_NOTHING flush" -> {
                // A closed session still refuses the call, so only a crash shows the mistake.
                session.view().close();
                yield session.applied();
            }
            case "VIEWS_NOT_ISOLATED view" -> latestView(session);
            default -> call(session, method, arguments);
        });
    }

    private static EngineView latestView(EngineSession session) {
        EngineView first = session.view();
        return proxy(EngineView.class, (_, method, arguments) -> {
            if (method.getName().equals("close")) {
                return call(first, method, arguments);
            }
            try (EngineView latest = session.view()) {
                return call(latest.applied().equals(first.applied()) ? first : latest, method, arguments);
            }
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static Object call(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException thrown) {
            throw thrown.getCause();
        }
    }

    private final class Adapter extends MapEngine {
        @Override
        public String id() {
            return "planted";
        }

        @Override
        public int formatVersion() {
            return 1;
        }

        @Override
        protected OrderedMap openMap(Path folder, EngineOptions options) throws IOException {
            return new PlantedMap(folder.resolve("journal"), mistake);
        }
    }
}
