package io.tenon.membership;

import io.tenon.api.cluster.JsonFields;
import io.tenon.api.cluster.MemberJson;
import io.tenon.api.config.SmallTextFile;
import io.tenon.api.disk.DurableFiles;
import io.tenon.api.disk.SealedText;
import io.tenon.membership.rules.DiskRecords;
import io.tenon.membership.rules.Generations;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The files {@code TOKEN} and {@code GENERATIONS}, as {@code docs/formats/membership.md} describes them. Thread-safe. */
final class RecordFiles implements DiskRecords {
    private static final Logger LOG = LoggerFactory.getLogger(RecordFiles.class);
    private static final int FORMAT = 1;

    private final Path directory;
    private final Path tokenFile;
    private final Path generationsFile;
    private final Executor writer;

    /** @param writer one thread, which may block */
    RecordFiles(Path directory, Executor writer) {
        this.directory = directory.toAbsolutePath();
        this.writer = writer;
        tokenFile = this.directory.resolve("member/tenon/TOKEN");
        generationsFile = tokenFile.resolveSibling("GENERATIONS");
    }

    @Override
    public String directory() {
        return directory.toString();
    }

    @Override
    public Optional<String> token() {
        return Files.notExists(tokenFile) ? Optional.empty() : read(tokenFile, fields -> fields.text("token"));
    }

    @Override
    public void storeToken(String token) {
        write(tokenFile, MemberJson.appendText(new StringBuilder("\"token\":"), token).toString());
    }

    @Override
    public Optional<Generations> generations() {
        return Files.notExists(generationsFile) ? Optional.of(Generations.NONE) : read(generationsFile, fields -> {
            SortedMap<Long, Long> heard = new TreeMap<>();
            fields.objects("heard").forEach(member -> heard.put(member.unsigned("id"), member.unsigned("generation")));
            return new Generations(fields.unsigned("generation"), heard);
        });
    }

    @Override
    public void storeGenerations(Generations generations, Runnable durable) {
        String heard = generations.heard().entrySet().stream()
                .map(member -> "{\"id\":" + Long.toUnsignedString(member.getKey()) + ",\"generation\":" + member.getValue() + "}")
                .collect(Collectors.joining(","));
        writer.execute(() -> {
            if (write(generationsFile, "\"generation\":" + generations.own() + ",\"heard\":[" + heard + "]")) {
                durable.run();
            }
        });
    }

    private static <T> Optional<T> read(Path file, Function<JsonFields, T> reader) {
        try {
            String text = SmallTextFile.read(file);
            String json = text.lines().findFirst().orElse("");
            if (!text.equals(withChecksum(json))) {
                throw new IOException("its checksum is wrong");
            }
            JsonFields fields = JsonFields.parse(json);
            if (fields.unsigned("format") != FORMAT) {
                throw new IOException("it has format " + fields.unsigned("format") + ", and this version reads " + FORMAT);
            }
            return Optional.of(reader.apply(fields));
        } catch (IOException | IllegalArgumentException unreadable) {
            LOG.warn("ignoring a record, so this start may not notice a copied or rolled-back volume file={} reason=\"{}\"", file, unreadable.getMessage());
            return Optional.empty();
        }
    }

    private static boolean write(Path file, String fields) {
        try {
            DurableFiles.replace(file, withChecksum("{\"format\":" + FORMAT + "," + fields + "}").getBytes(StandardCharsets.UTF_8));
            return true;
        } catch (IOException failure) {
            LOG.warn("cannot write a record, so a copy or rollback of this volume may go unnoticed file={} reason=\"{}\"", file, failure.toString());
            return false;
        }
    }

    private static String withChecksum(String json) {
        return json + "\n" + SealedText.UTF_8.checksum(json) + "\n";
    }
}
