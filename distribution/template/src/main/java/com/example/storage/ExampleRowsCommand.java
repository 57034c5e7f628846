package com.example.storage;

import io.tenon.spi.command.CommandArgument;
import io.tenon.spi.command.CommandCall;
import io.tenon.spi.command.OfflineCommand;
import io.tenon.spi.storage.export.CanonicalReader;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** {@code tenon util example-rows}, which runs without a node. It is found by its name in {@code src/main/resources/META-INF/services}. */
public final class ExampleRowsCommand implements OfflineCommand {
    private static final CommandArgument FILE = CommandArgument.parameter("FILE", "The file \"rows\" of a store of the engine example.");
    private static final CommandArgument BUCKET = CommandArgument.option("--bucket", "NAME", "Count only the rows of this bucket.");

    @Override
    public String name() {
        return "example-rows";
    }

    @Override
    public String summary() {
        return "Checks a store of the engine example, and counts the rows of each bucket.";
    }

    @Override
    public List<CommandArgument> arguments() {
        return List.of(FILE, BUCKET);
    }

    @Override
    public int run(CommandCall call) throws IOException {
        Path file = Path.of(call.value(FILE).orElseThrow());
        Map<String, Long> counts = new TreeMap<>();
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            new CanonicalReader(in, Files.size(file)).read((bucket, _, _) -> counts.merge(bucket.bucketName(), 1L, Long::sum));
        }
        Optional<String> chosen = call.value(BUCKET);
        for (String bucket : chosen.map(List::of).orElse(List.copyOf(counts.keySet()))) {
            call.out().println(bucket + ": " + counts.getOrDefault(bucket, 0L));
        }
        return 0;
    }
}
