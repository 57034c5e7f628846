package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.StatusCode;
import io.tenon.api.history.RestoreOptions;
import io.tenon.api.history.RestoreRequest;
import io.tenon.api.history.RestoreRequest.Revisions;
import io.tenon.commands.KeyPattern;
import io.tenon.history.KeyTrace.Kept;
import io.tenon.spi.history.KeyInterpreter;
import io.tenon.spi.history.KeyInterpreter.Phase;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Decides which keys a restore takes, and which of them are objects. Used by one thread. */
final class UndoFilter {
    private final RestoreRequest.Filter filter;
    private final Installations installations;
    private final RestoreOptions options;
    private final List<ByteString> prefixes;
    private final Set<String> unmatched = new LinkedHashSet<>();

    /** @throws io.tenon.api.RefusedException the filter needs an interpreter, and none runs */
    UndoFilter(RestoreRequest.Filter filter, Installations installations, RestoreOptions options) {
        this.filter = filter;
        this.installations = installations;
        this.options = options;
        if (isForObjects() && installations.interpreter().isEmpty()) {
            throw Refusal.of(StatusCode.UNAVAILABLE, "namespaces, kinds and releases are known only while the bundle kubernetes runs; "
                    + "'bundles' shows its state").asException();
        }
        prefixes = !filter.prefixes().isEmpty() ? filter.prefixes()
                : List.of(isForObjects() ? installations.defaultPrefix(prefix -> "--prefix " + prefix) : ByteString.EMPTY);
        filter.namespaces().forEach(name -> unmatched.add("the namespace " + name));
        filter.kinds().forEach(name -> unmatched.add("the kind " + name));
        filter.releases().forEach(name -> unmatched.add("the release " + name));
        filter.prefixes().forEach(prefix -> unmatched.add("the prefix " + KeyPattern.word(prefix)));
    }

    /** Whether it takes no plain key. */
    boolean isForObjects() {
        return !filter.namespaces().isEmpty() || !filter.kinds().isEmpty() || !filter.releases().isEmpty();
    }

    /** Whether the request has a filter, whose words are checked before the first write. */
    boolean hasWords() {
        return !filter.equals(RestoreRequest.Filter.ALL);
    }

    boolean takesAll() {
        return !hasWords() && options.selection().isEmpty() && options.namespace().isEmpty();
    }

    /** A namespace is below the prefix of its installation. The usual prefix stands for the default one. */
    ByteString scope(ByteString prefix) {
        if (options.namespace().isEmpty()) {
            return prefix;
        }
        Optional<KeyInterpreter> named = installations.of(prefix);
        if (named.isEmpty() && prefix.toStringUtf8().contains("/*/")) {
            throw Refusal.of(StatusCode.NOT_FOUND, "no cluster of Kubernetes has the keys " + KeyPattern.word(prefix)).asException();
        }
        return named.filter(_ -> !named.equals(installations.interpreter())).map(KeyInterpreter::prefix)
                .orElseGet(() -> installations.defaultPrefix(other -> "'restore " + other + "*/" + options.namespace().get() + "/'"));
    }

    /** Whether a key belongs to the one namespace that is rolled back, if there is one. */
    boolean isInScope(KeyValue kv) {
        return options.namespace().map(name -> installations.of(kv.getKey()).filter(known -> known.isInNamespace(kv, name)).isPresent()).orElse(true);
    }

    /** Each key that may match has one of these. */
    List<ByteString> prefixes() {
        return prefixes;
    }

    /** False if the name alone shows that the key is not taken. */
    boolean mayMatch(ByteString key) {
        Optional<KeyInterpreter> own = installations.of(key);
        return prefixes.stream().anyMatch(key::startsWith) && (!isForObjects() || own.isPresent())
                && own.or(installations::interpreter).stream().flatMap(known -> known.privatePrefixes().stream()).noneMatch(key::startsWith);
    }

    /** The prefixes of the installations whose objects may match. */
    List<ByteString> objectPrefixes() {
        return installations.all().stream().map(KeyInterpreter::prefix)
                .filter(own -> prefixes.stream().anyMatch(prefix -> prefix.startsWith(own) || own.startsWith(prefix))).toList();
    }

    boolean mayMatchObjects() {
        return !objectPrefixes().isEmpty();
    }

    private KeyInterpreter of(KeyValue object) {
        return installations.of(object.getKey()).orElseThrow();
    }

    /** Empty for a plain key. */
    String kind(KeyValue version) {
        return installations.kind(version);
    }

