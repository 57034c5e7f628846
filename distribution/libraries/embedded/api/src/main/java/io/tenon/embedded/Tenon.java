package io.tenon.embedded;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A running etcd cluster on this machine, for any etcd client.
 *
 * <pre>{@code
 * try (var etcd = Tenon.start()) {
 *     var client = Client.builder().endpoints(etcd.endpoint()).build();
 * }
 * }</pre>
 *
 * <p>Methods block until their effect is complete, and fail with a {@link TenonException}. All are thread-safe, and run one after the other.
 */
public final class Tenon implements AutoCloseable {
    private static final AtomicLong STARTED = new AtomicLong();
    /** The answer to a start has the name, the data directory, the client URL and the peer URL of each member. */
    private static final int WORDS_PER_MEMBER = 4;

    private final SharedHost host;
    private final String name = "cluster-" + STARTED.incrementAndGet();
    private final Path scratch;
    private final Optional<Path> certificate;
    private final List<TenonMember> members = new ArrayList<>();
    private final List<MemberIdentity> identities = new ArrayList<>();
    private final TenonClock clock = new TenonClock(this);
    private final AtomicBoolean closed = new AtomicBoolean();

    /** @param host this object releases it when it is closed */
    Tenon(SharedHost host, List<String> settings) {
        this.host = host;
        List<String> answer = host.call("cannot start Tenon", Stream.concat(Stream.of("start", name), settings.stream()).toList());
        scratch = Path.of(answer.get(0));
        certificate = Optional.of(answer.get(1)).filter(file -> !file.isEmpty()).map(Path::of);
        for (int at = 2; at < answer.size(); at += WORDS_PER_MEMBER) {
            identities.add(new MemberIdentity(answer.get(at), answer.get(at + 3)));
            members.add(new TenonMember(this, members.size() + 1, Path.of(answer.get(at + 1)), answer.get(at + 2)));
        }
    }

    /** How the member list names a member. */
    record MemberIdentity(String name, String peerUrl) {
    }

    MemberIdentity identityOf(int number) {
        return identities.get(number - 1);
    }

    /**
     * Starts one member on a free port, with temporary data, in a separate process.
     *
     * @return a cluster that serves
     */
    public static Tenon start() {
        return builder().start();
    }

    /**
     * Starts one member that keeps its data, and prints the commands that open its shell and its web console.
     *
     * @param directory created if it does not exist
     * @return a cluster that serves
     */
    public static Tenon start(Path directory) {
        return builder().directory(directory).start();
    }

    /**
     * Describes a cluster that runs in a separate process.
     *
     * @return the settings of {@link #start()}, to be changed
     */
    public static TenonBuilder builder() {
        return new TenonBuilder();
    }

    /**
     * Describes a cluster that runs in this JVM, where a debugger can step into it. Needs Java 25.
     *
     * @return the settings of {@link #start()}, to be changed
     */
    public static TenonBuilder inThisJvm() {
        return builder().inThisJvm();
    }

    /**
     * Keeps the process that runs clusters, which otherwise ends with the last of them. Clusters start several times faster in a process that has run one.
     *
     * @return lets the process end when it is closed
     */
    public static KeptProcess keepProcess() {
        SharedHost kept = SharedHost.ofProcess();
        AtomicBoolean released = new AtomicBoolean();
        return () -> {
            if (released.compareAndSet(false, true)) {
                kept.release();
            }
        };
    }

    /** What {@link #keepProcess()} returns. */
    public interface KeptProcess extends AutoCloseable {
        /** Lets the process end with its last cluster. Idempotent. */
        @Override
        void close();
    }

    /**
     * Runs code against three members while they are killed, cut off and slowed down; see {@link TenonBuilder#simulate}.
     *
     * @param seed decides the faults, their order and their times
     * @param test the code; it fails by throwing
     */
    public static void simulate(long seed, Scenario test) {
        builder().members(3).simulate(seed, test);
    }

    /**
     * As {@link #simulate(long, Scenario)}, with the seed in the system property {@code tenon.seed}, or else a new one.
     *
     * @param test the code; it fails by throwing
     */
    public static void simulate(Scenario test) {
        String given = System.getProperty("tenon.seed", "").strip();
        simulate(given.isEmpty() ? ThreadLocalRandom.current().nextLong(1L << 32) : Long.parseLong(given), test);
    }

    /**
     * As {@link #simulate(long, Scenario)}, followed by a check on the repaired cluster.
     *
     * @param seed  decides the faults, their order and their times
     * @param test  the code; it fails by throwing
     * @param check runs when all members serve again
     */
    public static void simulate(long seed, Scenario test, Scenario check) {
        builder().members(3).simulate(seed, test, check);
    }

    /** Code that uses a cluster. */
    @FunctionalInterface
    public interface Scenario {
        /**
         * Runs once.
         *
         * @param etcd the cluster
         * @throws Exception any, if the code has failed
         */
        void run(Tenon etcd) throws Exception;
    }

