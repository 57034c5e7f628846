package io.tenon.runtime.host.deploy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * The modules of the JDK that this Java has and lacks. The runtime of the release's archive is cut by jlink, and does not know the packages of the others.
 *
 * @param present the module of each package of this Java
 */
record JdkModules(Map<String, String> present) {
    /** The modules that a node can do without, each with the roots of its packages. */
    static final Map<String, List<String>> OPTIONAL = Map.ofEntries(
            Map.entry("java.compiler", List.of("javax.annotation.processing", "javax.lang.model", "javax.tools")),
            Map.entry("java.datatransfer", List.of("java.awt.datatransfer")),
            Map.entry("java.desktop", List.of("java.applet", "java.awt", "java.beans", "javax.accessibility", "javax.imageio", "javax.print", "javax.sound",
                    "javax.swing")),
            Map.entry("java.instrument", List.of("java.lang.instrument")),
            Map.entry("java.management.rmi", List.of("javax.management.remote.rmi")),
            Map.entry("java.prefs", List.of("java.util.prefs")),
            Map.entry("java.rmi", List.of("java.rmi", "javax.rmi.ssl")),
            Map.entry("java.scripting", List.of("javax.script")),
            Map.entry("java.security.jgss", List.of("javax.security.auth.kerberos", "org.ietf.jgss")),
            Map.entry("java.smartcardio", List.of("javax.smartcardio")),
            Map.entry("java.sql.rowset", List.of("javax.sql.rowset")),
            Map.entry("java.xml.crypto", List.of("javax.xml.crypto")),
            Map.entry("jdk.attach", List.of("com.sun.tools.attach")),
            Map.entry("jdk.compiler", List.of("com.sun.source", "com.sun.tools.javac")),
            Map.entry("jdk.dynalink", List.of("jdk.dynalink")),
            Map.entry("jdk.httpserver", List.of("com.sun.net.httpserver")),
            Map.entry("jdk.jartool", List.of("jdk.security.jarsigner")),
            Map.entry("jdk.jdi", List.of("com.sun.jdi")),
            Map.entry("jdk.jshell", List.of("jdk.jshell")),
            Map.entry("jdk.management.jfr", List.of("jdk.management.jfr")),
            Map.entry("jdk.nio.mapmode", List.of("jdk.nio.mapmode")),
            Map.entry("jdk.sctp", List.of("com.sun.nio.sctp")),
            Map.entry("jdk.security.auth", List.of("com.sun.security.auth")),
            Map.entry("jdk.security.jgss", List.of("com.sun.security.jgss")),
            Map.entry("jdk.xml.dom", List.of("org.w3c.dom.css", "org.w3c.dom.html", "org.w3c.dom.stylesheets", "org.w3c.dom.xpath")));
    private static final Pattern MISSING_CLASS = Pattern.compile("(?:NoClassDefFoundError|ClassNotFoundException): ([\\w./]+)[./]");

    static JdkModules ofThisJava() {
        return new JdkModules(ModuleLayer.boot().modules().stream().flatMap(module -> module.getPackages().stream().map(name -> Map.entry(name, module)))
                .collect(Collectors.toMap(Map.Entry::getKey, entry -> entry.getValue().getName(), (first, _) -> first)));
    }

    /** The module that would have this package, if this Java lacks it. The longest root decides. */
    Optional<String> absentModuleOf(String packageName) {
        for (String root = packageName; root.contains(".") && !present.containsKey(packageName); root = root.substring(0, root.lastIndexOf('.'))) {
            for (Map.Entry<String, List<String>> module : OPTIONAL.entrySet()) {
                if (module.getValue().contains(root)) {
                    return Optional.of(module.getKey()).filter(name -> !present.containsValue(name));
                }
            }
        }
        return Optional.empty();
    }

    /** The need for the absent modules of these packages, as the object of "it needs". */
    Optional<String> needOf(Collection<String> packages) {
        List<String> modules = packages.stream().flatMap(name -> absentModuleOf(name).stream()).distinct().sorted().toList();
        return modules.isEmpty() ? Optional.empty() : Optional.of("the " + (modules.size() == 1 ? "module " : "modules ") + String.join(", ", modules)
                + ", which this Java lacks: set TENON_JAVA_HOME to a full JDK");
    }

    /** Adds the module to the text of a failure that names a class of an absent one. */
    String explained(String failure) {
        return failure + needOf(MISSING_CLASS.matcher(failure).results().map(found -> found.group(1).replace('/', '.')).toList())
                .map("; it needs "::concat).orElse("");
    }

    /**
     * The packages {@code java.*} that the author's own classes use, which no manifest has to import. These are the classes that use a type of Tenon. Those
     * of libraries do not count, because they name many types that they never load.
     *
     * @throws IllegalArgumentException a class file is malformed
     */
    static Set<String> usedBy(Path jar) {
        Set<String> packages = new TreeSet<>();
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                byte[] bytes = entry.getName().endsWith(".class") ? zip.getInputStream(entry).readAllBytes() : new byte[0];
                if (!entry.getName().startsWith("META-INF/") && new String(bytes, ISO_8859_1).contains("io/tenon/")) {
                    for (PoolEntry constant : ClassFile.of().parse(bytes).constantPool()) {
                        if (constant instanceof ClassEntry type && type.asInternalName().startsWith("java/")) {
                            packages.add(type.asSymbol().packageName());
                        }
                    }
                }
            }
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
        return packages;
    }
}
