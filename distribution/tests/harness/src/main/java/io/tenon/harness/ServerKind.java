package io.tenon.harness;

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

    /** The program, or empty when this machine has none. That of etcd has the {@linkplain EtcdVersion#tested() tested version}. */
    public Optional<Path> program() {
        return switch (this) {
            case ETCD -> EtcdVersion.tested().find("etcd");
            case TENON -> Optional.of(image().resolve("bin/tenon")).filter(Files::isExecutable);
        };
    }

    /** The folder of Tenon's server: the property {@code tenon.image}, or by default the result of the build as seen from {@code distribution/tests/MODULE}. */
    public static Path image() {
        return Path.of(System.getProperty("tenon.image", "../../target/tenon")).toAbsolutePath().normalize();
    }

    /** @throws IllegalArgumentException this machine has no such program; the message names the remedy */
    public Path requireProgram() {
        return program().orElseThrow(() -> new IllegalArgumentException(remedy()));
    }

    /** How to get a missing program. */
    public String remedy() {
        return switch (this) {
            case ETCD -> EtcdVersion.tested().remedy();
            case TENON -> "no image of Tenon found: build with mvn -q -DskipTests package";
        };
    }
}
