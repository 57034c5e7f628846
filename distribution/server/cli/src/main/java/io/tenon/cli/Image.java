package io.tenon.cli;

import io.tenon.api.deploy.FailedJarsFile;
import io.tenon.cli.image.InstalledJars;
import io.tenon.cli.log.LogLine;
import io.tenon.runtime.host.deploy.DeploymentService;
import io.tenon.runtime.plan.BundleJar;
import io.tenon.runtime.plan.Choices;
import io.tenon.runtime.plan.Installation;
import io.tenon.runtime.plan.Inventory;
import io.tenon.runtime.plan.Plan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The server image on disk: {@code bin conf deploy bundles lib}. */
record Image(Path home) {
    /** The image that {@code bin/tenon} has set. */
    static Image current() {
        return new Image(Path.of(System.getProperty("tenon.home", ".")).toAbsolutePath().normalize());
    }

    Path configuration(String file) {
        return home.resolve("conf").resolve(file);
    }

    /** A warning for each file {@code conf/*.cfg}. Releases up to 0.4.0 read these, so an operator may rely on its settings. */
    List<LogLine> ignoredFiles() {
        return Stream.ofNullable(configuration("").toFile().list()).flatMap(Stream::of).filter(name -> name.endsWith(".cfg")).sorted()
                .map(name -> new LogLine(LogLine.Severity.WARN, "the settings in this file have no effect").with("file", configuration(name).toString())
                        .with("hint", "set the flags of its bundle instead, which tenon --help lists, and remove the file"))
                .toList();
    }

    /** The places of jars and of their rules, as properties for the kernel. */
    Map<String, String> properties() {
        return Map.of(DeploymentService.HOME_PROPERTY, home.toString(), Inventory.FOLDER_PROPERTY, InstalledJars.deployFolder(home).toString(),
                Inventory.SETTINGS_PROPERTY, configuration("deploy.conf").toString());
    }

    /** Reads the inputs of the plan of a start. */
    Plan.Inputs inputs(Path dataDirectory) throws IOException {
        Inventory inventory = new Inventory(name -> Optional.of(Path.of(properties().get(name))), dataDirectory, InstalledJars.self(),
                jar -> BundleJar.read(jar, BundleJar.digestOf(jar)));
        Map<String, String> failed;
        try {
            failed = FailedJarsFile.read(FailedJarsFile.in(dataDirectory));
        } catch (IOException unreadable) {
            // The node reports this, and tries all jars again.
            failed = Map.of();
        }
        return inventory.inputs(Installation.read(home), new Inventory.Situation(inventory.saved(), Choices.NONE, failed, inventory.engines()));
    }
}
