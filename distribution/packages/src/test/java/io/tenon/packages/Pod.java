package io.tenon.packages;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** The manifest of a pod with one container, read as the kubelet reads it. */
record Pod(Object manifest) {

    static Pod read(Path file) throws IOException {
        return new Pod(new Load(LoadSettings.builder().build()).loadFromString(Files.readString(file)));
    }

    /** @param path keys with dots between them */
    private static Optional<Object> at(Object node, String path) {
        Optional<Object> found = Optional.of(node);
        for (String key : path.split("\\.")) {
            found = found.map(map -> ((Map<?, ?>) map).get(key));
        }
        return found;
    }

    private static List<?> list(Object node, String path) {
        return at(node, path).<List<?>>map(List.class::cast).orElse(List.of());
    }

    private static String text(Object node, String path) {
        return at(node, path).orElseThrow().toString();
    }

    private Object container() {
        return list(manifest, "spec.containers").getFirst();
    }

    /** A setting of the container, such as {@code securityContext.runAsUser}. */
    Optional<String> setting(String path) {
        return at(container(), path).map(Object::toString);
    }

    Optional<String> annotation(String name) {
        return at(manifest, "metadata.annotations." + name).map(Object::toString);
    }

    Map<String, String> variables() {
        Map<String, String> variables = new LinkedHashMap<>();
        list(container(), "env").forEach(variable -> variables.put(text(variable, "name"), text(variable, "value")));
        return variables;
    }

    /** With {@code $(NAME)} replaced; empty for the image's own command. */
    List<String> command() {
        List<String> words = new ArrayList<>(Stream.of("command", "args").flatMap(key -> list(container(), key).stream()).map(Object::toString).toList());
        variables().forEach((name, value) -> words.replaceAll(word -> word.replace("$(" + name + ")", value)));
        return words;
    }

    List<String> mountPaths() {
        return list(container(), "volumeMounts").stream().map(mount -> text(mount, "mountPath")).toList();
    }

    /** Each probe as a command that succeeds if it does. A probe without a host goes to the pod's address. */
    List<List<String>> probes(String podAddress) {
        return Stream.of("startupProbe", "livenessProbe", "readinessProbe").flatMap(kind -> at(container(), kind).stream()).map(probe -> {
            if (at(probe, "httpGet").isPresent()) {
                return List.of("wget", "-q", "-O", "-", "http://" + at(probe, "httpGet.host").orElse(podAddress) + ":" + port(text(probe, "httpGet.port"))
                        + text(probe, "httpGet.path"));
            }
            return at(probe, "tcpSocket").isPresent() ? List.of("bash", "-c", ": </dev/tcp/" + podAddress + "/" + port(text(probe, "tcpSocket.port")))
                    : list(probe, "exec.command").stream().map(Object::toString).toList();
        }).toList();
    }

    private String port(String nameOrNumber) {
        return list(container(), "ports").stream().filter(port -> text(port, "name").equals(nameOrNumber)).map(port -> text(port, "containerPort")).findFirst()
                .orElse(nameOrNumber);
    }
}
