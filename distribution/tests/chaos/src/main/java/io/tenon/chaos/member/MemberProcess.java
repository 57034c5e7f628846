package io.tenon.chaos.member;

import io.tenon.harness.EtcdVersion;
import io.tenon.harness.ManyProcessors;
import io.tenon.harness.ServerKind;
import io.tenon.servers.ServerAddresses;
import io.tenon.servers.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** One member of a {@link ProcessCluster}, with a connection to it. */
public final class MemberProcess extends ServerProcess {
    private static final Duration STOP_LIMIT = Duration.ofSeconds(30);
    private static final Duration KILL_LIMIT = Duration.ofSeconds(1);

    private final String name;
    private final ServerKind kind;
    private final Path data;
    private final String peerUrl;
    private final MemberClient client;
    private final boolean manyProcessors;
    /** True if its end was intended, and so is no crash. */
    private volatile boolean endWanted = true;

    /**
     * Where a member runs.
     *
     * @param folder for its log
     * @param data   its data directory
     * @param prefix words before its command
     */
    record Place(Path folder, Path data, List<String> prefix) {
    }

    /**
     * How a member is started and called.
     *
     * @param command the program, and the flags of its addresses
     * @param client  closed with the member
     */
    public record Setup(List<String> command, Map<String, String> environment, String peerUrl, MemberClient client) {
        /** The program of this kind with the tested version, without TLS. */
        static Setup plain(ServerKind kind, ServerAddresses addresses, Map<String, String> environment) {
            List<String> version = kind == ServerKind.TENON ? EtcdVersion.tested().tenonFlags() : List.of();
            return new Setup(Stream.of(List.of(kind.requireProgram().toString()), addresses.flags(), version).flatMap(List::stream).toList(), environment,
                    addresses.peerUrl(), new MemberClient(addresses.endpoint()));
        }

        Setup withManyProcessors() {
            return new Setup(command, ManyProcessors.addTo(environment), peerUrl, client);
        }
    }

    MemberProcess(String name, ServerKind kind, Place place, Setup setup) {
        super(Stream.of(place.prefix(), setup.command(), List.of("--name", name, "--data-dir", place.data().toString())).flatMap(List::stream).toList(),
                setup.environment(), place.folder().resolve("log"));
        this.name = name;
        this.kind = kind;
        this.data = place.data();
        peerUrl = setup.peerUrl();
        client = setup.client();
        manyProcessors = ManyProcessors.isIn(setup.environment());
    }

    @Override
    public void launch() {
        super.launch();
        endWanted = false;
    }

    @Override
    public void kill() {
        endWanted = true;
        super.kill();
    }

    /** Sends SIGKILL, and waits for a moment at most: a process that waits for a disk ends only after that. */
    public void killSoon() {
        endWanted = true;
        if (isAlive()) {
            killWithin(KILL_LIMIT);
        }
    }

    /** Sends SIGTERM, and SIGKILL if that does not help; like {@link #killSoon}, it does not wait after that. */
    public void terminate() {
        endWanted = true;
        resume();
        if (isAlive() && !stopWithin(STOP_LIMIT)) {
            killSoon();
        }
    }

    /** True if it ended by itself. */
    public boolean hasCrashed() {
        return !endWanted && !isAlive();
    }

    /** True if it got a signal to end and still runs. */
    public boolean isEnding() {
        return endWanted && isAlive();
    }

    boolean hasManyProcessors() {
        return manyProcessors;
    }

    public String name() {
        return name;
    }

    public ServerKind kind() {
        return kind;
    }

    public MemberClient client() {
        return client;
    }

    /** HOST:PORT of the client port. */
    public String endpoint() {
        return client.endpoint();
    }

    /** The URL for its peers. */
    public String peerUrl() {
        return peerUrl;
    }

    /** Its data directory. */
    public Path data() {
        return data;
    }

    @Override
    public void close() {
        super.close();
        client.close();
    }
}
