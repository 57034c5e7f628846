package io.tenon.blackbox.update;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.TenonUtil;
import io.tenon.blackbox.update.PlantedJars.EngineMistake;
import io.tenon.harness.BackgroundLoad;
import io.tenon.harness.RawCalls;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator swaps a sole member to faulty engines without checking them first, and follows the printed advice. No acknowledged put or delete is lost. */
class FaultyEngineSwapIT {
    /** Without a trial, a start would read only the last few entries. */
    private static final List<String> FLAGS = List.of("--snapshot-count=20");
    private static final Pattern ADVICE = Pattern.compile("'tenon util (revert [^']+)'");
    private static final String HARMFUL_ADVICE = "remove this member";
    /** Their tests take long, because they wait for time limits. */
    private static final Set<EngineMistake> HANGING = Set.of(EngineMistake.HANGS_AT_OPEN, EngineMistake.HANGS_LATER);

    @TempDir
    Path folder;
    private OperatedMember member;
    /** This and the next field belong to the writer's thread while that runs. */
    private final Map<String, ByteString> acknowledged = new HashMap<>();
    /** The keys of requests that have failed, and so may or may not have had an effect. */
    private final Set<String> uncertain = new HashSet<>();
    private final AtomicInteger rounds = new AtomicInteger();

    @BeforeEach
    void start(@TempDir Path projects) throws IOException {
        member = new OperatedMember(folder, new OperatorJars(projects));
        member.start(FLAGS, Set.of());
    }

    @AfterEach
    void stop() {
        member.close();
    }

    @Test
    void noFaultyEngineLosesAWrite() throws Exception {
        for (EngineMistake mistake : EngineMistake.values()) {
            if (mistake != EngineMistake.NONE && !HANGING.contains(mistake)) {
                tryEngine(mistake);
            }
        }
    }

    @Test
    @Tag("long")
    void engineThatHangsAtOpenIsRefused() throws Exception {
        tryEngine(EngineMistake.HANGS_AT_OPEN);
    }

    @Test
    @Tag("long")
    void runningMemberRevertsFromAHangingEngine() throws Exception {
        tryEngine(EngineMistake.HANGS_LATER);
    }

    @Test
    void addedPreviousEngineOutlastsItsJar() throws Exception {
        member.deploy("example.jar", ImageCopy.template());
        deploy(EngineMistake.NONE);
        member.swap(OperatedBundle.EXAMPLE);
        whileWriting(() -> {
            awaitRounds(2);
            member.endTrial();
            awaitRounds(2);
            return true;
        });
        assertEquals(Set.of(), uncertain, "requests that failed while the store was reopened");
        swap().ok();
        Files.delete(member.image().deployed("example.jar"));
        member.awaitFolder();
        killAndStart();
        Await.value("the previous engine", () -> member.ok("bundles"), text -> text.contains("any trial has ended"));
        member.revert();
        assertHasAllWrites("example");
    }

    /** The engine goes on serving from memory, and writing to the deleted file. */
    @Test
    void engineThatHasStoppedSavingIsNotAccepted() throws Exception {
        deploy(EngineMistake.NONE);
        swap().ok();
        member.process().awaitPrinted("swap ended");
        Files.delete(journal());
        assertNotEquals(0, member.shell().run("storage accept").exitCode());
        assertNotEquals(0, member.process().awaitExit());
        revertAsAdvised();
        assertHasAllWrites("mvstore");
    }

    private Path journal() {
        return Path.of(CommandResult.of("find", folder.resolve("data").toString(), "-path", "*-planted/journal").ok().strip());
    }

    private void tryEngine(EngineMistake mistake) throws Exception {
        deploy(mistake);
        CommandResult swap = swap();
        switch (mistake) {
            case SAVES_NOTHING, IGNORES_DELETES, SIGNED_ORDER, SCAN_INCLUDES_END, VIEWS_NOT_ISOLATED, FLUSH_DOES_NOTHING, HANGS_AT_OPEN ->
                assertEquals(1, swap.exitCode(), mistake + ": " + swap.output());
            case TRUNCATES_LARGE_VALUES -> {
                swap.ok();
                loseLargeValue();
                revertAsAdvised();
                assertHasAllWrites("mvstore");
                assertEquals(1, swap().exitCode(), "the copy has the large value now");
            }
            case THROWS_LATER -> {
                swap.ok();
                assertNotEquals(0, whileWriting(member.process()::awaitExit));
                revertAsAdvised();
            }
            case HANGS_LATER -> {
                assertTrue(swap.ok().contains("'storage revert'"), swap.output());
                whileWriting(() -> Await.value("the report of the stall", member.process()::log, log -> log.contains("makes no progress")));
                member.revert();
            }
            case NONE -> throw new IllegalArgumentException("the engine is not faulty");
        }
        assertHasAllWrites("mvstore");
    }

