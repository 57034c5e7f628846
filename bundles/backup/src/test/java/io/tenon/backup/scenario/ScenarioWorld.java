package io.tenon.backup.scenario;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.backup.BackupStatus;
import io.tenon.api.cluster.NodeIdentity;
import io.tenon.api.text.Durations;
import io.tenon.backup.BackupDriver;
import io.tenon.backup.Surroundings;
import io.tenon.backup.archive.BackupFile;
import io.tenon.backup.archive.BackupStore;
import io.tenon.backup.archive.Catalog;
import io.tenon.backup.archive.FileUpload;
import io.tenon.backup.archive.Progress;
import io.tenon.backup.archive.RecoveredState;
import io.tenon.backup.archive.Recovery;
import io.tenon.backup.archive.RecoveryPoint;
import io.tenon.backup.archive.Timeline;
import io.tenon.backup.rules.BackupSettings;
import io.tenon.backup.rules.Lane;
import io.tenon.backup.rules.MemberKeys;
import io.tenon.backup.rules.Restrictions;
import io.tenon.spi.backup.BackupTarget;
import io.tenon.spi.encryption.MasterKey;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** Runs the commands of a scenario with the real drivers, on one thread and in virtual time. {@code scenarios/README.md} lists the commands. */
final class ScenarioWorld {
    private static final long FIRST_MILLIS = Instant.parse("2026-01-28T00:00:00Z").toEpochMilli();
    private static final int MAX_ACTIONS_AT_ONCE = 100;

    private final Path folder;
    private final MemoryTarget target = new MemoryTarget();
    private final Map<String, ScenarioLog> logs = new HashMap<>();
    private final Map<String, Process> processes = new TreeMap<>();
    private final Map<String, Map<String, String>> disks = new HashMap<>();
    private final Map<String, String> places = new HashMap<>();
    private final Map<String, Long> clockErrors = new HashMap<>();
    /** The last answers of the members whose keys are compared; empty for one that has never answered. */
    private final Map<String, Optional<String>> keyIds = new TreeMap<>();
    private final List<String> output = new ArrayList<>();
    /** A failure is shown once in each command. */
    private final List<String> shownFailures = new ArrayList<>();
    private Command command = Command.parse("run");
    private long nowMillis;

    private static final class Process {
        private final ScenarioMember member;
        private final BackupDriver driver;
        private final BackupStore store;
        private final Map<Lane, Long> nextStepMillis = new EnumMap<>(Map.of(Lane.CHANGES, 0L, Lane.UPKEEP, 0L));
        private long nextProbeMillis;
        private Optional<BackupSettings.Keep> formerKeep = Optional.empty();

        Process(ScenarioMember member, BackupDriver driver, BackupStore store) {
            this.member = member;
            this.driver = driver;
            this.store = store;
        }
    }

    /** Words, and options as {@code name=value}. */
    record Command(List<String> words, Map<String, String> options) {

        static Command parse(String line) {
            Command command = new Command(new ArrayList<>(), new HashMap<>());
            for (String word : line.strip().split(" +", -1)) {
                if (word.contains("=")) {
                    command.options.put(word.substring(0, word.indexOf('=')), word.substring(word.indexOf('=') + 1));
                } else {
                    command.words.add(word);
                }
            }
            return command;
        }

        Duration time(String option, String otherwise) {
            return Durations.parse(options.getOrDefault(option, otherwise)).orElseThrow();
        }

        int number(String option, int otherwise) {
            return Integer.parseInt(options.getOrDefault(option, Integer.toString(otherwise)));
        }
    }

    ScenarioWorld(Path folder) {
        this.folder = folder;
    }

    /** Returns the lines of its transcript. */
    List<String> run(String line) throws IOException, InterruptedException {
        command = Command.parse(line);
        output.clear();
        shownFailures.clear();
        String first = command.words.size() > 1 ? command.words.get(1) : "";
        switch (command.words.getFirst()) {
            case "start" -> start(first);
            case "kill" -> processes.remove(first);
            case "tell" -> keyIds.put(first, Optional.of(key().map(MasterKey::id).orElse(MemberKeys.NO_KEY)).filter(_ -> !command.words.contains("nothing")));
            case "former" -> processes.get(first).formerKeep = Optional.of(settings().keep()).filter(_ -> !command.options.isEmpty());
            case "wipe" -> disks.remove(first);
            case "clone" -> copyCluster(first, command.words.get(2));
            case "clock" -> clockErrors.put(first, command.time("ahead", "0s").minus(command.time("behind", "0s")).toMillis());
            case "write" -> write(first, command.number("count", 1));
            case "compact" -> log(first).compact();
            case "overflow" -> processes.get(first).member.overflow();
            case "large" -> processes.get(first).member.markLarge();
            case "overtake" -> overtake(processes.get(first), processes.get(command.words.get(2)));
            case "hang" -> hang(processes.get(first), command.words.get(2));
            case "run" -> pass(Durations.parse(first).orElseThrow());
            case "sleep" -> nowMillis += Durations.parse(first).orElseThrow().toMillis();
            case "save" -> processes.get(first).driver.save();
            case "verify" -> processes.get(first).driver.verify();
            case "target" -> target.setFaults(command.words.subList(1, command.words.size()));
            case "limit" -> target.limit(command.number("free", 0), command.number("reserve", 0));
            case "damage" -> objects(first).forEach(target::damage);
            case "delete" -> objects(first).forEach(target::remove);
            case "status" -> status(processes.get(first));
            case "list" -> list();
            case "requests" -> output.add(target.takeRequests().toString());
            default -> throw new IllegalArgumentException("unknown command: " + line);
        }
        return List.copyOf(output);
    }

