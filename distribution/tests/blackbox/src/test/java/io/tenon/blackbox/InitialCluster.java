package io.tenon.blackbox;

import io.tenon.servers.FreePorts;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The members of a new cluster.
 *
 * @param urls for peers, by the names of the members
 */
public record InitialCluster(Map<String, String> urls) {

    /** Members with free loopback ports. */
    public static InitialCluster of(String... names) {
        return new InitialCluster(Map.of()).with(names);
    }

    /** The same cluster with more members. */
    public InitialCluster with(String... names) {
        Map<String, String> all = new LinkedHashMap<>(urls);
        for (String name : names) {
            all.put(name, "http://127.0.0.1:" + FreePorts.next());
        }
        return new InitialCluster(all);
    }

    /** The value of {@code --initial-cluster}. */
    public String members() {
        return urls.entrySet().stream().map(member -> member.getKey() + "=" + member.getValue()).collect(Collectors.joining(","));
    }

    /** The flags of one member, followed by others. */
    public String[] flags(String name, String... more) {
        String url = urls.get(name);
        return Stream.concat(Stream.of("--name=" + name, "--listen-peer-urls=" + url, "--initial-advertise-peer-urls=" + url,
                "--initial-cluster=" + members()), Stream.of(more)).toArray(String[]::new);
    }
}
