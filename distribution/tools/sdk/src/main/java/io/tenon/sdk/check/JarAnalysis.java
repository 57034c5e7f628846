package io.tenon.sdk.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.BundleFlags;
import io.tenon.api.deploy.ManifestClause;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.ExceptionCatch;
import java.lang.classfile.instruction.NewReferenceArrayInstruction;
import java.lang.classfile.instruction.TypeCheckInstruction;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * Compares the manifest of a jar with its content, and runs none of its code. A missing import is a mistake only in the bundle's own classes, because libraries
 * have optional dependencies. Own classes are those in or below the package of the activator, of a component, or of the symbolic name.
 */
final class JarAnalysis {
    private static final int MAX_ENTRY_BYTES = 16 << 20;
    private static final int MAX_LISTED = 5;
    private static final String CLASS_SUFFIX = ".class";
    private static final Pattern IMPLEMENTATION = Pattern.compile("<(?:\\w+:)?implementation\\s+class\\s*=\\s*[\"']([^\"']+)");
    private static final Pattern TYPE_IN_DESCRIPTOR = Pattern.compile("L([^;]+);");

    private final Attributes headers;
    private final List<String> entries;
    private final List<String> flags;
    /** The classes that the framework instantiates. */
    private final Set<String> roots = new TreeSet<>();
    /** Each class of the Bundle-ClassPath, with the classes outside of {@code java.*} that it needs. */
    private final Map<String, List<String>> classes = new TreeMap<>();

    private JarAnalysis(JarFile jar) throws IOException {
        headers = jar.getManifest() == null ? new Attributes() : jar.getManifest().getMainAttributes();
        if (paths("Bundle-SymbolicName").isEmpty()) {
            throw new RejectedJarException("the jar is not a bundle: its manifest has no Bundle-SymbolicName");
        }
        entries = jar.stream().map(ZipEntry::getName).toList();
        flags = BundleFlags.read(symbolicName(), jar).stream().flatMap(all -> all.flags().stream()).map(declared -> declared.flag().name()).toList();
        roots.addAll(paths("Bundle-Activator"));
        for (String path : paths("Service-Component")) {
            readComponents(jar, path);
        }
        for (String path : paths("Bundle-ClassPath").isEmpty() ? List.of(".") : paths("Bundle-ClassPath")) {
            readClasses(jar, path);
        }
    }

    static JarAnalysis read(Path file) throws RejectedJarException {
        try (JarFile jar = new JarFile(file.toFile())) {
            return new JarAnalysis(jar);
        } catch (RejectedJarException rejected) {
            throw rejected;
        } catch (BadFlagException invalid) {
            throw new RejectedJarException("the jar declares invalid flags: " + invalid.getMessage());
        } catch (IOException | IllegalArgumentException | SecurityException damaged) {
            throw new RejectedJarException(file + " cannot be read as a jar: " + damaged.getMessage());
        }
    }

    private String symbolicName() {
        return paths("Bundle-SymbolicName").getFirst();
    }

    List<String> flags() {
        return flags;
    }

    private List<String> paths(String header) {
        return ManifestClause.parse(Objects.requireNonNullElse(headers.getValue(header), "")).stream().flatMap(clause -> clause.paths().stream())
                .map(path -> path.replaceAll("\"|^/", "")).toList();
    }

    private static Predicate<String> glob(String pattern) {
        return Pattern.compile(Pattern.quote(pattern).replace("*", "\\E.*\\Q")).asMatchPredicate();
    }

    private void readComponents(JarFile jar, String path) throws IOException {
        List<String> files = entries.stream().filter(glob(path)).toList();
        if (files.isEmpty()) {
            throw new RejectedJarException("Service-Component names " + path + ", which the jar lacks");
        }
        for (String file : files) {
            try (InputStream content = jar.getInputStream(jar.getEntry(file))) {
                String xml = new String(content.readNBytes(MAX_ENTRY_BYTES), UTF_8).replaceAll("(?s)<!--.*?-->", "");
                IMPLEMENTATION.matcher(xml).results().forEach(found -> roots.add(found.group(1)));
            }
        }
    }

    private void readClasses(JarFile jar, String path) throws IOException {
        if (entries.contains(path) && !path.endsWith("/")) {
            try (ZipInputStream nested = new ZipInputStream(jar.getInputStream(jar.getEntry(path)))) {
                for (ZipEntry entry = nested.getNextEntry(); entry != null; entry = nested.getNextEntry()) {
                    readClass(entry.getName(), nested);
                }
            }
            return;
        }
        String folder = path.equals(".") || path.isEmpty() ? "" : path.replaceFirst("/?$", "/");
        List<String> files = entries.stream().filter(name -> name.startsWith(folder)).toList();
        if (files.isEmpty()) {
            throw new RejectedJarException("Bundle-ClassPath names " + path + ", which the jar lacks");
        }
        for (String file : files) {
            try (InputStream content = jar.getInputStream(jar.getEntry(file))) {
                readClass(file, content);
            }
        }
    }