    Map<String, Integer> takeRequests() {
        return target.takeRequests();
    }

    /** The cluster of the member {@code a1} is {@code a}. */
    private ScenarioLog log(String name) {
        return logs.computeIfAbsent(name.substring(0, 1), ScenarioLog::new);
    }

    private void copyCluster(String from, String to) {
        logs.putIfAbsent(to.substring(0, 1), log(from).copy(to));
        disks.put(to, new HashMap<>(disks.get(from)));
        if (command.words.contains("elsewhere")) {
            places.put(to, "elsewhere");
        }
    }

    private void overtake(Process paused, Process overtaken) {
        paused.nextStepMillis.put(Lane.CHANGES, Long.MAX_VALUE);
        overtaken.member.beforeNextRead(() -> uploadAndReport(paused, overtaken));
    }

    private void hang(Process paused, String name) {
        Process overtaken = processes.get(name);
        paused.nextStepMillis.put(Lane.CHANGES, Long.MAX_VALUE);
        target.beforeNextPut(() -> {
            write(name, 3);
            log(name).compact();
            uploadAndReport(paused, overtaken);
            output.add(name + " buffers the changes after " + overtaken.member.backlog().orElseThrow().start().index());
            write(name, 1);
            overtaken.driver.stop();
        });
    }

    private void uploadAndReport(Process paused, Process overtaken) {
        paused.nextStepMillis.put(Lane.CHANGES, nowMillis);
        assertDoesNotThrow(() -> step(paused));
        overtaken.driver.probe();
    }

    private void write(String cluster, int count) {
        for (int at = 0; at < count; at++) {
            log(cluster).write(command.number("size", 10), command.number("seed", 0), FIRST_MILLIS + nowMillis);
        }
    }

    private List<String> objects(String shortName) {
        List<String> found = target.names().stream().filter(name -> shortName.equals("all") || Transcript.shorten(name).endsWith(shortName)).toList();
        assertTrue(!found.isEmpty(), "no object " + shortName + " in " + target.names());
        return found;
    }

    private BackupSettings settings() {
        BackupSettings.Keep keep = new BackupSettings.Keep(command.time("keep", "7d"), command.time("daily", "0s"), command.time("weekly", "0s"),
                command.time("monthly", "0s"), command.time("timelines", "0s"));
        return new BackupSettings(URI.create(command.words.contains("s3") ? "s3://backups" : "file:///backups"), command.words.contains("allow-plain"),
                command.time("delay", "2s"), keep, command.time("base-every", "6h"), command.time("verify-every", "0s"),
                new BackupSettings.Tuning(command.time("list-every", "1h"), Duration.ofDays(1), command.number("part", FileUpload.PART_BYTES)));
    }

    private void start(String name) throws IOException {
        BackupSettings settings = settings();
        Surroundings.Clocks clocks = new Surroundings.Clocks(() -> FIRST_MILLIS + nowMillis + clockErrors.getOrDefault(name, 0L),
                () -> TimeUnit.MILLISECONDS.toNanos(nowMillis));
        boolean hasOwnClock = command.words.contains("s3");
        BackupTarget client = target.open(() -> Instant.ofEpochMilli(hasOwnClock ? FIRST_MILLIS + nowMillis : clocks.wallMillis().getAsLong()));
        Optional<MasterKey> key = key();
        BackupStore store = new BackupStore(() -> client, key, Runnable::run, settings.tuning().partBytes());
        ScenarioMember member = new ScenarioMember(log(name), new NodeIdentity(Long.parseLong(name.substring(1)), command.number("cluster-id", 1)),
                () -> FIRST_MILLIS + nowMillis, trueMillis -> trueMillis + clockErrors.getOrDefault(name, 0L));
        boolean isSilent = command.words.contains("no-peers");
        // Members with equal ids have equal peer URLs, so a question may reach another cluster.
        Surroundings.Peers peers = (question, answers) -> processes.entrySet().stream().filter(other -> !isSilent && !other.getKey().endsWith(name.substring(1)))
                .forEach(other -> other.getValue().driver.answer(question).ifPresent(answers));
        BackupDriver driver = new BackupDriver(settings, member, new Surroundings(clocks, () -> store, peers,
                new Disk(disks.computeIfAbsent(name, _ -> new HashMap<>()), places.getOrDefault(name, "here")), folder,
                lane -> processes.get(name).nextStepMillis.put(lane, nowMillis)));
        driver.trace((action, outcome) -> (command.words.contains("details") ? Transcript.detail(action, outcome) : Transcript.event(action, outcome))
                .filter(text -> !command.words.contains("quiet") && (!text.contains(" fails: ") || !shownFailures.contains(name + text) && shownFailures.add(name + text)))
                .ifPresent(text -> output.add(String.format(Locale.ROOT, "%7.1f %s %s", nowMillis / 1e3, name, text))));
        processes.put(name, new Process(member, driver, store));
    }

