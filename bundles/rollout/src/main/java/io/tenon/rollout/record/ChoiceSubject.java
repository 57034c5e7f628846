package io.tenon.rollout.record;

import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.FlagKind;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * A property of a member that the cluster can choose.
 *
 * @param name of a flag without dashes, or of a bundle as operators read it; empty for the other kinds
 */
public record ChoiceSubject(Kind kind, String name) implements Comparable<ChoiceSubject> {
    public static final ChoiceSubject ENGINE = new ChoiceSubject(Kind.ENGINE, "");
    public static final ChoiceSubject RELEASE = new ChoiceSubject(Kind.RELEASE, "");
    /** The values of {@link Kind#STATE}. */
    public static final String RUNNING = "running";
    public static final String STOPPED = "stopped";
    /** The flags of the mode and the retention, which are chosen, adopted and reset together. */
    public static final List<String> COMPACTION = List.of("auto-compaction-mode", "auto-compaction-retention");
    private static final Comparator<ChoiceSubject> ORDER = Comparator.comparing(ChoiceSubject::kind).thenComparing(ChoiceSubject::name);

    /** In the order in which a member applies them: a jar may bring the flags, the bundle or the engine that the later kinds name. */
    public enum Kind {
        /** The value is a {@link JarValue}. */
        JAR,
        /** The value is in the flag's normalized notation. */
        SETTING,
        /** The value is {@link #RUNNING} or {@link #STOPPED}. */
        STATE,
        /** The value is the id of a storage engine. */
        ENGINE,
        /** The value is the version that the member reports: that of its patch release, or else of its installation. */
        RELEASE
    }

    public ChoiceSubject {
        Objects.requireNonNull(kind, "kind");
        if (name.isEmpty() != (kind == Kind.ENGINE || kind == Kind.RELEASE)) {
            throw new IllegalArgumentException("a choice of the kind " + kind + " cannot have the name '" + name + "'");
        }
    }

    public static ChoiceSubject jar(String bundle) {
        return new ChoiceSubject(Kind.JAR, bundle);
    }

    public static ChoiceSubject setting(String flag) {
        return new ChoiceSubject(Kind.SETTING, flag);
    }

    public static ChoiceSubject state(String bundle) {
        return new ChoiceSubject(Kind.STATE, bundle);
    }

    /** True if the configuration can set this subject, so that a later flag counts over its choice. */
    boolean hasFlag() {
        return kind == Kind.SETTING || kind == Kind.STATE;
    }

    /** The state of a bundle in the place of its switch, such as {@code api-v2} for {@code enable-v2}; otherwise this subject. */
    public ChoiceSubject withoutSwitch() {
        return kind == Kind.SETTING ? DeclaredFlags.switchedBy(name).map(ChoiceSubject::state).orElse(this) : this;
    }

    /** The value of a choice for {@link #withoutSwitch}. A switch has many notations, such as {@code 1} for {@code true}. */
    public String valueWithoutSwitch(String value) {
        return withoutSwitch().equals(this) ? value : FlagKind.isOn(Map.of(name, FlagKind.BOOL.normalized(value)), name) ? RUNNING : STOPPED;
    }

    /** The opposite of {@link #key}. */
    static ChoiceSubject ofKey(String key) {
        String[] parts = key.split("/", 2);
        return new ChoiceSubject(Kind.valueOf(parts[0].toUpperCase(Locale.ROOT)), parts.length == 1 ? "" : parts[1]);
    }

    /** The form in files and messages, such as {@code setting/log-level}. */
    public String key() {
        return kind.name().toLowerCase(Locale.ROOT) + (name.isEmpty() ? "" : "/" + name);
    }

    @Override
    public int compareTo(ChoiceSubject other) {
        return ORDER.compare(this, other);
    }

    /** As operators read it. */
    @Override
    public String toString() {
        return switch (kind) {
            case JAR -> "jar of " + name;
            case SETTING -> "--" + name;
            case STATE -> "bundle " + name;
            case ENGINE -> "storage engine";
            case RELEASE -> "release";
        };
    }
}
