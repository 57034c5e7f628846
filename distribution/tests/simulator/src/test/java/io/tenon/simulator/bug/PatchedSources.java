package io.tenon.simulator.bug;

import io.tenon.servers.ChildProcess;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;

/** The sources of a bug with its changes in them, compiled into a folder of their own. Nothing else is touched. */
record PatchedSources(Path folder) implements AutoCloseable {

    static PatchedSources of(PlantedBug bug, Path root) throws IOException {
        Map<String, String> changed = new TreeMap<>();
        for (PlantedBug.Edit edit : bug.edits()) {
            String before = changed.containsKey(edit.source()) ? changed.get(edit.source()) : Files.readString(root.resolve(edit.source()));
            changed.put(edit.source(), edit.applyTo(before));
        }
        PatchedSources patchedSources = new PatchedSources(Files.createTempDirectory("bug-"));
        patchedSources.compile(bug, changed);
        return patchedSources;
    }

    private void compile(PlantedBug bug, Map<String, String> changed) throws IOException {
        Map<String, String> files = new LinkedHashMap<>();
        for (Map.Entry<String, String> source : changed.entrySet()) {
            Path file = folder.resolve("source").resolve(source.getKey());
            Files.createDirectories(file.getParent());
            files.put(Files.writeString(file, source.getValue()).toString(), source.getKey());
        }
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter complaints = new StringWriter();
        List<String> options = List.of("-proc:none", "-nowarn", "-cp", System.getProperty("java.class.path"), "-d", folder.toString());
        try (var manager = compiler.getStandardFileManager(null, null, null)) {
            boolean compiled = compiler.getTask(complaints, manager, null, options, null,
                    manager.getJavaFileObjectsFromStrings(files.keySet())).call();
            if (!compiled) {
                throw new IllegalStateException(bug.name() + " does not compile:\n" + complaints);
            }
        }
    }

    /** Runs the simulator with the bug in it. Its output goes to {@code output}. */
    Process simulate(List<String> arguments, ProcessBuilder.Redirect output) throws IOException {
        String classPath = folder + File.pathSeparator + System.getProperty("java.class.path");
        List<String> command = Stream.concat(Stream.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx512m", "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1", "-XX:+UseTransparentHugePages", "-Xlog:pagesize=error",
                "-cp", classPath, "io.tenon.simulator.SimulateCommand"), arguments.stream()).toList();
        return ChildProcess.builder(command).redirectErrorStream(true).redirectOutput(output).start();
    }

    @Override
    public void close() throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted((one, other) -> other.compareTo(one)).toList()) {
                Files.delete(file);
            }
        }
    }
}