    private Optional<MasterKey> key() throws IOException {
        return !command.words.contains("key") && !command.words.contains("other-key") ? Optional.empty()
                : Optional.of(MasterKey.read(Files.writeString(folder.resolve("key"), (command.words.contains("key") ? "ab" : "cd").repeat(32))));
    }

    private MemberKeys keysSeenBy(String name, Process process) {
        MemberKeys keys = new MemberKeys(process.store.keyId(), new TreeMap<>(), new TreeSet<>());
        keyIds.entrySet().stream().filter(peer -> !peer.getKey().equals(name)).forEach(peer -> {
            long id = Long.parseLong(peer.getKey().substring(1));
            peer.getValue().ifPresentOrElse(keyId -> keys.peers().put(id, keyId), () -> keys.silent().add(id));
        });
        return keys;
    }

    private record Disk(Map<String, String> texts, String place) implements Surroundings.Memory {

        @Override
        public Optional<String> read(String name) {
            return Optional.ofNullable(texts.get(name));
        }

        @Override
        public void write(String name, String text) {
            texts.put(name, text);
        }
    }

    private void pass(Duration time) throws InterruptedException {
        processes.forEach((name, process) -> process.driver.restrict(new Restrictions(Optional.of(keysSeenBy(name, process)), process.formerKeep)));
        long endMillis = nowMillis + time.toMillis();
        long writeMillis = command.options.containsKey("every") ? nowMillis : Long.MAX_VALUE;
        while (nowMillis < endMillis) {
            if (nowMillis >= writeMillis) {
                write(command.options.getOrDefault("cluster", "a"), 1);
                writeMillis += command.time("every", "").toMillis();
            }
            for (Process process : processes.values()) {
                step(process);
            }
            long nextMillis = Math.min(endMillis, writeMillis);
            for (Process process : processes.values()) {
                nextMillis = Math.min(nextMillis, Math.min(process.nextProbeMillis, process.nextStepMillis.values().stream().min(Long::compare).orElseThrow()));
            }
            nowMillis = Math.max(nowMillis, nextMillis);
        }
    }

    private void step(Process process) throws InterruptedException {
        if (process.nextProbeMillis <= nowMillis) {
            process.nextProbeMillis = nowMillis + process.driver.probe().toMillis();
        }
        for (Lane lane : Lane.values()) {
            for (int count = 0; process.nextStepMillis.get(lane) <= nowMillis; count++) {
                assertTrue(count < MAX_ACTIONS_AT_ONCE, () -> "the actions do not end: " + output);
                process.nextStepMillis.put(lane, nowMillis + Math.ceilDiv(process.driver.step(lane).toNanos(), 1_000_000));
            }
        }
    }

    /** Also recovers each revision that the status calls recoverable, and compares it with the cluster's. */
    private void status(Process process) throws IOException {
        BackupStatus.Continuous status = process.driver.status();
        output.addAll(Transcript.status(status));
        if (command.words.contains("lag")) {
            output.add("lag " + status.lag().toSeconds() + " s");
        }
        if (command.words.contains("unchecked")) {
            return;
        }
        for (BackupStatus.Range range : status.ranges()) {
            Recovery recovery = new Recovery(process.store.open(Timeline.Name.parse(status.timeline().orElseThrow()).orElseThrow()), folder, new Progress(_ -> { }));
            for (long revision = range.first().revision(); revision <= range.last().revision(); revision++) {
                try (RecoveredState state = recovery.stateAt(new RecoveryPoint.Revision(revision), ByteString.EMPTY)) {
                    assertEquals(process.member.log().hash(revision), state.hash(), "the state at revision " + revision);
                }
            }
        }
    }

    private void list() throws IOException {
        try (BackupStore store = new BackupStore(() -> target.open(Instant::now), Optional.empty(), Runnable::run, FileUpload.PART_BYTES)) {
            for (Timeline.Name name : store.timelines()) {
                Catalog catalog = Catalog.of(store.open(name));
                output.add("timeline " + Transcript.text(name) + ": bases " + catalog.bases().stream().map(BackupFile::index).toList() + ", recoverable "
                        + catalog.ranges().stream().map(range -> range.first().revision() + ".." + range.last().revision()).toList() + ", gaps "
                        + catalog.gaps().size());
            }
        }
    }
}
