package io.tenon.embedded;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The settings of an embedded cluster. Used by one thread; it may start several clusters. */
public final class TenonBuilder {
    private static final int MOST_MEMBERS = 7;
    private static final int LAST_PORT = 65_535;

    /** In the words of the host's command; of two with one name the later one counts. */
    private final List<String> settings = new ArrayList<>(List.of("members=1", "port=0"));
    private Optional<Path> directory = Optional.empty();
    private Location location = Location.PROCESS;

    TenonBuilder() {
    }

    /**
     * Sets the size of the cluster.
     *
     * @param count from 1, the default, to 7
     * @return this
     */
    public TenonBuilder members(int count) {
        if (count < 1 || count > MOST_MEMBERS) {
            throw new IllegalArgumentException("a cluster has 1 to " + MOST_MEMBERS + " members, not " + count);
        }
        return with("members=" + count).with("names=");
    }

    /**
     * Sets the size of the cluster and the names of its members, which are {@code m1}, {@code m2} and so on by default.
     *
     * @param names 1 to 7 different ones, of ASCII letters, digits, dots, hyphens and underscores
     * @return this
     */
    public TenonBuilder members(String... names) {
        Set<String> seen = new HashSet<>();
        for (String name : names) {
            if (!name.matches("[\\w.-]+")) {
                throw new IllegalArgumentException("the name of a member has ASCII letters, digits, dots, hyphens and underscores, unlike \"" + name + "\"");
            }
            if (!seen.add(name)) {
                throw new IllegalArgumentException("two members have the name " + name);
            }
        }
        return members(names.length).with("names=" + String.join(",", names));
    }

    /**
     * Sets the client ports, which are free ones by default.
     *
     * @param first of the first member, such as 2379; the others have the next ones
     * @return this
     */
    public TenonBuilder port(int first) {
        if (first < 0 || first > LAST_PORT) {
            throw new IllegalArgumentException("there is no port " + first);
        }
        return with("port=" + first);
    }

    /**
     * Keeps the data, with syncs as a server makes them, and adds the shell and the web console. The start prints the commands that open them.
     *
     * @param path has a data directory for each member, {@code m1.etcd} and so on; created if it does not exist
     * @return this
     */
    public TenonBuilder directory(Path path) {
        directory = Optional.of(path.toAbsolutePath().normalize());
        return with("directory=" + directory.get());
    }

    /**
     * Serves clients with TLS; see {@link Tenon#trustedCertificates()}.
     *
     * @return this
     */
    public TenonBuilder tls() {
        return with("tls");
    }

    /**
     * Serves clients with TLS, and accepts only those with a certificate from {@link Tenon#clientCertificate}. For a CA of your own, use the flags
     * {@code --client-cert-auth} and {@code --trusted-ca-file} instead.
     *
     * @return this
     */
    public TenonBuilder clientCertificates() {
        return tls().with("client-certificates");
    }

    /**
     * Adds a user, and makes all clients log in. {@code root} may do everything; any other user may read and write all keys.
     *
     * @param name     not empty
     * @param password not empty
     * @return this
     */
    public TenonBuilder user(String name, String password) {
        if (name.isEmpty() || password.isEmpty()) {
            throw new IllegalArgumentException("a user needs a name and a password");
        }
        return with("user=" + name).with(password);
    }

    /**
     * Gives every member flags of etcd or Tenon. Those for addresses, directories and the log are refused at the start. Those for the TLS of clients, such as
     * {@code --cert-file}, imply {@link #tls()}.
     *
     * @param flags words of etcd's command line: {@code --name=value}, or {@code --name} and its value as two words; a boolean flag takes no second word
     * @return this
     */
    public TenonBuilder flags(String... flags) {
        return withFlags("flags", flags);
    }

    /**
     * Gives one member flags, which override those of {@link #flags}. If they imply {@link #tls()}, all members serve TLS.
     *
     * @param number of the member, from 1; the start fails if the cluster is smaller
     * @param flags  as for {@link #flags}
     * @return this
     */
    public TenonBuilder memberFlags(int number, String... flags) {
        if (number < 1) {
            throw new IllegalArgumentException("there is no member " + number + ": members are numbered from 1");
        }
        return withFlags("flags=" + number, flags);
    }

    /** Only the host knows which flags are boolean, so it pairs flags with values. A word that can be neither is refused here already. */
    private TenonBuilder withFlags(String setting, String... words) {
        for (int at = 0; at < words.length; at++) {
            if (!isFlag(words[at]) && (at == 0 || !isFlag(words[at - 1]) || words[at - 1].contains("="))) {
                throw new IllegalArgumentException("\"" + words[at] + "\" is no flag, and does not follow a flag without a value");
            }
        }
        with(setting).with(Integer.toString(words.length)).settings.addAll(List.of(words));
        return this;
    }