    /** Leaves out annotations and the owners of inlined constants, which the JVM does not load. */
    private void readClass(String file, InputStream content) throws IOException {
        if (!file.endsWith(CLASS_SUFFIX) || file.startsWith("META-INF/")) {
            return;
        }
        ClassModel model = ClassFile.of().parse(content.readNBytes(MAX_ENTRY_BYTES));
        StringBuilder descriptors = new StringBuilder();
        Stream.concat(model.superclass().stream(), model.interfaces().stream()).forEach(type -> descriptors.append(descriptor(type)));
        model.fields().forEach(field -> descriptors.append(field.fieldType().stringValue()));
        for (PoolEntry entry : model.constantPool()) {
            if (entry instanceof MemberRefEntry member) {
                descriptors.append(descriptor(member.owner()));
            }
        }
        for (MethodModel method : model.methods()) {
            descriptors.append(method.methodType().stringValue());
            method.code().ifPresent(code -> code.forEach(element -> descriptors.append(operandDescriptor(element))));
        }
        classes.put(model.thisClass().asInternalName().replace('/', '.'), TYPE_IN_DESCRIPTOR.matcher(descriptors).results()
                .map(type -> type.group(1).replace('/', '.')).filter(type -> !type.startsWith("java.")).distinct().map(String::intern).toList());
    }

    private static String operandDescriptor(CodeElement element) {
        return switch (element) {
            case TypeCheckInstruction check -> descriptor(check.type());
            case NewReferenceArrayInstruction array -> descriptor(array.componentType());
            case ExceptionCatch handler -> handler.catchType().map(JarAnalysis::descriptor).orElse("");
            case ConstantInstruction.LoadConstantInstruction load when load.constantEntry() instanceof ClassEntry type -> descriptor(type);
            default -> "";
        };
    }

    private static String descriptor(ClassEntry type) {
        return type.asSymbol().descriptorString();
    }

    private static String packageOf(String type) {
        return type.substring(0, Math.max(0, type.lastIndexOf('.')));
    }

    /** Returns a note for the author, if there is one. */
    Optional<String> check() throws RejectedJarException {
        if (roots.isEmpty() && paths("Export-Package").isEmpty() && entries.stream().noneMatch(glob("META-INF/services/io.tenon.*"))) {
            throw new RejectedJarException("the bundle does nothing: it has no Service-Component, Bundle-Activator or Export-Package");
        }
        if (classes.keySet().stream().anyMatch(glob("io.tenon.spi.*")) && paths("Import-Package").stream().noneMatch(glob("io.tenon.spi.*"))) {
            throw new RejectedJarException("the jar contains a copy of Tenon's contracts; import them instead");
        }
        if (!paths("Require-Bundle").isEmpty()) {
            return Optional.of("not checked: the imports, because the manifest has Require-Bundle");
        }
        Set<String> imports = new HashSet<>(paths("Import-Package"));
        Predicate<String> isImported = paths("DynamicImport-Package").stream().map(JarAnalysis::glob).reduce(imports::contains, Predicate::or);
        Predicate<String> isMissing = type -> !classes.containsKey(type) && !isImported.test(packageOf(type));
        List<String> own = Stream.concat(roots.stream().map(JarAnalysis::packageOf), Stream.of(symbolicName())).toList();
        Map<String, String> mistakes = new TreeMap<>();
        Set<String> ofLibraries = new TreeSet<>();
        roots.stream().filter(isMissing).forEach(root -> mistakes.put(root, "the activator or component " + root + " is not in the jar"));
        classes.forEach((user, needed) -> needed.stream().filter(isMissing).forEach(type -> {
            if (own.contains(packageOf(user)) || own.stream().anyMatch(name -> user.startsWith(name + "."))) {
                mistakes.putIfAbsent(packageOf(type), user + " uses " + type + ", which is not in the jar, and Import-Package lacks " + packageOf(type));
            } else {
                ofLibraries.add(packageOf(type));
            }
        }));
        if (!mistakes.isEmpty()) {
            throw new RejectedJarException(firstOf(mistakes.values(), "\n"));
        }
        // A bundle sees the JDK without an import.
        ModuleLayer.boot().modules().forEach(module -> ofLibraries.removeAll(module.getPackages()));
        return ofLibraries.isEmpty() ? Optional.empty() : Optional.of("assumed to be optional for the embedded libraries: " + firstOf(ofLibraries, ", "));
    }

    private static String firstOf(Collection<String> all, String separator) {
        return all.stream().limit(MAX_LISTED).collect(Collectors.joining(separator))
                + (all.size() > MAX_LISTED ? separator + "and " + (all.size() - MAX_LISTED) + " more" : "");
    }
}
