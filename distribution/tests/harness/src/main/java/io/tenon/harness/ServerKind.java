package io.tenon.harness;

import io.tenon.servers.ServerProcess;
import io.tenon.testkit.process.TestPrograms;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;

/** A program that accepts etcd's flags. */
public enum ServerKind {
    ETCD,
    TENON;

    /** @param name as on a command line, such as {@code etcd} */
    public static ServerKind of(String name) {
        return valueOf(name.strip().toUpperCase(Locale.ROOT));
    }

    /** The program, or empty when this machine has none. */
    public Optional<Path> program() {
        return switch (this) {
            case ETCD -> TestPrograms.find("etcd");
            case TENON -> Optional.of(image().resolve("bin/tenon")).filter(Files::isExecutable);
        };
    }

    /** The image of Tenon that this build has made; {@code -Dtenon.image} names another one. */
    public static Path image() {
        return ServerProcess.tenonHome();
    }

    /** @throws IllegalArgumentException this machine has no such program; the message names the remedy */
    public Path requireProgram() {
        return program().orElseThrow(() -> new IllegalArgumentException(remedy()));
    }

    /** How to get a missing program. */
    public String remedy() {
        return switch (this) {
            case ETCD -> TestPrograms.missing();
            case TENON -> "no image of Tenon found: build with mvn -q -DskipTests package";
        };
    }
}
