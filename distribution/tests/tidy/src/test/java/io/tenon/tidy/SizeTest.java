package io.tenon.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.source.tree.BlockTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LambdaExpressionTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Gatherers;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class SizeTest {

    @Test
    void sourcesStayWithinLimits() throws IOException {
        var sourceTree = SourceTree.here();
        var sources = new TreeMap<String, JavaFileObject>();
        for (Path file : sourceTree.sources()) {
            sources.put(sourceTree.root().relativize(file).toString(), new Text(Files.readString(file)));
        }
        assertTrue(sources.containsKey("distribution/tests/tidy/src/test/java/io/tenon/tidy/SizeTest.java"), "sources not found");
        assertFalse(sources.keySet().stream().anyMatch(name -> name.contains("/target/")), "generated code is excluded");

        assertEquals(Map.of(), SourceSizes.overCeiling(sources), "divide what is longer than the limits");
    }

    @Test
    void fileLimitIsInclusive() throws IOException {
        assertEquals(Map.of(), over("\n".repeat(599) + "class A {}"));
        assertEquals(Map.of("A.java", 601), over("\n".repeat(600) + "class A {}"));
    }

    @Test
    void methodLimitIsInclusive() throws IOException {
        assertEquals(Map.of(), over("class A { void f() {" + "\n".repeat(59) + "} }"));
        assertEquals(Map.of("A.java#A.f", 61), over("class A { void f() {" + "\n".repeat(60) + "} }"));
    }

    @Test
    void everyPlaceForCodeIsMeasured() throws IOException {
        String long61 = "{" + "\n".repeat(60) + "}";
        assertEquals(Map.of("A.java#A.B.<init>", 61), over("class A { record B(int c) { B " + long61 + " } }"));
        assertEquals(Map.of("A.java#A.<clinit>", 61), over("class A { static " + long61 + " }"));
        assertEquals(Map.of("A.java#A.task", 61), over("class A { Runnable task = () -> " + long61 + "; }"));
        assertEquals(Map.of("A.java#A.f", 61), over("interface A { default void f() " + long61 + " }"));
        assertEquals(Map.of("A.java#A.task.new.run", 61),
                over("class A { Runnable task = new Runnable() { public void run() " + long61 + " }; }"));
    }

    @Test
    void bracesInTextAndCommentsAreIgnored() throws IOException {
        assertEquals(Map.of("A.f", 3, "A.g", 1), SourceSizes.measure(new Text("""
                class A {
                    void f() {
                        String s = "}"; /* } */ // }
                    }
                    void g() {}
                }
                """)));
    }

    private static Map<String, Integer> over(String code) throws IOException {
        return SourceSizes.overCeiling(Map.of("A.java", new Text(code)));
    }

    /** Source in memory. */
    private static final class Text extends SimpleJavaFileObject {

        private final String code;

        Text(String code) {
            super(URI.create("string:///A.java"), Kind.SOURCE);
            this.code = code;
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return code;
        }
    }

    /**
     * Measures Java sources with the JDK's own parser. A file counts its lines; a method, initializer or lambda of a field counts
     * from its opening to its closing brace, both included. Of overloads the longest counts.
     */
    private static final class SourceSizes {

        static final int FILE_LINES_MAX = 600;
        static final int METHOD_LINES_MAX = 60;
        private static final int FILES_PER_TASK = 50;
        private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();
        /** One for all files, because each new one opens every jar of the class path. */
        private static final JavaFileManager FILES = COMPILER.getStandardFileManager(null, null, null);

        private SourceSizes() {}

        /** Files and methods over the limit: path, or path{@code #Type.method}, to its lines. */
        static Map<String, Integer> overCeiling(Map<String, JavaFileObject> sources) throws IOException {
            var over = new TreeMap<String, Integer>();
            Iterator<Map<String, Integer>> measured = measureAll(sources.values()).iterator();
            for (var source : sources.entrySet()) {
                int lines = (int) source.getValue().getCharContent(true).toString().lines().count();
                if (lines > FILE_LINES_MAX) {
                    over.put(source.getKey(), lines);
                }
                measured.next().forEach((member, size) -> {
                    if (size > METHOD_LINES_MAX) {
                        over.put(source.getKey() + "#" + member, size);
                    }
                });
            }
            return over;
        }

        /** Every member with code of one file, with its lines. */
        static Map<String, Integer> measure(JavaFileObject source) throws IOException {
            return measureAll(List.of(source)).getFirst();
        }

        /** The members of each file, in the order of the files. One task parses many files, because its start costs more than a file. */
        private static List<Map<String, Integer>> measureAll(Collection<JavaFileObject> sources) throws IOException {
            var measured = new ArrayList<Map<String, Integer>>();
            for (List<JavaFileObject> some : sources.stream().gather(Gatherers.windowFixed(FILES_PER_TASK)).toList()) {
                var task = (JavacTask) COMPILER.getTask(null, FILES, _ -> {}, List.of("-proc:none"), null, some);
                for (CompilationUnitTree unit : task.parse()) {
                    var members = new TreeMap<String, Integer>();
                    new Scanner(unit, Trees.instance(task).getSourcePositions(), members).scan(unit, "");
                    measured.add(members);
                }
            }
            return measured;
        }

        /** Walks one file; the argument is the name of the member it is in. */
        private static final class Scanner extends TreePathScanner<Void, String> {

            private final CompilationUnitTree unit;
            private final SourcePositions positions;
            private final Map<String, Integer> members;

            Scanner(CompilationUnitTree unit, SourcePositions positions, Map<String, Integer> members) {
                this.unit = unit;
                this.positions = positions;
                this.members = members;
            }

            @Override
            public Void visitClass(ClassTree tree, String within) {
                return super.visitClass(tree, inside(within, tree.getSimpleName().isEmpty() ? "new" : tree.getSimpleName()));
            }

            @Override
            public Void visitMethod(MethodTree tree, String within) {
                String name = inside(within, tree.getName());
                if (tree.getBody() != null) {
                    record(name, tree.getBody());
                }
                return super.visitMethod(tree, name);
            }

            @Override
            public Void visitBlock(BlockTree tree, String within) {
                if (ofClass()) {
                    record(inside(within, tree.isStatic() ? "<clinit>" : "<init>"), tree);
                }
                return super.visitBlock(tree, within);
            }

            @Override
            public Void visitVariable(VariableTree tree, String within) {
                return super.visitVariable(tree, ofClass() ? inside(within, tree.getName()) : within);
            }

            @Override
            public Void visitLambdaExpression(LambdaExpressionTree tree, String within) {
                record(within, tree.getBody());
                return super.visitLambdaExpression(tree, within);
            }

            private boolean ofClass() {
                return getCurrentPath().getParentPath().getLeaf() instanceof ClassTree;
            }

            private void record(String name, Tree code) {
                long from = unit.getLineMap().getLineNumber(positions.getStartPosition(unit, code));
                long last = unit.getLineMap().getLineNumber(positions.getEndPosition(unit, code) - 1);
                members.merge(name, (int) (last - from + 1), Math::max);
            }

            private static String inside(String within, CharSequence name) {
                return within.isEmpty() ? name.toString() : within + "." + name;
            }
        }
    }
}
