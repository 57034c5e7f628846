package io.tenon.tidy;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.classfile.AttributedElement;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The bundles of authors depend on the types that the manual shows, and on those that these expose (ADR 89). This test computes them from the manual, the
 * examples and the compiled classes. A nested type counts as its outermost type.
 */
@Tag("smoke")
class ShownTypesIT {
    private static final String API = "kernel/api";
    /** The manual shows all of its types. */
    private static final String ENGINE_LIBRARY = "bundles/lib-storage";
    /** The code that authors copy or embed. */
    private static final Pattern EXAMPLES = Pattern.compile("distribution/(template|tools/sdk/src/main/resources|libraries/map-engine/src/main)/.*");
    private static final int VISIBLE = ClassFile.ACC_PUBLIC | ClassFile.ACC_PROTECTED;

    /** The types of both modules that authors depend on. */
    private static final Set<String> SHOWN = new TreeSet<>();
    private static Map<String, List<String>> ofApi;
    private static SourceTree tree;

    @BeforeAll
    static void followTheManual() throws IOException {
        tree = SourceTree.here();
        ofApi = exposedByType(API);
        Map<String, List<String>> exposed = exposedByType(ENGINE_LIBRARY);
        Deque<String> open = new ArrayDeque<>(exposed.keySet());
        exposed.putAll(ofApi);
        List<String> names = find("`(\\w+)`", Files.readString(tree.root().resolve("docs/reference/java-api.md")));
        ofApi.keySet().stream().filter(type -> names.contains(type.substring(type.lastIndexOf('.') + 1))).forEach(open::add);
        for (Path source : tree.sources()) {
            if (EXAMPLES.matcher(tree.root().relativize(source).toString()).matches()) {
                open.addAll(typesIn(Files.readString(source)));
            }
        }
        while (!open.isEmpty()) {
            String type = open.remove();
            if (exposed.containsKey(type) && SHOWN.add(type)) {
                open.addAll(exposed.get(type));
            }
        }
    }

    @Test
    void japicmpComparesExactlyTheShownTypes() throws IOException {
        List<String> expected = SHOWN.stream().filter(ofApi::containsKey).toList();
        assertTrue(expected.containsAll(List.of("io.tenon.spi.call.CallFilter", "io.tenon.spi.state.Handover")), expected::toString);
        assertTrue(expected.equals(find("<include>(.*)</include>", Files.readString(tree.root().resolve(API).resolve("pom.xml")))),
                () -> "kernel/api/pom.xml needs this list:\n" + expected.stream().map(type -> "<include>" + type + "</include>\n").collect(joining()));
    }

    /** A bundle asks for the versions that it was built against, and a node that has others refuses it. */
    @Test
    void shownPackagesKeepTheirReleasedVersions() throws IOException {
        Map<String, String> released = new HashMap<>(exports(tree.root().resolve(API).resolve("src/released/tenon-api.jar")));
        released.keySet().retainAll(SHOWN.stream().map(type -> type.substring(0, type.lastIndexOf('.'))).toList());
        assertTrue(released.size() > 20, released::toString);
        for (String module : List.of(API, ENGINE_LIBRARY)) {
            released.entrySet().removeAll(exports(tree.jar(module).orElseThrow()).entrySet());
        }
        assertEquals(Map.of(), released, "these packages were released with these versions, see docs/internals/changing.md");
    }

    private static Map<String, String> exports(Path jar) throws IOException {
        try (var content = new JarFile(jar.toFile())) {
            return BundleRule.ManifestHeaders.versions(content.getManifest().getMainAttributes().getValue("Export-Package"));
        }
    }

    private static Map<String, List<String>> exposedByType(String module) throws IOException {
        Map<String, List<String>> exposed = new HashMap<>();
        try (Stream<Path> files = Files.walk(tree.root().resolve(module).resolve("target/classes"))) {
            for (Path file : files.filter(each -> each.toString().endsWith(".class")).toList()) {
                ClassModel model = ClassFile.of().parse(file);
                if ((model.flags().flagsMask() & VISIBLE) != 0) {
                    exposed.computeIfAbsent(typesIn(model.thisClass().asInternalName()).getFirst(), _ -> new ArrayList<>()).addAll(exposedBy(model));
                }
            }
        }
        return exposed;
    }

    /** The supertypes, and the types in the declarations of the public and protected members. */
    private static List<String> exposedBy(ClassModel model) {
        List<AttributedElement> declarations = new ArrayList<>(List.of(model));
        List<Utf8Entry> texts = new ArrayList<>(Stream.concat(model.superclass().stream(), model.interfaces().stream()).map(ClassEntry::name).toList());
        model.fields().stream().filter(field -> (field.flags().flagsMask() & VISIBLE) != 0).forEach(field -> {
            declarations.add(field);
            texts.add(field.fieldType());
        });
        model.methods().stream().filter(method -> (method.flags().flagsMask() & VISIBLE) != 0).forEach(method -> {
            declarations.add(method);
            texts.add(method.methodType());
        });
        for (AttributedElement declaration : declarations) {
            declaration.findAttribute(Attributes.signature()).ifPresent(generic -> texts.add(generic.signature()));
            declaration.findAttribute(Attributes.exceptions()).ifPresent(thrown -> thrown.exceptions().forEach(type -> texts.add(type.name())));
        }
        return texts.stream().flatMap(text -> typesIn(text.stringValue()).stream()).toList();
    }

    private static List<String> typesIn(String text) {
        return find("(io\\.tenon(?:\\.[a-z]\\w*)+\\.[A-Z]\\w*)", text.replace('/', '.'));
    }

    private static List<String> find(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().map(found -> found.group(1)).toList();
    }
}
