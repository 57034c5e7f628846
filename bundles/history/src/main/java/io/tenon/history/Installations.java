package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.StatusCode;
import io.tenon.commands.KeyPattern;
import io.tenon.spi.history.KeyInterpreter;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The installations of an application in one store, such as the clusters of Kubernetes with their values of {@code --etcd-prefix} (ADR 67). Thread-safe.
 *
 * @param interpreter empty while its bundle does not run
 * @param prefixes    below which its {@link KeyInterpreter#installationKey} was seen. The keys below its own prefix are objects even without that
 */
record Installations(Optional<KeyInterpreter> interpreter, Set<ByteString> prefixes) {
    private static final int MAX_PREFIX_FOLDERS = 6;
    /** The record of a deletion keeps 128 bytes of a key, which must include the prefix. */
    private static final int MAX_PREFIX_BYTES = 128;

    /** The prefixes that an installation with this key may have, shortest first. Each begins and ends with a slash. */
    static List<ByteString> possiblePrefixes(ByteString key) {
        List<ByteString> found = new ArrayList<>();
        for (int at = 1; at < Math.min(key.size(), MAX_PREFIX_BYTES) && key.byteAt(0) == '/' && found.size() < MAX_PREFIX_FOLDERS; at++) {
            if (key.byteAt(at) == '/') {
                found.add(key.substring(0, at + 1));
            }
        }
        return found;
    }

    /** Empty unless the key is one of the application's. No installation is within another one. */
    Optional<KeyInterpreter> of(ByteString key) {
        return interpreter.flatMap(known -> possiblePrefixes(key).stream().filter(prefixes::contains).findFirst()
                .or(() -> Optional.of(known.prefix()).filter(key::startsWith))).map(this::at);
    }

    private KeyInterpreter at(ByteString prefix) {
        KeyInterpreter known = interpreter.orElseThrow();
        return prefix.equals(known.prefix()) ? known : new RelocatedInterpreter(known, prefix);
    }

    /** In key order. */
    List<KeyInterpreter> all() {
        return interpreter.stream().flatMap(known -> Stream.concat(Stream.of(known.prefix()), prefixes.stream())).distinct()
                .sorted(ByteString.unsignedLexicographicalComparator()).map(this::at).toList();
    }

    /** Empty for a plain key. */
    String kind(KeyValue version) {
        return of(version.getKey()).flatMap(known -> known.kind(version)).orElse("");
    }

    /** Sorts objects by their installation. */
    <T> Map<KeyInterpreter, List<T>> split(List<T> objects, Function<T, ByteString> key) {
        return objects.stream().collect(Collectors.groupingBy(object -> of(key.apply(object)).orElseThrow(), LinkedHashMap::new, Collectors.toList()));
    }

    /**
     * The prefix of the installation that a namespace or kind means by itself: the usual one, or the only one.
     *
     * @param choice writes a prefix as the command takes it
     * @throws io.tenon.api.RefusedException there are several, and none has the usual prefix
     */
    ByteString defaultPrefix(UnaryOperator<String> choice) {
        ByteString usual = interpreter.orElseThrow().prefix();
        if (prefixes.isEmpty() || prefixes.contains(usual)) {
            return usual;
        }
        if (prefixes.size() > 1) {
            throw Refusal.of(StatusCode.INVALID_ARGUMENT, "this store has " + prefixes.size() + " clusters of Kubernetes; choose one with "
                    + prefixes.stream().map(KeyPattern::word).sorted().map(choice).collect(Collectors.joining(" or "))).asException();
        }
        return prefixes.iterator().next();
    }
}
