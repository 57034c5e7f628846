package io.tenon.bnd;

import aQute.bnd.header.Attrs;
import aQute.bnd.osgi.Analyzer;
import aQute.bnd.osgi.Clazz;
import aQute.bnd.osgi.Constants;
import aQute.bnd.osgi.Descriptors.PackageRef;
import aQute.bnd.osgi.FileResource;
import aQute.bnd.osgi.Jar;
import aQute.bnd.osgi.Packages;
import aQute.bnd.osgi.Resource;
import aQute.bnd.service.AnalyzerPlugin;
import aQute.bnd.service.ManifestPlugin;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.jar.Manifest;
import java.util.stream.Stream;

/**
 * Embeds jars, so that they see what they would see on the project's class path: one another, the dependencies that the node provides, and the JDK, which needs
 * no import. They see no other package of the node. An optional dependency of a library is therefore neither required nor bound to the node's copy.
 *
 * <p>bnd's own {@code -includeresource} would import all that a library refers to, and would take its annotations for components and requirements of the
 * bundle. So the jars are added after the analysis.
 */
public final class LibraryEmbedder implements AnalyzerPlugin, ManifestPlugin {
    /** The property of the build with the jars to embed, as a class path. */
    static final String LIBRARIES = "tenon.libraries";

    /** After the plugins that add references, such as that for components. */
    @Override
    public int ordering() {
        return Integer.MAX_VALUE;
    }

    /** Changes the referred packages, from which bnd makes {@code Import-Package}. */
    @Override
    public boolean analyzeJar(Analyzer analyzer) throws Exception {
        List<File> libraries = libraries(analyzer);
        Map<PackageRef, File> embedded = new TreeMap<>();
        Set<PackageRef> used = new TreeSet<>();
        for (File library : libraries) {
            readClasses(analyzer, library, embedded, used);
        }
        Packages referred = analyzer.getReferred();
        used.addAll(referred.keySet());
        for (PackageRef name : used) {
            Optional<Jar> provider = provider(analyzer, name, libraries);
            if (provider.isPresent() && embedded.containsKey(name)) {
                analyzer.error("The package %s is in the library %s and in %s, which the node provides. Exclude the library in pom.xml", name,
                        embedded.get(name).getName(), provider.get().getSource().getName());
            } else if (provider.isPresent()) {
                // A node has to refuse the bundle if a contract does not fit.
                referred.putIfAbsent(name, name.getFQN().startsWith("io.tenon.") ? new Attrs() : Attrs.create(Constants.RESOLUTION_DIRECTIVE, Constants.OPTIONAL));
            } else if (embedded.containsKey(name)) {
                referred.remove(name);
            }
        }
        return false;
    }

    private static List<File> libraries(Analyzer analyzer) throws IOException {
        String path = analyzer.getProperty(LIBRARIES);
        if (path == null) {
            throw new IOException("the property " + LIBRARIES + " is not set; maven-dependency-plugin has to run before bnd");
        }
        return Stream.of(path.split(File.pathSeparator)).filter(file -> file.endsWith(".jar")).map(File::new).toList();
    }

    private static void readClasses(Analyzer analyzer, File library, Map<PackageRef, File> embedded, Set<PackageRef> used) throws Exception {
        try (Jar jar = new Jar(library)) {
            for (Map.Entry<String, Resource> entry : jar.getResources().entrySet()) {
                if (isClass(entry.getKey())) {
                    Clazz type = new Clazz(analyzer, entry.getKey(), entry.getValue());
                    type.parseClassFile();
                    used.addAll(type.getReferred());
                    embedded.putIfAbsent(type.getClassName().getPackageRef(), library);
                }
            }
        }
    }

    private static boolean isClass(String path) {
        return path.endsWith(".class") && !path.endsWith("module-info.class");
    }

    /** The jar of the class path that has this package, and is neither embedded nor the project's own code. */
    private static Optional<Jar> provider(Analyzer analyzer, PackageRef name, List<File> libraries) {
        return analyzer.getClasspath().stream().filter(_ -> !analyzer.getContained().containsKey(name))
                .filter(jar -> Optional.ofNullable(jar.getDirectory(name.getBinary())).stream().flatMap(files -> files.keySet().stream())
                        .anyMatch(LibraryEmbedder::isClass))
                .filter(jar -> !libraries.contains(jar.getSource())).findFirst();
    }

    /** Adds the jars in their order. Each name begins with a number, because artifacts of two groups may have the same file name. */
    @Override
    public void mainSet(Analyzer analyzer, Manifest manifest) throws IOException {
        List<String> classPath = new ArrayList<>(List.of(Optional.ofNullable(manifest.getMainAttributes().getValue(Constants.BUNDLE_CLASSPATH)).orElse(".")));
        for (File library : libraries(analyzer)) {
            classPath.add("lib/" + classPath.size() + "-" + library.getName());
            analyzer.getJar().putResource(classPath.getLast(), new FileResource(library));
            manifest.getMainAttributes().putValue(Constants.BUNDLE_CLASSPATH, String.join(",", classPath));
        }
    }
}
