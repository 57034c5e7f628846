package io.tenon.backup.archive;

import com.google.protobuf.ByteString;
import io.tenon.api.backup.BackupStatus;
import io.tenon.api.backup.SavedChoices;
import java.io.IOException;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The documents with the cluster's choices in a timeline. Their content is opaque here. Thread-safe; methods block. */
public record ChoiceObjects(Timeline timeline) {
    private static final String FOLDER = "choices/";
    private static final Pattern NAME = Pattern.compile(FOLDER + "\\d{16}-r(\\d{1,18})-(\\d{15})-[0-9a-f]{1,16}\\.choices");

    /** The last document whose point is accepted, in the order of the log. */
    public Optional<ByteString> last(Predicate<BackupStatus.Point> accepted) throws IOException {
        AtomicReference<String> last = new AtomicReference<>();
        timeline.objects(FOLDER, name -> {
            Matcher parts = NAME.matcher(name);
            if (parts.matches() && accepted.test(new BackupStatus.Point(Long.parseLong(parts.group(1)), Instant.ofEpochMilli(Long.parseLong(parts.group(2)))))) {
                last.set(name);
            }
            return true;
        });
        if (last.get() == null) {
            return Optional.empty();
        }
        byte[] object = BackupStore.await(timeline.get(last.get(), 2 * SavedChoices.MAX_BYTES));
        return Optional.of(ByteString.copyFrom(timeline.codec().decode(timeline.fullName(last.get()), object)));
    }

    /**
     * Stores a document, unless it is the last one already. Durable on return.
     *
     * @param since the state at which the member has first had it
     */
    public void store(ByteString document, BackupFile.State since, long member) throws IOException {
        if (!isLast(document)) {
            String name = String.format(Locale.ROOT, "%s%016d-r%d-%015d-%x.choices", FOLDER, since.position().index(), since.position().revision(),
                    since.epochMillis(), member);
            BackupStore.await(timeline.put(name, timeline.codec().encode(timeline.fullName(name), document.toByteArray(), document.size())));
        }
    }

    private boolean isLast(ByteString document) throws IOException {
        try {
            return last(_ -> true).equals(Optional.of(document));
        } catch (BadObjectException damaged) {
            // The new object takes its place.
            return false;
        }
    }
}
