package io.tenon.tidy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.jar.Attributes;
import java.util.stream.Collectors;

/**
 * The allowed dependencies. Every bundle imports the kernel's contracts and messages, OSGi and library packages, and nothing of another
 * bundle; only kernel and library bundles export. A bundle that exports nothing can be updated with no other one restarted.
 */
final class BundleRule {

    private static final Set<String> KERNEL_EXPORTERS = Set.of("kernel/api", "kernel/wire");

    /** Packages of library bundles, each with all below it. A new library is named here and in docs/adr. */
    private static final List<String> LIBRARIES = List.of("org.slf4j", "com.google.protobuf", "com.google.common", "com.google.rpc",
            "io.grpc", "io.netty", "io.perfmark", "at.favre.lib.crypto.bcrypt", "org.eclipse.jetty", "org.h2.mvstore", "org.apache.felix.service.command",
            "io.tenon.bolt", "io.tenon.commands", "io.tenon.grpc", "io.tenon.http", "io.tenon.lz4", "io.tenon.tls", "io.tenon.yaml",
            "org.rocksdb", "com.google.gson", "picocli", "org.apache.felix.gogo.runtime");

    private static final List<String> KERNEL = List.of("io.tenon.api", "io.tenon.spi", "io.tenon.wire");

    /** The engines of authors import this package, so it is not named after its bundle. */
    private static final String STORAGE_LIBRARY = "io.tenon.spi.storage.session";

    /** Packages of the JDK besides java.*, which is never imported. */
    private static final Set<String> JDK = ModuleLayer.boot().modules().stream()
            .flatMap(module -> module.getDescriptor().exports().stream())
            .filter(export -> !export.isQualified())
            .map(export -> export.source())
            .collect(Collectors.toSet());

    private BundleRule() {}

    /** Folder to symbolic name: the edges say "edge" where their folder says "api", which is the kernel's package. */
    static String symbolicName(String module) {
        String folder = module.substring(module.indexOf('/') + 1);
        return "io.tenon." + (module.startsWith("bundles/api-") ? folder.replaceFirst("api-", "edge-") : folder).replace('-', '.');
    }

    /**
     * One sentence for each breach of the rule; empty when there is none.
     *
     * @param module folder from the root, such as {@code bundles/wal}
     * @param manifest main section of the built jar's manifest
     * @param packages packages with classes in the jar
     */
    static List<String> complaints(String module, Attributes manifest, Set<String> packages) {
        var complaints = new ArrayList<String>();
        String name = symbolicName(module);
        if (!List.of(name).equals(ManifestHeaders.names(manifest.getValue("Bundle-SymbolicName")))) {
            complaints.add("is named " + manifest.getValue("Bundle-SymbolicName") + " instead of " + name);
        }
        String folder = module.substring(module.indexOf('/') + 1);
        if (!folder.equals(manifest.getValue("Bundle-Name"))) {
            complaints.add("is called " + manifest.getValue("Bundle-Name") + " by operators instead of " + folder);
        }
        boolean library = module.startsWith("bundles/lib-");
        if (!library && !KERNEL_EXPORTERS.contains(module)) {
            ManifestHeaders.names(manifest.getValue("Export-Package")).forEach(each -> complaints.add("exports " + each));
        }
        if (module.equals("kernel/api")) {
            // What a package has to hide does not belong among the contracts.
            packages.stream().filter(own -> !ManifestHeaders.names(manifest.getValue("Export-Package")).contains(own))
                    .forEach(own -> complaints.add("does not export " + own));
        }
        for (String imported : ManifestHeaders.names(manifest.getValue("Import-Package"))) {
            if (!mayImport(imported) && (!library || within(imported, "io.tenon"))) {
                complaints.add("imports " + imported);
            }
        }
        for (String header : List.of("DynamicImport-Package", "Require-Bundle", "Fragment-Host")) {
            if (manifest.getValue(header) != null) {
                complaints.add("has " + header + ": " + manifest.getValue(header));
            }
        }
        for (String own : packages) {
            if (within(own, "io.tenon") && !isOwn(module, name, own)) {
                complaints.add("contains package " + own);
            }
        }
        return complaints.stream().map(complaint -> module + " " + complaint).toList();
    }

    private static boolean isOwn(String module, String name, String own) {
        return within(own, packageOf(module, name)) || module.equals("kernel/api") && within(own, "io.tenon.spi") && !own.equals(STORAGE_LIBRARY)
                || module.equals("bundles/lib-storage") && own.equals(STORAGE_LIBRARY);
    }

    /** The packages of Tenon's own libraries lack the prefix of the folder: {@code bundles/lib-bolt} has {@code io.tenon.bolt}. */
    private static String packageOf(String module, String name) {
        return module.startsWith("bundles/lib-") ? name.replace(".lib.", ".") : name;
    }

    private static boolean mayImport(String imported) {
        return KERNEL.stream().anyMatch(root -> within(imported, root))
                || LIBRARIES.stream().anyMatch(root -> within(imported, root))
                || within(imported, "org.osgi")
                || JDK.contains(imported);
    }

    private static boolean within(String name, String root) {
        return name.equals(root) || name.startsWith(root + ".");
    }

    /** Reads OSGi manifest headers: clauses parted by commas, parameters by semicolons, both possibly within quotes. */
    static final class ManifestHeaders {

        private ManifestHeaders() {}

        /** The names of a header's clauses without attributes and directives; none for a header that is absent ({@code null}). */
        static List<String> names(String header) {
            var names = new ArrayList<String>();
            if (header == null || header.isBlank()) {
                return names;
            }
            for (String clause : split(header, ',')) {
                for (String part : split(clause, ';')) {
                    if (part.indexOf('=') < 0) {
                        names.add(part.strip());
                    }
                }
            }
            return names;
        }

        /** The version of each clause by its name, as it is written: {@code version="0.1.0"}. */
        static Map<String, String> versions(String header) {
            var versions = new TreeMap<String, String>();
            for (String clause : split(header, ',')) {
                String version = split(clause, ';').stream().filter(part -> part.startsWith("version=")).findFirst().orElse("");
                names(clause).forEach(name -> versions.put(name, version));
            }
            return versions;
        }

        private static List<String> split(String text, char separator) {
            var parts = new ArrayList<String>();
            boolean quoted = false;
            int from = 0;
            for (int at = 0; at < text.length(); at++) {
                if (text.charAt(at) == '"') {
                    quoted = !quoted;
                } else if (text.charAt(at) == separator && !quoted) {
                    parts.add(text.substring(from, at));
                    from = at + 1;
                }
            }
            parts.add(text.substring(from));
            return parts;
        }
    }
}
