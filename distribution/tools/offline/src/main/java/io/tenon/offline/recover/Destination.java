package io.tenon.offline.recover;

import io.tenon.api.backup.ChoiceFiles;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.disk.DurableFiles;
import io.tenon.offline.choices.RestoredChoices;
import io.tenon.offline.snapshot.Restoration;
import io.tenon.offline.snapshot.RestoreTarget;
import io.tenon.offline.snapshot.SnapshotWriter;
import io.tenon.offline.store.Engines;
import io.tenon.offline.store.MemberFolder;
import io.tenon.offline.store.MemberKeys;
import io.tenon.offline.store.PrivateFiles;
import io.tenon.spi.command.CommandException;
import io.tenon.spi.storage.StorageEngine;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options that say what a recovery makes, and the making. Closing it removes all that is unfinished. One thread. */
final class Destination implements Closeable {
    /** Managed membership replaces it by the member's own URL. */
    private static final String DEFAULT_PEER_URL = "http://localhost:2380";

    @Option(names = "--data-dir", paramLabel = "DIR", description = "Make the data directory of one member. It must not have a folder member.")
    private Optional<Path> dataDirectory = Optional.empty();

    @Option(names = "--data-dirs", paramLabel = "FOLDER", description = "Make FOLDER/NAME.etcd for each member.")
    private Optional<Path> dataDirectories = Optional.empty();

    @Option(names = {"-o", "--output"}, paramLabel = "FILE", description = "Write a snapshot.")
    private Optional<Path> output = Optional.empty();

    @Option(names = "--name", paramLabel = "NAME", description = "The member that --data-dir is for; needed if the cluster has several.")
    private Optional<String> name = Optional.empty();

    @Option(names = "--alone", description = "Make that member a cluster of its own, which the others join with empty disks, as with --tenon-peers.")
    private boolean isAlone;

    @Option(names = "--initial-cluster", paramLabel = "NAME=URL,...", description = "The members of the new cluster (default: the voters of the chosen state).")
    private Optional<String> initialCluster = Optional.empty();

    @Option(names = "--initial-advertise-peer-urls", paramLabel = "URL,...", description = "Peer URLs of the member (default: those in the list of members).")
    private Optional<String> peerUrls = Optional.empty();

    @Option(names = "--initial-cluster-token", paramLabel = "TOKEN", description = "Gives other ids to a second cluster from the same state.")
    private String token = "";

    @Option(names = "--wal-dir", paramLabel = "DIR", description = "Directory for the new write-ahead log (default: inside --data-dir).")
    private Optional<Path> walDirectory = Optional.empty();

    @Option(names = "--engine", paramLabel = "ENGINE", description = "Storage engine to fill now. Without it, the first start decides, and an encrypted "
            + "directory gets mvstore.")
    private Optional<String> engine = Optional.empty();

    @Option(names = "--if-empty", description = "Do nothing, and succeed, if --data-dir has a member. For init containers.")
    private boolean onlyIfEmpty;

    private final List<RestoreTarget> claimed = new ArrayList<>();
    private Optional<SnapshotWriter> snapshot = Optional.empty();
    private Optional<Path> createdFolder = Optional.empty();

    /**
     * @param members     the peer URLs of the new cluster, by name
     * @param directories to make, by the name of their member
     * @param leftOut     members of the chosen state that the new cluster does not have
     */
    record Plan(SortedMap<String, List<String>> members, SortedMap<String, Path> directories, Optional<Path> snapshot, List<String> leftOut) {
    }

    /**
     * @param fingerprint goes into the ids, so that members which were recovered with different options refuse one another
     * @param keys        of the new directories, by the name of their member
     */
    record Choices(RestoredChoices restored, String fingerprint, Map<String, MemberKeys> keys) {
    }

