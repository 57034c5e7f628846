package io.tenon.browser;

import static io.tenon.harness.TestedBuild.VERSION;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.harness.OperatorShell;
import io.tenon.harness.ServerKind;
import io.tenon.servers.Await;
import io.tenon.servers.ServerProcess;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures the console in a cluster of three with a million keys and a load, and prints its response times. It takes a screenshot of every
 * page into {@code target/screenshots}, and with {@code -Dtenon.docs.rewrite=true} those of the documentation.
 */
@Tag("long")
class ConsoleFiguresIT {
    private static final int KEYS = Integer.getInteger("tenon.console.keys", 1_000_000);
    private static final int OPEN_SECONDS = Integer.getInteger("tenon.console.seconds", 600);
    private static final List<String> DOCUMENTED = List.of("cluster", "key", "storage");
    private static final String DEPLOYMENT = "/registry/deployments/shop/web";
    private static final int ROUNDS = 9;
    private static final String SWAPPED = "Swapped from mvstore to rocksdb";
    private static final Pattern SWAP_STEP = Pattern.compile("(copying|verifying) \\d+ % of|" + SWAPPED);
    /** From the change of the address to the frame after the one that has the rows. */
    private static final String TIME_TO_ROWS = """
            const former = document.querySelector('main > *');
            const from = performance.now();
            location.hash = arguments[0];
            return new Promise(resolve => {
              const look = () => !former.isConnected && document.querySelector('.rows') ? setTimeout(() => resolve(Math.round(performance.now() - from)))
                : requestAnimationFrame(look);
              requestAnimationFrame(look);
            });""";

    @TempDir
    private Path folder;

    @Test
    void consoleServesAMillionKeysUnderLoad() throws Exception {
        try (Browser browser = new Browser(folder, Browser.Scheme.LIGHT)) {
            List<ConsoleNode> members = ConsoleNode.cluster(folder, Map.of(), List.of(ServerKind.TENON, ServerKind.TENON, ServerKind.ETCD));
            try (ConsoleNode node = members.get(0); ConsoleNode twin = members.get(1); ConsoleNode go = members.get(2)) {
                fill(node);
                String address = ConsoleNode.address(node.console());
                try (ServerProcess _ = load(100, node, twin)) {
                    browser.resize(1280, 1120);
                    browser.open(address, "Members");
                    measureOpenPage(node, twin);
                    measureListings(browser, address);
                    takeScreenshots(browser, "");
                    followSwapAndUpdate(browser);
                    measureDownMember(browser, go);
                }
                measureWatch(browser, node);
                try (Browser narrow = new Browser(folder, Browser.Scheme.DARK)) {
                    narrow.resize(500, 1000);
                    narrow.open(address, "Members");
                    takeScreenshots(narrow, "-narrow");
                }
                assertEquals(List.of(), browser.errors());
            }
        }
    }

    private static void print(String what, Object figure) {
        System.out.println("| " + what + " | " + figure + " |");
    }

