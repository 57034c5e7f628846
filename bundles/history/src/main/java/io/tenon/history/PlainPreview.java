package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.history.RestoreItem;
import io.tenon.api.history.RestoreListener;
import io.tenon.commands.KeyPattern;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The diffs and risks of the plain keys in a dry run. Its memory does not depend on the number of keys. Used once, by one thread. */
final class PlainPreview {
    private static final int MAX_NAMED_KEYS = 5;
    private static final int MAX_NAME_BYTES = 200;

    private final RestoreListener listener;
    private final Map<Risk, Names> risks = new EnumMap<>(Risk.class);

    private enum Risk {
        LEASED("it changes keys of living leases, which may be locks"),
        WITHOUT_LEASE("it writes keys without their lease, so they never expire"),
        DELETION("it deletes"),
        OVERWRITE("it overwrites");

        private final String text;

        Risk(String text) {
            this.text = text;
        }
    }

    /** The first keys with one risk, and the number of the others. */
    private static final class Names {
        private final List<String> first = new ArrayList<>();
        private long others;
    }

    PlainPreview(RestoreListener listener) {
        this.listener = listener;
    }

    /** Reports the diff of a write that would replace or delete a value. */
    void add(KeyWrite write, Optional<KeyValue> now) {
        RestoreItem item = write.item();
        if (write.lease() != 0 || now.filter(present -> present.getLease() != 0).isPresent()) {
            note(Risk.LEASED, item.key());
        }
        if (write.lease() != write.wanted().lease()) {
            note(Risk.WITHOUT_LEASE, item.key());
        }
        now.ifPresent(present -> {
            note(item.isDeletion() ? Risk.DELETION : Risk.OVERWRITE, item.key());
            listener.onOverwrite(item, () -> diff(present, write));
        });
    }

    private void note(Risk risk, ByteString key) {
        Names names = risks.computeIfAbsent(risk, _ -> new Names());
        if (names.first.size() < MAX_NAMED_KEYS) {
            names.first.add(KeyPattern.word(key.substring(0, Math.min(key.size(), MAX_NAME_BYTES))));
        } else {
            names.others++;
        }
    }

    private static List<String> diff(KeyValue present, KeyWrite write) {
        List<String> lines = new ArrayList<>(ValueChanges.between(present.getValue(), write.wanted().value()));
        if (present.getLease() != write.lease()) {
            lines.add("  its lease is " + leaseName(present.getLease()) + " now, and " + leaseName(write.lease()) + " afterwards");
        }
        return lines;
    }

    private static String leaseName(long lease) {
        return lease == 0 ? "none" : "%016x".formatted(lease);
    }

    /** After the last key. */
    void reportRisks() {
        risks.forEach((risk, names) -> listener.onRisk(risk.text + ": " + String.join(", ", names.first)
                + (names.others == 0 ? "" : " and " + names.others + " more")));
    }
}