    /** A negative number or duration is a value. */
    private static boolean isFlag(String word) {
        return word.startsWith("-") && !word.matches("-[0-9].*");
    }

    /**
     * Deploys bundles on every member, as the folder {@code deploy} of a server does. {@link #flags} then accepts the flags that they declare. The start fails
     * if a member refuses a jar, or cannot start it.
     *
     * @param jars read when the cluster starts
     * @return this
     */
    public TenonBuilder bundles(Path... jars) {
        for (Path jar : jars) {
            // The host needs them first, to know their flags.
            settings.add(0, "bundle=" + jar.toAbsolutePath().normalize());
        }
        return this;
    }

    /**
     * Starts with the clock paused, so that only {@link TenonClock#advance} moves it.
     *
     * @return this
     */
    public TenonBuilder pausedClock() {
        return with("paused");
    }

    /**
     * Stops the timers of heartbeats and elections, except while {@link TenonClock#advance} or another method waits for the cluster. A cluster that has lost its
     * leader then has none until the test goes on, and a member at a breakpoint causes no election. Election timeouts are random, as in etcd: after the loss of
     * a leader, skipping less than one second elects none, and skipping between one and a few may.
     *
     * @return this
     */
    public TenonBuilder controlledElections() {
        return with("elections");
    }

    /**
     * Runs the members in this JVM, with a class loader of their own. Needs Java 25.
     *
     * @return this
     */
    public TenonBuilder inThisJvm() {
        location = Location.THIS_JVM;
        return this;
    }

    private TenonBuilder with(String setting) {
        settings.add(setting);
        return this;
    }

    /**
     * Starts the cluster.
     *
     * @return a cluster whose members all serve
     * @throws TenonException it did not start; nothing of it is left
     */
    public Tenon start() {
        return snapshot().start();
    }

    Snapshot snapshot() {
        return new Snapshot(List.copyOf(settings), directory, location);
    }

    /** Where members run. */
    enum Location { PROCESS, THIS_JVM }

    /** The settings of a builder at one moment. Builders that got the same calls have equal snapshots. */
    record Snapshot(List<String> settings, Optional<Path> directory, Location location) {
        Tenon start() {
            SharedHost host = location == Location.THIS_JVM ? SharedHost.ofThisJvm() : SharedHost.ofProcess();
            List<String> all = new ArrayList<>(settings);
            all.add("temporary=" + Path.of(System.getProperty("java.io.tmpdir")).toAbsolutePath());
            Tenon started;
            try {
                started = new Tenon(host, all);
            } catch (RuntimeException | Error failure) {
                host.release();
                throw failure;
            }
            if (directory.isPresent()) {
                System.out.println("Tenon serves at " + started.endpoint() + " with its data in " + directory.get() + "\n  shell:    "
                        + host.toolCommand("shell", started.member(1).dataDirectory()) + "\n  console:  "
                        + host.toolCommand("console", started.member(1).dataDirectory()));
            }
            return started;
        }
    }

    /**
     * Starts the cluster and runs code against it, while one member at a time is killed, cut off or given a slow disk, and then repaired. The seed repeats the
     * faults. It does not repeat how threads of the code and of the members are scheduled, so a failure that needs a rare race may take several runs.
     *
     * @param seed decides the faults, their order and their times
     * @param test the code; it fails by throwing
     * @throws AssertionError the code has failed; the message has the seed and the faults
     */
    public void simulate(long seed, Tenon.Scenario test) {
        simulate(seed, test, Optional.empty());
    }

    /**
     * As {@link #simulate(long, Tenon.Scenario)}, followed by a check on the repaired cluster.
     *
     * @param seed  decides the faults, their order and their times
     * @param test  the code; it fails by throwing
     * @param check runs when all members serve again
     */
    public void simulate(long seed, Tenon.Scenario test, Tenon.Scenario check) {
        simulate(seed, test, Optional.of(check));
    }

    private void simulate(long seed, Tenon.Scenario test, Optional<Tenon.Scenario> check) {
        // A test that hangs is ended from outside, without a failure that could name the seed.
        System.out.println("Tenon simulates faults with the seed " + seed);
        try (Tenon etcd = start()) {
            new SeededFaults(etcd, seed).during(test, check);
        }
    }
}
