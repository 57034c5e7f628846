package io.tenon.api.config;

import io.tenon.spi.node.FlagCheck;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * The flags that one version of a bundle declares in its resource {@value #RESOURCE}. Format: {@code docs/formats/flags.md}; reasons: ADR 59.
 *
 * @param bundle   its name for operators
 * @param settings the lines before the first flag, which concern the whole bundle
 * @param text     the content of the resource
 */
public record BundleFlags(String bundle, List<Declared> flags, Map<Setting, String> settings, String text) {
    public static final String RESOURCE = "META-INF/tenon/flags.conf";
    private static final int MAX_BYTES = 64 << 10;

    /** One flag of a bundle. */
    public record Declared(Flag flag, Set<Trait> traits) {
    }

    /** A property that etcd's flags lack. */
    public enum Trait {
        /** The bundle runs if the flag is set. */
        STARTS,
        /** No log, shell or port shows the value. */
        SECRET,
        /** The flag asks for authentication or encryption, so a misspelled setting ends the start (ADR 58). */
        PROTECTS,
        /** The flag names a file with root's password, with which its bundle enables authentication. Messages about missing authentication name it. */
        ENABLES_AUTH,
        /** The number counts bytes, and may have a unit. */
        SIZE
    }

    /** A line that concerns the whole bundle. */
    public enum Setting {
        /** The name of the bundle's {@link FlagCheck}. */
        CHECK,
        /** A flag of etcd or of another bundle that starts this bundle. */
        STARTS_WITH,
        /** A regular expression for the values of that flag which start it. */
        STARTS_WITH_VALUE,
        /** A boolean flag that is the configured state of this bundle. A choice for that flag is a choice for the bundle. */
        SWITCH,
        /** {@code true} if a wildcard in a profile matches the bundle although it has flags that start it. */
        BY_DEFAULT,
        /** Comma-separated bundles that run whenever a flag starts this one. */
        NEEDS,
        /** {@code true} if a node whose flags start the bundle serves no client before the bundle's {@link io.tenon.spi.node.StartCheck} has passed. */
        HOLDS_START,
        /** A text flag of the bundle that makes it the {@link ManagingBundle} if it is not empty. */
        MANAGES_MEMBERS_WITH,
        /** A text flag with the key for the member's files, which the kernel reads: see {@link io.tenon.api.encryption.KeyFlags}. */
        ENCRYPTS_WITH,
        /** A text flag with a former key, which confirms a change of the key at a start. */
        DECRYPTS_WITH,
        /** A flag that turns on the {@link io.tenon.api.backup.ChangeFeed}, which has to record before the bundle starts. */
        CHANGE_FEED_WITH,
        /** A flag with the memory limit of that feed. */
        CHANGE_FEED_BYTES,
        /** Comma-separated flags that the bundle reads at each use, so that it needs no restart when they change. */
        FOLLOWS,
        /** Comma-separated flags of etcd or of other bundles for whose change the bundle restarts, as it does for its own. */
        RESTARTS_WITH,
        /** Comma-separated flags of the bundle that cannot change while the node runs. */
        READ_AT_START,
        /** Comma-separated flags of the bundle with which a lower value removes data sooner: see {@link RetentionWait}. */
        RETENTIONS,
        /** Comma-separated flags that have an effect only on the leader. */
        LEADER_ONLY
    }

    /** Loads a class of a bundle. */
    public interface Classes {
        Class<?> load(String name) throws ClassNotFoundException;
    }

    /** @throws BadFlagException the text is invalid; the message names the line */
    public static BundleFlags parse(String bundle, String text) {
        return new BundleFlagsParser(bundle, text).parse();
    }

    /**
     * Reads the resource from a stream, which stays open.
     *
     * @throws BadFlagException it is invalid or too long
     */
    public static BundleFlags read(String bundle, InputStream resource) throws IOException {
        byte[] bytes = resource.readNBytes(MAX_BYTES + 1);
        if (bytes.length > MAX_BYTES) {
            throw BadFlagException.refused(RESOURCE + " has more than " + (MAX_BYTES >> 10) + " KiB");
        }
        try {
            return parse(bundle, SmallTextFile.decode(bytes));
        } catch (SmallTextFile.EncodingException malformed) {
            throw BadFlagException.refused(RESOURCE + ", line " + malformed.line() + ": " + malformed.getMessage());
        }
    }

    /**
     * Reads the resource of a jar; empty if it has none.
     *
     * @throws BadFlagException it is invalid or too long
     */
    public static Optional<BundleFlags> read(String bundle, ZipFile jar) throws IOException {
        ZipEntry entry = jar.getEntry(RESOURCE);
        if (entry == null) {
            return Optional.empty();
        }
        try (InputStream resource = jar.getInputStream(entry)) {
            return Optional.of(read(bundle, resource));
        }
    }

    /** The value of a line that concerns the whole bundle. */
    public Optional<String> setting(Setting name) {
        return Optional.ofNullable(settings.get(name));
    }

    /** True if a setting with the values {@code true} and {@code false} is on. */
    public boolean isOn(Setting name) {
        return "true".equals(settings.get(name));
    }

    /** The names of all flags that start the bundle. */
    public List<String> startingFlags() {
        return Stream.concat(flags.stream().filter(each -> each.traits.contains(Trait.STARTS)).map(each -> each.flag.name()),
                setting(Setting.STARTS_WITH).stream()).toList();
    }

    /** True if the bundle runs only when a flag or a profile names it. */
    public boolean isOnDemand() {
        return !isOn(Setting.BY_DEFAULT) && !startingFlags().isEmpty();
    }

    /** The first flag that starts the bundle in this configuration. */
    public Optional<String> startedBy(NodeConfig config) {
        return startingFlags().stream().filter(name -> DeclaredFlags.isSet(config, name) && hasStartingValue(config, name)).findFirst();
    }

    private boolean hasStartingValue(NodeConfig config, String name) {
        return !name.equals(settings.get(Setting.STARTS_WITH))
                || setting(Setting.STARTS_WITH_VALUE).map(pattern -> Pattern.matches(pattern, config.text(name).strip())).orElse(true);
    }

    /** The names of the bundles that run with this one. */
    public List<String> needs() {
        return listed(Setting.NEEDS);
    }

    /** The items of a setting that is a list. */
    public List<String> listed(Setting name) {
        return setting(name).stream().flatMap(names -> Stream.of(names.split("[,\\s]+"))).toList();
    }

    /** The names of its flags that differ from their defaults. */
    public List<String> changed(NodeConfig config) {
        return flags.stream().map(Declared::flag).filter(flag -> !config.flags().getOrDefault(flag.name(), flag.defaultValue()).equals(flag.defaultValue()))
                .map(Flag::name).toList();
    }

    /**
     * Runs the bundle's {@link FlagCheck}, if it has one and a flag differs from its default.
     *
     * @throws BadFlagException the check refuses the flags, or cannot run; only in the second case it has a cause
     */
    public void check(NodeConfig config, Classes classes) {
        run(FlagCheck::check, config, classes);
    }

    /** As {@link #check}, before flags change while the node runs. */
    public void checkChange(NodeConfig config, Classes classes) {
        run(FlagCheck::checkChange, config, classes);
    }

    private void run(BiConsumer<FlagCheck, NodeConfig> method, NodeConfig config, Classes classes) {
        if (!settings.containsKey(Setting.CHECK) || changed(config).isEmpty()) {
            return;
        }
        String name = settings.get(Setting.CHECK);
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        try {
            Class<?> check = classes.load(name);
            // The launcher runs a check without the framework, which sets this loader for all other calls.
            thread.setContextClassLoader(check.getClassLoader());
            method.accept(check.asSubclass(FlagCheck.class).getConstructor().newInstance(), config);
        } catch (BadFlagException refused) {
            throw new BadFlagException(refused.reason(), Secrets.message(String.valueOf(refused.getMessage()), config));
        } catch (ReflectiveOperationException | RuntimeException | Error failure) {
            BadFlagException refused = BadFlagException.refused("the bundle " + bundle + " cannot check its flags with " + name + ": "
                    + Secrets.message(failure.toString(), config));
            refused.initCause(failure);
            throw refused;
        } finally {
            thread.setContextClassLoader(before);
        }
    }
}