    /** Refuses options that do not fit together, and places within a source. */
    void check(Survey survey) throws CommandException {
        if (Stream.of(dataDirectory, dataDirectories, output).flatMap(Optional::stream).count() > 1) {
            throw CommandException.badArguments("give only one of --data-dir, --data-dirs and --output");
        }
        if (dataDirectory.isEmpty() && (name.isPresent() || isAlone || peerUrls.isPresent() || walDirectory.isPresent() || onlyIfEmpty)) {
            throw CommandException.badArguments("--name, --alone, --initial-advertise-peer-urls, --wal-dir and --if-empty need --data-dir");
        }
        if (initialCluster.isPresent() && (isAlone || output.isPresent())) {
            throw CommandException.badArguments("--initial-cluster fits neither --alone nor --output");
        }
        if (engine.isPresent() && output.isPresent()) {
            throw CommandException.badArguments("--engine does not fit --output");
        }
        for (Path place : Stream.of(dataDirectory, dataDirectories, output, walDirectory).flatMap(Optional::stream).toList()) {
            requireOutside(place, survey);
        }
    }

    static void requireOutside(Path place, Survey survey) throws CommandException {
        Optional<Path> source = survey.sourceAround(place);
        if (source.isPresent()) {
            throw new CommandException(place + " is in the source " + source.get() + ", which must not change; choose another place");
        }
    }

    /** The data directory, if {@code --if-empty} leaves it as it is. */
    Optional<Path> keptDirectory() throws IOException {
        return onlyIfEmpty && dataDirectory.isPresent() && hasMember(dataDirectory.get()) ? dataDirectory : Optional.empty();
    }

    private static boolean hasMember(Path directory) throws IOException {
        return !RestoreTarget.isOfRefusedStart(new MemberFolder(directory, Optional.empty()));
    }

    boolean isGiven() {
        return dataDirectory.isPresent() || dataDirectories.isPresent() || output.isPresent();
    }

    /** Takes the places that are known before any source is read, so that a refusal comes early. Returns a folder on that disk for temporary files. */
    Path claim() throws IOException {
        if (dataDirectory.isPresent()) {
            return claim(dataDirectory.get()).unfinished().root();
        }
        if (output.isPresent()) {
            snapshot = Optional.of(SnapshotWriter.at(output.get()));
            return output.get().toAbsolutePath().getParent();
        }
        createdFolder = dataDirectories.filter(Files::notExists);
        PrivateFiles.create(dataDirectories.orElseThrow());
        return dataDirectories.orElseThrow();
    }

    private RestoreTarget claim(Path directory) throws IOException {
        if (hasMember(directory)) {
            String member = Report.word(directory.resolve("member").toString());
            throw new CommandException(directory + " has a member, which is never overwritten. Stop it, and rename its folder, which may then be a source: mv "
                    + member + " " + member + ".$(date +%s)");
        }
        claimed.add(RestoreTarget.claim(new MemberFolder(directory, walDirectory), MemberFolder::isSetAside));
        return claimed.getLast();
    }

    /** @param former the members of the chosen state */
    Plan plan(List<ClusterMember> former) throws CommandException {
        if (dataDirectory.isEmpty() && dataDirectories.isEmpty()) {
            return new Plan(voters(former), new TreeMap<>(), output, List.of());
        }
        SortedMap<String, List<String>> members = initialCluster.isPresent() ? parse(initialCluster.get()) : voters(former);
        SortedMap<String, Path> directories = new TreeMap<>();
        if (dataDirectory.isPresent()) {
            String own = ownName(members);
            List<String> urls = peerUrls.map(text -> List.of(text.split(","))).orElse(members.getOrDefault(own, List.of(DEFAULT_PEER_URL)));
            if (isAlone || (members.size() == 1 && initialCluster.isEmpty())) {
                members = new TreeMap<>(Map.of(own, urls));
            } else if (!members.containsKey(own) || !members.get(own).containsAll(urls)) {
                throw CommandException.badArguments("the cluster " + text(members) + " has no member " + own + peerUrls.map(url -> " at " + url).orElse("")
                        + "; give all members with --initial-cluster, or add --alone");
            }
            directories.put(own, dataDirectory.get());
        } else {
            for (String each : members.keySet()) {
                // A name comes from a source, and must not lead out of the folder.
                directories.put(each, dataDirectories.orElseThrow().resolve(each.replaceAll("[/\\p{Cc}]", "_") + ".etcd"));
            }
        }
        var names = members.keySet();
        return new Plan(members, directories, Optional.empty(), former.stream().map(ClusterMember::name).filter(old -> !old.isEmpty() && !names.contains(old))
                .filter(_ -> initialCluster.isEmpty() && former.size() > 1).sorted().toList());
    }