    /** The member is killed when the engine has saved the truncated value. Its next start finds the damage. */
    private void loseLargeValue() throws Exception {
        acknowledged.put("/large", EtcdClient.bytes("large".repeat(20_000)));
        try (EtcdClient client = new EtcdClient(member.endpoint())) {
            client.putOk("/large", acknowledged.get("/large"));
        }
        Path journal = journal();
        whileWriting(() -> {
            Await.until("the value on the disk", () -> Files.readString(journal, StandardCharsets.ISO_8859_1).contains("large".repeat(10_000)));
            awaitRounds(4);
            member.process().kill();
            return true;
        });
        assertThrows(IllegalStateException.class, member.process()::start);
        assertFalse(member.process().log().contains(HARMFUL_ADVICE), member.process()::log);
    }

    /** The advice has to be in the message with which the member has stopped. */
    private void revertAsAdvised() {
        String log = member.process().log();
        String fatal = log.lines().filter(line -> line.contains("fatal error")).findFirst().orElse("");
        Matcher advice = ADVICE.matcher(fatal);
        assertTrue(advice.find() && !fatal.contains(HARMFUL_ADVICE), log);
        TenonUtil.ok((Object[]) advice.group(1).split(" ", -1));
        member.start(FLAGS, Set.of());
    }

    private void killAndStart() {
        member.process().kill();
        member.start(FLAGS, Set.of());
    }

    private void deploy(EngineMistake mistake) throws IOException {
        member.deploy("planted.jar", Files.readAllBytes(PlantedJars.engine(folder, mistake)));
        member.awaitFolder();
    }

    /** A client writes before, during and after the swap, and none of its requests may fail. */
    private CommandResult swap() throws Exception {
        int failures = uncertain.size();
        CommandResult result = whileWriting(() -> {
            awaitRounds(2);
            CommandResult swap = member.shell().run("storage swap " + PlantedJars.NAME + " --wait");
            awaitRounds(4);
            return swap;
        });
        assertEquals(failures, uncertain.size(), "failed requests");
        assertFalse(result.output().contains(HARMFUL_ADVICE), result.output());
        return result;
    }

    private void awaitRounds(int count) {
        int last = rounds.get() + count;
        Await.until("more writes", () -> rounds.get() >= last);
    }

    private <T> T whileWriting(Callable<T> action) throws Exception {
        try (RawCalls calls = new RawCalls(member.endpoint(), Duration.ofSeconds(20)); BackgroundLoad load = new BackgroundLoad()) {
            load.repeat("the writer", Duration.ofMillis(20), () -> write(calls));
            return action.call();
        }
    }

    /** Every fourth round deletes an older key, which often is in the previous store. */
    private void write(RawCalls calls) {
        int round = rounds.incrementAndGet();
        String key = "/key/" + round;
        acknowledged.put(key, EtcdClient.bytes(key));
        send(calls, "KV/Put", key, EtcdClient.putOf(key, EtcdClient.bytes(key)));
        if (round % 4 == 0) {
            String older = "/key/" + round / 2;
            acknowledged.remove(older);
            send(calls, "KV/DeleteRange", older, DeleteRangeRequest.newBuilder().setKey(EtcdClient.bytes(older)).build());
        }
    }

    private void send(RawCalls calls, String method, String key, MessageLite request) {
        if (!calls.unary(method, request.toByteArray()).isOk()) {
            uncertain.add(key);
        }
    }

    private void assertHasAllWrites(String engine) throws Exception {
        assertEquals(engine, member.engine());
        Map<String, ByteString> stored = new HashMap<>();
        try (EtcdClient client = new EtcdClient(member.endpoint())) {
            client.all().getKvsList().forEach(kv -> stored.put(kv.getKey().toStringUtf8(), kv.getValue()));
        }
        stored.keySet().removeAll(uncertain);
        acknowledged.keySet().removeAll(uncertain);
        assertEquals(acknowledged, stored);
    }
}
