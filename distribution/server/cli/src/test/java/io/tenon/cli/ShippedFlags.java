package io.tenon.cli;

import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.DeclaredFlags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Declares the flags of all bundles of this repository while a test runs. */
public final class ShippedFlags implements BeforeEachCallback, AfterEachCallback {

    @Override
    public void beforeEach(ExtensionContext context) throws IOException {
        List<BundleFlags> declared = new ArrayList<>();
        try (Stream<Path> modules = Files.list(Path.of("../../../bundles"))) {
            for (Path module : modules.sorted().toList()) {
                Path resource = module.resolve("src/main/resources").resolve(BundleFlags.RESOURCE);
                if (Files.exists(resource)) {
                    declared.add(BundleFlags.parse(module.getFileName().toString(), Files.readString(resource)));
                }
            }
        }
        DeclaredFlags.replace(declared);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        DeclaredFlags.replace(List.of());
    }
}