    private String ownName(Map<String, List<String>> members) throws CommandException {
        if (name.isEmpty() && members.size() != 1) {
            throw CommandException.badArguments("--data-dir needs the --name of its member"
                    + (members.isEmpty() ? "" : ", one of " + String.join(", ", members.keySet())));
        }
        return name.orElseGet(() -> members.keySet().iterator().next());
    }

    /** Learners, and members that have never started, are not needed for a quorum. */
    private SortedMap<String, List<String>> voters(List<ClusterMember> former) throws CommandException {
        List<ClusterMember> voters = former.stream().filter(member -> !member.learner() && member.started()).toList();
        SortedMap<String, List<String>> members = new TreeMap<>();
        voters.forEach(member -> members.put(member.name(), member.peerUrls()));
        if (!isAlone && (dataDirectory.isPresent() || dataDirectories.isPresent()) && (voters.isEmpty() || members.size() < voters.size())) {
            throw CommandException.badArguments("the chosen state has no list of members with different names; give --initial-cluster, or --alone");
        }
        return members;
    }

    private static SortedMap<String, List<String>> parse(String list) throws CommandException {
        SortedMap<String, List<String>> members = new TreeMap<>();
        for (String entry : list.split(",", -1)) {
            int end = entry.indexOf('=');
            if (end <= 0) {
                throw CommandException.badArguments("--initial-cluster must be a list of NAME=URL, but it has \"" + entry + "\"");
            }
            members.computeIfAbsent(entry.substring(0, end), _ -> new ArrayList<>()).add(entry.substring(end + 1));
        }
        return members;
    }

    /** As {@code --initial-cluster} takes them. */
    static String text(Map<String, List<String>> members) {
        return members.entrySet().stream().flatMap(member -> member.getValue().stream().map(url -> member.getKey() + "=" + url))
                .collect(Collectors.joining(","));
    }

    /**
     * Makes all directories or none; durable on return.
     *
     * @return the id of the new cluster; empty for a snapshot
     */
    Optional<String> write(Plan plan, RaisedState state, Choices choices, Workspace workspace) throws IOException {
        if (snapshot.isPresent()) {
            workspace.step("writing " + output.orElseThrow());
            snapshot.get().database(stream -> Files.copy(state.database(), stream));
            ChoiceFiles.write(ChoiceFiles.beside(output.orElseThrow()), choices.restored.document());
            return Optional.empty();
        }
        Optional<String> clusterId = Optional.empty();
        Optional<StorageEngine> filled = engine.isPresent() ? Optional.of(Engines.of(engine.get())) : Optional.empty();
        for (Map.Entry<String, Path> member : plan.directories.entrySet()) {
            workspace.step("writing " + member.getValue());
            RestoreTarget target = dataDirectory.isPresent() ? claimed.getFirst() : claim(member.getValue());
            Restoration restoration = new Restoration(target.unfinished().with(choices.keys.get(member.getKey())), Map.of("name", member.getKey(),
                    "initial-cluster", text(plan.members), "initial-advertise-peer-urls", String.join(",", plan.members.get(member.getKey())),
                    "initial-cluster-token", token + state.digest() + choices.fingerprint), workspace.progress());
            restoration.restoreChoices(choices.restored);
            restoration.build(target.unfinished(), new Restoration.Content("the chosen state", database -> {
                Files.copy(state.database(), database);
                DurableFiles.sync(database);
            }, Restoration.Entries.NONE), 0, filled);
            clusterId = Optional.of(MemberIds.hex(restoration.identity().clusterId()));
        }
        putInPlace();
        return clusterId;
    }

    private void putInPlace() throws IOException {
        try {
            for (RestoreTarget target : claimed) {
                target.putInPlace();
            }
            createdFolder = Optional.empty();
        } catch (IOException failure) {
            for (RestoreTarget target : claimed) {
                target.withdraw();
            }
            throw failure;
        }
    }

    @Override
    public void close() throws IOException {
        while (!claimed.isEmpty()) {
            claimed.removeLast().close();
        }
        if (snapshot.isPresent()) {
            snapshot.get().close();
        }
        if (createdFolder.filter(Files::isDirectory).isPresent()) {
            try (Stream<Path> entries = Files.list(createdFolder.get())) {
                if (entries.findAny().isEmpty()) {
                    Files.delete(createdFolder.get());
                }
            }
        }
    }
}
