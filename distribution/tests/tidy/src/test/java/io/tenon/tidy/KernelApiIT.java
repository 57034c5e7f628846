package io.tenon.tidy;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.InvokeDynamicEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A type of {@code kernel/api} is used by the kernel, is a contract, is shown to authors in {@code docs/reference/java-api.md}, or is needed by such a type (ADR 78). A
 * contract is an interface that one module implements and another one uses. The test reads the compiled classes, so a comment or a test is not a use.
 */
@Tag("smoke")
class KernelApiIT {
    private static final String API = "kernel/api";
    private static final Pattern KERNEL = Pattern.compile("kernel/(launcher|member|runtime)|distribution/server/.*");
    /** The modules that contracts connect: the bundles, and the programs that run bundles outside a server. */
    private static final Pattern PARTIES = Pattern.compile("bundles/.*|distribution/tools/offline|distribution/libraries/embedded/host");
    /** The name ends before a {@code $}, so a nested type counts as its outermost type. */
    private static final Pattern TYPE = Pattern.compile("io/tenon/[\\w/]+");

    private static final List<CompiledClass> CLASSES = new ArrayList<>();
    private static Set<String> shown;

    /** @param implemented the interfaces of the class and of its lambdas */
    private record CompiledClass(String module, String type, Set<String> used, Set<String> implemented) {

        static CompiledClass of(String module, ClassModel model) {
            Set<String> used = new HashSet<>();
            Set<String> implemented = new HashSet<>();
            model.interfaces().forEach(each -> implemented.add(each.asInternalName()));
            for (PoolEntry entry : model.constantPool()) {
                if (entry instanceof Utf8Entry text) {
                    used.addAll(typesIn(text.stringValue()));
                } else if (entry instanceof InvokeDynamicEntry lambda) {
                    implemented.addAll(typesIn(lambda.typeSymbol().returnType().descriptorString()));
                }
            }
            return new CompiledClass(module, model.thisClass().asInternalName().replaceFirst("\\$.*", ""), used, implemented);
        }

        private static List<String> typesIn(String text) {
            return TYPE.matcher(text).results().map(MatchResult::group).toList();
        }
    }

    @BeforeAll
    static void readClassesAndManual() throws IOException {
        SourceTree tree = SourceTree.here();
        Set<String> modules = tree.sources().stream().map(source -> tree.root().relativize(source).toString().replaceFirst("/src/.*", ""))
                .filter(module -> module.equals(API) || KERNEL.matcher(module).matches() || PARTIES.matcher(module).matches()).collect(toSet());
        for (String module : modules) {
            try (Stream<Path> files = Files.walk(tree.root().resolve(module).resolve("target/classes"))) {
                for (Path file : files.filter(each -> each.toString().matches(".*/classes/io/tenon/.*(?<!package-info)\\.class")).toList()) {
                    CLASSES.add(CompiledClass.of(module, ClassFile.of().parse(file)));
                }
            }
        }
        shown = Pattern.compile("`(\\w+)`").matcher(Files.readString(tree.root().resolve("docs/reference/java-api.md"))).results().map(name -> name.group(1))
                .collect(toSet());
    }

    @Test
    void everyTypeHasAReasonToBeInTheKernel() {
        assertTrue(CLASSES.stream().filter(each -> each.module.equals(API)).count() > 100, "classes not found");
        assertEquals(Set.of(), misplaced(CLASSES, shown), "move these types to the bundle that uses them, or to a library bundle if several do");
    }

    @Test
    void classThatBundlesMerelyShareIsFound() {
        List<CompiledClass> planted = CLASSES.stream()
                .map(each -> each.module.equals("bundles/lib-commands") ? new CompiledClass(API, each.type, each.used, each.implemented) : each).toList();
        assertTrue(misplaced(planted, shown).contains("io/tenon/commands/KeyPattern"));
    }

    @Test
    void interfaceWithoutProviderOrWithoutUserIsFound() {
        for (String absent : List.of("bundles/fairness", "bundles/shell")) {
            List<CompiledClass> others = CLASSES.stream().filter(each -> !each.module.equals(absent)).toList();
            assertTrue(misplaced(others, shown).contains("io/tenon/api/call/ClientLimits"), absent);
        }
    }

    @Test
    void typeForAuthorsIsFoundUnlessTheManualShowsIt() {
        String type = "io/tenon/spi/ForAuthors";
        List<CompiledClass> planted = Stream.concat(CLASSES.stream(), Stream.of(new CompiledClass(API, type, Set.of(), Set.of()))).toList();
        assertTrue(misplaced(planted, shown).contains(type));
        assertFalse(misplaced(planted, Set.of("ForAuthors")).contains(type));
    }

    /** The types of {@code kernel/api} that violate the rule. */
    private static Set<String> misplaced(List<CompiledClass> classes, Set<String> shownNames) {
        List<CompiledClass> api = classes.stream().filter(each -> each.module.equals(API)).toList();
        List<CompiledClass> outside = classes.stream().filter(each -> !each.module.equals(API)).toList();
        Set<String> misplaced = new TreeSet<>(api.stream().map(CompiledClass::type).toList());
        Deque<String> needed = new ArrayDeque<>();
        for (String type : misplaced) {
            List<CompiledClass> users = outside.stream().filter(each -> each.used.contains(type)).toList();
            boolean isContract = users.stream().anyMatch(each -> each.implemented.contains(type))
                    && users.stream().map(CompiledClass::module).distinct().count() > 1;
            if (isContract || users.stream().anyMatch(each -> KERNEL.matcher(each.module).matches())
                    || shownNames.contains(type.substring(type.lastIndexOf('/') + 1))) {
                needed.add(type);
            }
        }
        while (!needed.isEmpty()) {
            String type = needed.remove();
            if (misplaced.remove(type)) {
                api.stream().filter(each -> each.type.equals(type)).forEach(each -> needed.addAll(each.used));
            }
        }
        return misplaced;
    }
}