    /**
     * The first member's URL.
     *
     * @return such as {@code http://127.0.0.1:40123}; the port is this cluster's until {@link #close()}
     */
    public String endpoint() {
        return members.get(0).endpoint();
    }

    /**
     * The URLs of all members.
     *
     * @return in the order of their numbers
     */
    public List<URI> endpoints() {
        return members.stream().map(member -> URI.create(member.endpoint())).toList();
    }

    /**
     * The certificates that a client has to trust. They are for the address 127.0.0.1.
     *
     * @return a PEM file
     * @throws IllegalStateException the cluster was started without {@link TenonBuilder#tls()}
     */
    public Path trustedCertificates() {
        return certificate.orElseThrow(() -> new IllegalStateException("this cluster was started without tls()"));
    }

    /**
     * Issues a certificate that all members accept from a client. It is valid through restarts and resets, and its files are removed by {@link #close()}.
     *
     * @param commonName not empty; if the cluster has users, a client that sends no password acts as the user with this name
     * @return the same files at each call with this name
     * @throws TenonException the cluster was started without {@link TenonBuilder#clientCertificates()}
     */
    public ClientCertificate clientCertificate(String commonName) {
        if (commonName.isEmpty()) {
            throw new IllegalArgumentException("a client certificate needs a common name");
        }
        List<String> files = call("client-certificate", List.of(commonName));
        return new ClientCertificate(Path.of(files.get(0)), Path.of(files.get(1)));
    }

    /**
     * The PEM files with which a client proves its identity.
     *
     * @param certificateFile the X.509 certificate
     * @param keyFile         its private key: EC on the curve P-256, in PKCS #8, without a password
     */
    public record ClientCertificate(Path certificateFile, Path keyFile) {
    }

    /**
     * The clock by which leases, tokens and old revisions expire.
     *
     * @return the one clock of all members
     */
    public TenonClock clock() {
        return clock;
    }

    /**
     * One of the members.
     *
     * @param number from 1
     * @return the member, whether it runs or not
     */
    public TenonMember member(int number) {
        if (number < 1 || number > members.size()) {
            throw new IllegalArgumentException("there is no member " + number + ": members are numbered from 1 to " + members.size());
        }
        return members.get(number - 1);
    }

    /**
     * The member with a name.
     *
     * @param name see {@link TenonMember#name()}
     * @return the member, whether it runs or not
     */
    public TenonMember member(String name) {
        return members.stream().filter(member -> member.name().equals(name)).findFirst().orElseThrow(() -> new IllegalArgumentException(
                "there is no member " + name + ": the members are " + members.stream().map(TenonMember::name).toList()));
    }

    /**
     * All members.
     *
     * @return in the order of their numbers
     */
    public List<TenonMember> members() {
        return List.copyOf(members);
    }

    /**
     * Waits for a leader. An election takes a tenth of its usual time meanwhile.
     *
     * @return the member that leads a majority
     * @throws TenonException no member reaches a majority
     */
    public TenonMember leader() {
        return member(Integer.parseInt(call("leader")));
    }

    /**
     * Cuts the link between two members, in both directions. Clients still reach both.
     *
     * @param one   the number of a member
     * @param other that of another one
     */
    public void disconnect(int one, int other) {
        call("disconnect", member(one).number(), member(other).number());
    }

    /** Restores all links. Returns when the running members follow one leader and have its data, or at once if they are no majority. */
    public void reconnect() {
        call("reconnect");
    }

    /**
     * Ends all faults, and removes keys, their history, leases, alarms, and all users and roles but the builder's. The clock is paused or runs as at the
     * start. Clients stay connected, and their watchers see the deletions; for their sake the history stays if a member was restarted in the last ten seconds.
     * Neither the revision nor the clock goes back. Keys of the v2 API stay. If a client has changed the members, they start again without data, on their
     * ports and at revision 1.
     *
     * @throws TenonException a client has changed the members of a kept directory
     */
    public void reset() {
        call("reset");
    }

    /** Stops the members, frees their ports and removes their temporary files. The last cluster ends the process that ran it. Idempotent. */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            try {
                host.close(name, scratch);
            } finally {
                host.release();
            }
        }
    }

    /** False after {@link #close()}, and when the process has died. */
    boolean isOpen() {
        return !closed.get() && host.isAlive();
    }

    /** @return the answer, or empty text if the command has none */
    String call(String command, long... arguments) {
        return String.join("", call(command, LongStream.of(arguments).mapToObj(Long::toString).toList()));
    }

    /** @return the words of the answer */
    List<String> call(String command, List<String> arguments) {
        if (closed.get()) {
            throw new IllegalStateException("this cluster is closed");
        }
        return host.call(command + " failed", Stream.concat(Stream.of(command, name), arguments.stream()).toList());
    }

    @Override
    public String toString() {
        return "Tenon" + endpoints();
    }
}
