package io.tenon.chaos.shape;

import io.tenon.chaos.machine.ResourceLimits;
import io.tenon.chaos.shape.LoadShape.Trait;
import io.tenon.harness.ManyProcessors;
import io.tenon.harness.ServerKind;
import io.tenon.servers.ServerAddresses;
import io.tenon.servers.ServerProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The members that get one load. Each has a heap of 128 MiB, or the smaller default under a limit of 256 MiB. One thread uses them. */
final class ShapeMembers implements AutoCloseable {
    private static final int LIMIT_MIB = 256;
    /** Without the optimizing compiler, the work for a request does not depend on the age of the process. */
    private static final Map<String, String> SMALL_HEAP = Map.of("TENON_HEAP", "128m", "TENON_TUNING", "small");

    private final List<ServerAddresses> addresses;
    private final List<ServerProcess> processes = new ArrayList<>();
    private final List<ResourceLimits> limits = new ArrayList<>();

    /** Does not start the members yet. */
    ShapeMembers(LoadShape shape, Path folder) throws IOException {
        addresses = Stream.generate(ServerAddresses::loopback).limit(shape.has(Trait.THREE_MEMBERS) ? 3 : 1).toList();
        String cluster = IntStream.range(0, addresses.size()).mapToObj(index -> nameOf(index) + "=" + addresses.get(index).peerUrl())
                .collect(Collectors.joining(","));
        for (int index = 0; index < addresses.size(); index++) {
            List<String> command = new ArrayList<>();
            Map<String, String> environment = SMALL_HEAP;
            if (isLimited(shape)) {
                limits.add(ResourceLimits.create(nameOf(index), LIMIT_MIB));
                command.addAll(limits.getLast().prefix());
                environment = Map.of();
            }
            Path home = folder.resolve(nameOf(index));
            command.addAll(List.of(ServerKind.TENON.requireProgram().toString(), "--name=" + nameOf(index), "--data-dir=" + home.resolve("data"),
                    "--initial-cluster=" + cluster, "--tenon-storage-engine=" + shape.engine(), "--bcrypt-cost=4",
                    "--enable-v2=" + (shape.protocol() == LoadShape.Protocol.V2), "--tenon-transport-zstd=" + shape.has(Trait.ZSTD)));
            command.addAll(addresses.get(index).flags());
            processes.add(new ServerProcess(command, shape.has(Trait.MANY_PROCESSORS) ? ManyProcessors.addToFirst(index, environment) : environment,
                    home.resolve("log")));
        }
    }

    /** True if the load asks for a real limit of memory, and this machine allows one. */
    static boolean isLimited(LoadShape shape) throws IOException {
        return shape.has(Trait.MEMORY_LIMIT) && ResourceLimits.areAvailable();
    }

    /** The value of a metric without labels. */
    static double metric(ServerAddresses member, String name) throws IOException {
        try (InputStream page = URI.create(member.clientUrl() + "/metrics").toURL().openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8).lines().filter(line -> line.startsWith(name + " "))
                    .mapToDouble(line -> Double.parseDouble(line.substring(name.length()))).findFirst()
                    .orElseThrow(() -> new IOException("the metrics lack " + name));
        }
    }

    private static String nameOf(int index) {
        return "m" + (index + 1);
    }

    /** Starts all members, and waits until they serve. */
    void start() {
        processes.forEach(ServerProcess::launch);
        processes.forEach(ServerProcess::awaitReady);
    }

    void kill() {
        processes.forEach(ServerProcess::kill);
    }

    /** The clients call the first one. */
    List<ServerAddresses> addresses() {
        return addresses;
    }

    List<ServerProcess> processes() {
        return List.copyOf(processes);
    }

    /** Names a member that does not run, with its exit code and the last line of its log. */
    Optional<String> ended() {
        return IntStream.range(0, processes.size()).filter(index -> !processes.get(index).isAlive()).mapToObj(index -> nameOf(index) + " has ended with "
                + processes.get(index).awaitExit() + ": " + processes.get(index).log().strip().lines().reduce((_, last) -> last).orElse("")).findFirst();
    }

    @Override
    public void close() throws IOException {
        kill();
        for (ResourceLimits limit : limits) {
            limit.close();
        }
    }
}