    /** A Kubernetes keyspace: a thousand namespaces with events, and the recorded objects. */
    private static void fill(ConsoleNode node) throws IOException {
        String value = "v".repeat(100);
        node.fill(KEYS, number -> ConsoleNode.putOf("/registry/events/team-%03d/pod-%07d".formatted(number / (KEYS / 1_000), number), value));
        for (KubernetesObject object : KubernetesObject.all()) {
            node.put(object.key(), object.value());
        }
        // A new version of the image, in a text of the same length.
        node.put(DEPLOYMENT, ByteString.copyFrom(node.get(DEPLOYMENT).orElseThrow().getValue().toString(ISO_8859_1).replace("1.4.2", "1.5.0"), ISO_8859_1));
        node.call("Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setID(0x694d).setTTL(7_200));
        node.call("KV/Put", ConsoleNode.putOf("/registry/masterleases/10.0.0.1", "").setLease(0x694d));
        node.call("KV/Put", ConsoleNode.putOf("", "").setKey(ByteString.fromHex("2f72656769737472792f00ff1b")));
        node.put("/registry/" + "long-name-".repeat(30), "");
        node.fill(5_214, number -> ConsoleNode.putOf("/app/sessions/" + number, value));
        node.call("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("/app/")).setRangeEnd(ByteString.copyFromUtf8("/app0")));
    }

    private ServerProcess load(int putsPerSecond, ConsoleNode one, ConsoleNode other) {
        var load = new ServerProcess(List.of(ServerKind.image().resolve("bin/tenon-bench").toString(), "put", "--endpoints", one.endpoint() + ","
                + other.endpoint(), "--connections", "2", "--clients", "64", "--key-space", "1000", "--rate", Integer.toString(putsPerSecond), "--seconds",
                Integer.toString(OPEN_SECONDS + 900)), Map.of(), folder.resolve("load.log"));
        load.launch();
        return load;
    }

    /** Beside a member that has the same load and no page. */
    private static void measureOpenPage(ConsoleNode node, ConsoleNode twin) throws InterruptedException {
        List<ConsoleNode> both = List.of(node, twin);
        List<Double> cpuBefore = both.stream().map(member -> member.usage().cpuSeconds()).toList();
        List<Long> bytesBefore = both.stream().map(member -> member.usage().residentBytes()).toList();
        TimeUnit.SECONDS.sleep(OPEN_SECONDS);
        for (int at = 0; at < both.size(); at++) {
            ConsoleNode member = both.get(at);
            print((member == node ? "with" : "without") + " the page for " + OPEN_SECONDS + " s", "%.1f %% of a core, from %d to %d MiB, %s".formatted(
                    (member.usage().cpuSeconds() - cpuBefore.get(at)) * 100 / OPEN_SECONDS, bytesBefore.get(at) >> 20, member.usage().residentBytes() >> 20,
                    OperatorShell.line(member.shell().run("status").ok(), "role")));
        }
    }

    private static void measureListings(Browser browser, String address) {
        browser.open(address, "Members");
        print("first rows of the key browser, ms", browser.run(TIME_TO_ROWS, "#/keys"));
        List<String> pages = List.of("prefix=/registry/", "prefix=/registry/events/", "prefix=/registry/events/team-500/", "search=/registry/events/");
        for (String page : pages) {
            List<Long> millis = new ArrayList<>();
            List<Long> ofNode = new ArrayList<>();
            for (int round = 0; round < ROUNDS; round++) {
                browser.go("keys");
                browser.run("performance.clearResourceTimings()");
                millis.add((Long) browser.run(TIME_TO_ROWS, "#/keys?" + page));
                ofNode.add((Long) browser.run("return Math.round(performance.getEntriesByType('resource').find(r => r.name.includes('prefix=')).duration)"));
                Await.until("all rows", () -> (Boolean) browser.run("return document.querySelector('main > *').data.rows.length"
                        + " === document.querySelectorAll('.rows > *').length"));
                assertTrue(browser.count(".rows > *") <= 500);
            }
            print(page + ", " + browser.count(".rows > *") + " rows, ms", "first %d, median %d, of which the request %d".formatted(millis.getFirst(),
                    millis.stream().sorted().toList().get(ROUNDS / 2), ofNode.stream().sorted().toList().get(ROUNDS / 2)));
        }
    }

    private static void measureDownMember(Browser browser, ConsoleNode go) {
        browser.go("cluster");
        for (Runnable fault : List.<Runnable>of(go::pause, go::kill)) {
            go.resume();
            Await.until("a member that is up", () -> !browser.text().contains("m3 does not answer"));
            fault.run();
            long fromNanos = System.nanoTime();
            browser.awaitText("m3 does not answer");
            print("a " + (go.isAlive() ? "hanging" : "killed") + " member is shown as down, ms", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - fromNanos));
        }
    }

    private static void followSwapAndUpdate(Browser browser) throws IOException {
        browser.go("bundles");
        browser.click("Update mvcc");
        browser.awaitText("mvcc " + VERSION + " runs after");
        print("update", browser.find(".notice.good").getText());
        browser.go("storage");
        browser.find("select[name=engine]").sendKeys("rocksdb");
        browser.click("Dry run");
        browser.click("Begin the swap");
        awaitSwapStep(browser, ".* [2-9]\\d % of|" + SWAPPED);
        screenshot(browser, "storage");
        awaitSwapStep(browser, SWAPPED);
        print("swap", browser.find(".notice.good").getText());
        print("failed requests per second, highest", browser.run("return import('/chart.js').then(chart => chart.loadSamples())"
                + ".then(samples => Math.max(...samples.map(sample => sample.failed)))"));
    }

    /** The time of a swap depends on the machine, so only each step of its progress has a time limit. */
    private static void awaitSwapStep(Browser browser, String wantedPattern) {
        Set<String> seen = new HashSet<>();
        while (seen.stream().noneMatch(step -> step.matches(wantedPattern))) {
            Await.value("progress of the swap", browser::text, text -> SWAP_STEP.matcher(text).results().anyMatch(step -> seen.add(step.group())));
        }
    }

    private void measureWatch(Browser browser, ConsoleNode node) {
        browser.go("watch");
        try (ServerProcess _ = load(1_000, node, node)) {
            Await.value("a running load", browser::text, text -> text.matches(".* [1-9]\\d,\\d\\d\\d events.*"));
            print("watch for 20 s", browser.run("""
                    const page = document.querySelector('main > *');
                    const [from, seen] = [performance.now(), page.seen];
                    let [last, longest] = [from, 0];
                    return new Promise(resolve => {
                      const frame = () => {
                        [longest, last] = [Math.max(longest, performance.now() - last), performance.now()];
                        last - from < 20000 ? requestAnimationFrame(frame)
                          : resolve(`${Math.round((page.seen - seen) / 20)} events a second, at most ${Math.round(longest)} ms between two frames`);
                      };
                      frame();
                    });"""));
        }
    }

    private static void takeScreenshots(Browser browser, String suffix) throws IOException {
        for (String page : List.of("cluster", "keys?prefix=/registry/", "key?key=" + DEPLOYMENT, "namespaces", "watch", "deleted", "leases", "users", "slow",
                "compare", "storage", "bundles")) {
            browser.go(page);
            switch (page.split("\\?")[0]) {
                case "key" -> {
                    browser.awaitText("kind: Deployment");
                    browser.awaitText("Restore this version");
                }
                case "watch" -> browser.awaitText(" events");
                case "deleted" -> {
                    browser.click("Preview");
                    browser.awaitText("will be restored");
                }
                default -> { }
            }
            screenshot(browser, page.split("\\?")[0] + suffix);
        }
    }

    private static void screenshot(Browser browser, String name) throws IOException {
        browser.screenshot(Path.of("target/screenshots", name + ".png"));
        if (Boolean.getBoolean("tenon.docs.rewrite") && DOCUMENTED.contains(name)) {
            browser.screenshot(Path.of("../../../docs/images", "console-" + name + ".png"));
        }
    }
}
