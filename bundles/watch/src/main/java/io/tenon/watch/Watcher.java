package io.tenon.watch;

import com.google.protobuf.ByteString;
import io.tenon.api.watch.StoredEvents;
import io.tenon.spi.state.Change;
import io.tenon.watch.WatcherSpec.Trait;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** One watcher of one stream. Owned by the loop of its shard. */
final class Watcher extends WatcherIndex.Entry {

    /** The part of the engine that has the watcher. */
    enum Place {
        /** In the index of its group; it has all events that the group delivered, and {@link #cursor} is not kept. */
        SYNCED,
        /** In its group, for a future revision. */
        WAITING,
        /** Behind its group, waiting for a pass or for its client to read. */
        LATE,
        /** Part of a pass that is being read. */
        IN_PASS,
        /** Cancelled, or not placed yet. */
        NOWHERE
    }

    private final ClientStream stream;
    private final WatcherSpec spec;
    private final SyncedWatchers group;
    private final boolean putsLeftOut;
    private final boolean deletesLeftOut;
    private Place place = Place.NOWHERE;
    /** The revision it needs next: all events below it were sent. */
    private long cursor;
    /** Starts in the past and was not checked against the compact revision yet. */
    private boolean historic;
    /** Events were sent since the last progress notification was due. */
    private boolean eventsSent;
    private List<ByteString> batch = List.of();
    /** Its remaining events of the revision at the cursor, if a pass has left them in the store. It is late as long as it has these. */
    private Optional<StoredEvents> stored = Optional.empty();

    Watcher(ClientStream stream, WatcherSpec spec, SyncedWatchers group) {
        super(spec.range());
        this.stream = stream;
        this.spec = spec;
        this.group = group;
        putsLeftOut = spec.has(Trait.NO_PUT);
        deletesLeftOut = spec.has(Trait.NO_DELETE);
    }

    ClientStream stream() {
        return stream;
    }

    WatcherSpec spec() {
        return spec;
    }

    SyncedWatchers group() {
        return group;
    }

    Place place() {
        return place;
    }

    /** For places outside of the group, which sets its own with {@link #place(Place, long)}. */
    void place(Place next) {
        place = next;
    }

    void place(Place next, long nextRevision) {
        place = next;
        cursor = nextRevision;
    }

    /** The revision it needs next, wherever it is. */
    long cursor() {
        return place == Place.SYNCED ? group.delivered() + 1 : cursor;
    }

    boolean historic() {
        return historic;
    }

    void historic(boolean startsInThePast) {
        historic = startsInThePast;
    }

    Optional<StoredEvents> stored() {
        return stored;
    }

    void stored(Optional<StoredEvents> next) {
        stored = next;
    }

    boolean late() {
        return place == Place.LATE || place == Place.IN_PASS;
    }

    boolean wants(Change.Type type) {
        return switch (type) {
            case PUT -> !putsLeftOut;
            case DELETE -> !deletesLeftOut;
        };
    }

    /** Adds to the events of the revision that is being delivered. True for the first one. */
    boolean collect(List<ByteString> events) {
        if (batch.isEmpty()) {
            batch = events;
            return true;
        }
        List<ByteString> more = batch instanceof ArrayList<ByteString> own ? own : new ArrayList<>(batch);
        more.addAll(events);
        batch = more;
        return false;
    }

    /** Removes the collected events and returns them. */
    List<ByteString> takeBatch() {
        List<ByteString> events = batch;
        batch = List.of();
        return events;
    }

    void eventsSent() {
        eventsSent = true;
    }

    /** True if events were sent since the last call. */
    boolean takeEventsSent() {
        boolean was = eventsSent;
        eventsSent = false;
        return was;
    }
}
