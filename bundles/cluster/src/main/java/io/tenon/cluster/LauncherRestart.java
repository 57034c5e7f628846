package io.tenon.cluster;

import io.tenon.api.config.Compat;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** The restart that the launcher offers as two functions of JDK types, because bundles do not share its classes. An embedded member has no launcher. */
@Component(service = VersionRestart.class)
public record LauncherRestart(Optional<Supplier<Optional<String>>> obstacles, Optional<Consumer<String>> restart) implements VersionRestart {
    private static final String TARGET = "(tenon.version.restart=true)";

    @Activate
    public LauncherRestart(@Reference(target = TARGET) Optional<Supplier<Optional<String>>> obstacles,
                           @Reference(target = TARGET) Optional<Consumer<String>> restart) {
        this.obstacles = obstacles;
        this.restart = restart;
    }

    @Override
    public Optional<String> obstacle() {
        return obstacles.map(Supplier::get).orElseGet(IMPOSSIBLE::obstacle);
    }

    @Override
    public void begin(Compat version) {
        restart.orElseThrow().accept(version.clusterVersion());
    }
}
