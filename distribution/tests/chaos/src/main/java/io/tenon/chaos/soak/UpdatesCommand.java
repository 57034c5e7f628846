package io.tenon.chaos.soak;

import io.tenon.chaos.machine.Sandbox;
import io.tenon.chaos.machine.TestEnvironment;
import io.tenon.harness.ServerKind;
import io.tenon.servers.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code chaos updates}. */
@Command(name = "updates", mixinStandardHelpOptions = true, sortOptions = false, description = {
    "Starts the members of the soak test with a light load, updates the bundles of one follower without a pause, and prints its memory. "
            + "It fails if that does not level off, as with the locks that Java 25 leaks (see docs/internals/track-record.md). It needs root.",
    "",
    "The members inherit variables such as MALLOC_ARENA_MAX. TENON_JAVA_OPTS=-XX:NativeMemoryTracking=off leaves out the categories of native memory.",
    ""}, exitCodeListHeading = "%nExit codes:%n", exitCodeList = {"0:no error was found", "1:an error was found", "2:bad arguments, or an unfit machine"})
public final class UpdatesCommand implements Callable<Integer> {
    @Option(names = "--count", paramLabel = "N", description = "number of updates (default: ${DEFAULT-VALUE})")
    private int count = 2_000;

    @Option(names = "--every", paramLabel = "N", description = "updates between two measurements (default: ${DEFAULT-VALUE})")
    private int every = 50;

    @Option(names = "--bundles", split = ",", paramLabel = "NAME", description = "update these in turn (default: those of the soak test)")
    private List<String> bundles = SoakOperator.BUNDLES;

    @Option(names = "--flag", paramLabel = "FLAG", description = "flag for all members, such as --flag=--tenon-transport-zstd; may be repeated")
    private List<String> flags = List.of();

    @Option(names = "--keep", description = "keep data and logs even without an error")
    private boolean keep;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (every < 1 || count / every < MemoryTable.MIN_MEASUREMENTS) {
            throw new IllegalArgumentException("--every must be positive, and --count at least " + MemoryTable.MIN_MEASUREMENTS + " times as large");
        }
        Optional<Sandbox.Setup> inside = Sandbox.inside();
        if (inside.isPresent()) {
            System.out.println("data and logs in " + inside.get().folder());
            try (UpdatesRun run = new UpdatesRun(new UpdatesRun.Plan(count, every, bundles, flags), inside.get().folder())) {
                return run.run().isEmpty() ? 0 : 1;
            }
        }
        ServerKind.TENON.requireProgram();
        SoakCommand.program("minio");
        Sandbox.Setup setup = new Sandbox.Setup(Sandbox.choose(Optional.of(TestEnvironment.Disks.PLAIN), Optional.of(TestEnvironment.Network.NAMESPACES)),
                Files.createTempDirectory("tenon-updates"));
        int code = Sandbox.enter(setup, spec.root().userObject().getClass(), spec.root().commandLine().getParseResult().originalArgs());
        if (code == 0 && !keep) {
            FileTree.remove(setup.folder());
        }
        return code;
    }
}
