package io.tenon.offline.added;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Makes instances of the classes that jars name in {@code META-INF/services}. Unlike {@link java.util.ServiceLoader}, it reads each jar by itself: it knows
 * the jar of each class and of each failure, and does not find a replaced jar through the class path. Used by one thread.
 */
final class JarServices {
    private static final int MAX_FILE_BYTES = 64 << 10;

    private final List<Path> jars;
    private final Function<Path, ClassLoader> loaders;
    private final Consumer<String> warnings;

    /** An instance, and the jar that names its class. */
    record Provided<T>(Path jar, T instance) {
    }

    /** @param loaders is asked only for jars that name a class */
    JarServices(List<Path> jars, Function<Path, ClassLoader> loaders, Consumer<String> warnings) {
        this.jars = List.copyOf(jars);
        this.loaders = loaders;
        this.warnings = warnings;
    }

    /** In the order of the jars. A jar or a class that fails is left out with a warning. */
    <T> List<Provided<T>> load(Class<T> contract) {
        List<Provided<T>> found = new ArrayList<>();
        for (Path jar : jars) {
            for (String name : classNames(jar, contract)) {
                try {
                    found.add(new Provided<>(jar, Class.forName(name, true, loaders.apply(jar)).asSubclass(contract).getConstructor().newInstance()));
                } catch (ReflectiveOperationException | RuntimeException | LinkageError broken) {
                    warnings.accept(jar + ": the class " + name + " is left out, because it is no usable " + contract.getSimpleName() + ": " + reason(broken));
                }
            }
        }
        return found;
    }

    private List<String> classNames(Path jar, Class<?> contract) {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            ZipEntry entry = zip.getEntry("META-INF/services/" + contract.getName());
            if (entry == null) {
                return List.of();
            }
            try (InputStream file = zip.getInputStream(entry)) {
                byte[] bytes = file.readNBytes(MAX_FILE_BYTES + 1);
                if (bytes.length > MAX_FILE_BYTES) {
                    throw new IOException(entry.getName() + " has more than " + MAX_FILE_BYTES + " bytes");
                }
                return new String(bytes, UTF_8).lines().map(line -> line.replaceFirst("#.*", "").strip()).filter(line -> !line.isEmpty()).distinct().toList();
            }
        } catch (IOException unreadable) {
            warnings.accept(jar + " is left out, because it cannot be read: " + unreadable.getMessage());
            return List.of();
        }
    }

    /** The failure of a jar's code, for the operator and for the jar's author. */
    static String reason(Throwable failure) {
        return switch (failure) {
            case InvocationTargetException wrapped -> reason(wrapped.getCause());
            case ExceptionInInitializerError wrapped when wrapped.getCause() != null -> reason(wrapped.getCause());
            case ClassNotFoundException _, NoClassDefFoundError _ -> "the class " + String.valueOf(failure.getMessage()).replace('/', '.') + " is missing";
            case NoSuchMethodException _, IllegalAccessException _ -> "it has to be public, with a public constructor without parameters";
            default -> failure.toString();
        };
    }
}