    /** Present if the interpreter plans the key. */
    Optional<String> objectKind(KeyValue version) {
        return Optional.of(kind(version)).filter(kind -> !kind.isEmpty() && options.handling() == RestoreOptions.Handling.INTERPRETED);
    }

    /** Whether a version would skip checks that the operator has not turned off: it is an object, but of an unknown installation, or cannot be read. */
    boolean isUncheckedObject(KeyValue version) {
        return options.handling() == RestoreOptions.Handling.INTERPRETED && kind(version).isEmpty()
                && installations.interpreter().filter(known -> known.isOwnValue(version.getValue())).isPresent();
    }

    Phase phase(KeyValue version) {
        return objectKind(version).map(_ -> of(version).phase(version)).orElse(Phase.LIVE);
    }

    /** The versions of a key by which it is chosen, the newest one first. */
    static List<KeyValue> ends(KeyTrace trace, Revisions span) {
        return Stream.of(trace.newest(span), trace.at(span.first() - 1)).flatMap(Optional::stream).map(Kept::read).toList();
    }

    boolean matches(KeyTrace trace, Revisions span) {
        return trace.newest(span).isPresent() && matches(ends(trace, span));
    }

    /** @param versions of one key, the newest one first; one of them has to be in a namespace or release */
    boolean matches(List<KeyValue> versions) {
        boolean isInRelease = isInRelease(versions);
        return matchesExceptRelease(versions) && isInRelease;
    }

    /** Whether the key does not match only because its release cannot be read. */
    boolean hasUnknownRelease(List<KeyValue> versions) {
        return filter.releases().stream().anyMatch(release -> versions.stream().anyMatch(version ->
                of(version).mayBeInRelease(version, namespaceOf(release), nameOf(release)))) && matchesExceptRelease(versions);
    }

    /** Whether the key is in the namespace of a chosen release, and only the release keeps it from matching. A release without one may be in any. */
    boolean isBesideRelease(List<KeyValue> versions) {
        KeyValue version = versions.getFirst();
        return objectKind(version).isPresent() && filter.releases().stream().map(UndoFilter::namespaceOf)
                .anyMatch(name -> name.isEmpty() || of(version).isInNamespace(version, name)) && matchesExceptRelease(versions);
    }

    /** Every test runs, so that each word that matches a key is noted. */
    boolean matchesExceptRelease(List<KeyValue> versions) {
        ByteString key = versions.getFirst().getKey();
        String kind = kind(versions.getFirst());
        List<Boolean> tests = List.of(
                matchesOne(filter.prefixes(), prefix -> "the prefix " + KeyPattern.word(prefix), key::startsWith),
                matchesKind(kind), isInNamespace(versions),
                options.selection().map(selection -> selection.includes(key, kind)).orElse(true));
        return !tests.contains(false);
    }

    private boolean matchesKind(String kind) {
        return matchesOne(filter.kinds(), name -> "the kind " + name, name -> name.equalsIgnoreCase(kind) || name.equalsIgnoreCase(kind + "s"));
    }

    private boolean isInNamespace(List<KeyValue> versions) {
        return matchesOne(filter.namespaces(), name -> "the namespace " + name,
                name -> versions.stream().anyMatch(version -> of(version).isInNamespace(version, name)));
    }

    boolean isInRelease(List<KeyValue> versions) {
        return matchesOne(filter.releases(), release -> "the release " + release,
                release -> versions.stream().anyMatch(version -> of(version).isInRelease(version, namespaceOf(release), nameOf(release))));
    }

    private static String namespaceOf(String release) {
        return release.substring(0, Math.max(0, release.indexOf('/')));
    }

    private static String nameOf(String release) {
        return release.substring(release.indexOf('/') + 1);
    }

    private <T> boolean matchesOne(List<T> words, Function<T, String> text, Predicate<T> test) {
        List<T> matching = words.stream().filter(test).toList();
        if (!unmatched.isEmpty()) {
            matching.forEach(word -> unmatched.remove(text.apply(word)));
        }
        return words.isEmpty() || !matching.isEmpty();
    }

    /** Notes the namespace, kind and release of an object that exists. A word for one of these is not mistyped, though the accident may have missed it. */
    void noteExisting(KeyValue object) {
        matchesKind(kind(object));
        isInNamespace(List.of(object));
        isInRelease(List.of(object));
    }

    /** The words of the filter that have matched no key so far, which may be mistyped. */
    List<String> unmatched() {
        return List.copyOf(unmatched);
    }
}
