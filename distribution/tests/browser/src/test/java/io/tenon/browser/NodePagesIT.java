package io.tenon.browser;

import static io.tenon.harness.TestedBuild.VERSION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.tenon.harness.ServerKind;
import io.tenon.servers.Await;
import io.tenon.servers.ServerProcess;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AlarmType;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** The pages about the node and its cluster. */
class NodePagesIT {
    private static final Path TEMPLATE = Path.of(System.getProperty("tenon.template", "../../template/target/storage-example-1.0.0.jar"))
            .toAbsolutePath().normalize();

    @TempDir
    private Path folder;

    @Test
    void overviewNamesProblemsBesideAGoMember() throws Exception {
        assumeTrue(ServerKind.ETCD.program().isPresent(), ServerKind.ETCD::remedy);
        try (Browser browser = new Browser(folder, Browser.Scheme.LIGHT)) {
            List<ConsoleNode> members = ConsoleNode.cluster(folder, ConsoleNode.SHORT_LIVED, List.of(ServerKind.TENON, ServerKind.TENON, ServerKind.ETCD));
            try (ConsoleNode first = members.get(0); ConsoleNode second = members.get(1); ConsoleNode go = members.get(2)) {
                browser.open(ConsoleNode.address(first.console()), "All members answer");
                Await.value("lag and size of the Go member", browser::text, text -> text.matches(".* m3 \\w+ up \\w+ etcd 3\\.5\\.\\d+ 0 [0-9.]+ KiB .*"));
                browser.go("compare");
                browser.click("Compare now");
                browser.awaitText("ll members have the same data");
                second.shell().run("stop raft-prevote").ok();
                browser.go("more/rollout");
                browser.awaitText("raft-prevote – running differs stopped differs –");
                browser.awaitText("left alone");
                browser.awaitText("--quota-backend-bytes – 2GiB (default)");
                assertEquals(2L << 30, browser.run("return import('/api.js').then(({api}) => api.get('cluster')).then(({cluster}) => cluster.quotaBytes)"));
                second.shell().run("start raft-prevote").ok();
                browser.awaitText("The members that tell their status do not differ.");
                browser.go("cluster");
                go.call("Maintenance/Alarm", AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.ACTIVATE).setAlarm(AlarmType.NOSPACE).setMemberID(1));
                browser.awaitText("etcdctl defrag --cluster && etcdctl alarm disarm");
                go.pause();
                browser.awaitText("m3 does not answer. Start it again, or remove it if it is lost. etcdctl member remove ");
                second.kill();
                browser.awaitText("There is no quorum, so nothing can be written. Start m2 or m3 again.");
                browser.go("keys");
                browser.awaitText("The store is empty.");
                browser.click("New key");
                browser.type("input[name=key]", "unconfirmed");
                browser.click("Review");
                browser.click("Save");
                browser.awaitText("perhaps because it has no quorum: see the page Cluster. A change may still be applied later.");
                browser.screenshot("no-quorum");
                assertEquals(List.of(), browser.errors());
            }
        }
    }

    @Test
    void loadPageNamesTheResourceInEachView() throws Exception {
        try (Browser browser = new Browser(folder, Browser.Scheme.LIGHT); ConsoleNode node = ConsoleNode.start(folder)) {
            node.put("/registry/minions/n1", "node".repeat(10_000));
            browser.open(ConsoleNode.address(node.console()), "All members answer");
            browser.go("more/top?since=10m&by=bytes");
            browser.awaitText("127.0.0.1 nodes /registry/minions/ write Put 1 0 39.1 KiB");
            browser.click("Changes in the log");
            browser.awaitText("The log has no reads");
            browser.click("Clients");
            browser.awaitText("it knows no clients");
            browser.go("more/top?view=minutes&by=bytes");
            browser.awaitText("nodes /registry/minions/ write Put");
        }
    }

    @Test
    void undoFromAnOlderSnapshotSaysThatItIsNotExact() throws Exception {
        try (Browser browser = new Browser(folder, Browser.Scheme.LIGHT);
                ConsoleNode node = ConsoleNode.start(folder, "--tenon-snapshot-every=1h", "--tenon-recycle-bin-age=0s")) {
            node.put("/gone/a", "old");
            browser.open(ConsoleNode.address(node.console()), "All members answer");
            // A snapshot counts as the member's own only if its records of times begin before it.
            Await.until("the record of the put", () -> node.shell().run("deleted").exitCode() == 0);
            node.shell().run("backup save").ok();
            node.put("/gone/a", "new");
            node.call("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("/gone/a")));
            node.put("/other", "");
            node.call("KV/Compact", CompactionRequest.newBuilder().setRevision(5).setPhysical(true));
            browser.go("deleted");
            browser.awaitText("only an older snapshot");
            browser.click("Preview");
            browser.awaitText("NOT EXACT");
            browser.click("Restore 1 key from the older snapshot");
            browser.awaitText("1 key restored.");
            assertEquals("old", node.value("/gone/a"));
            assertEquals(List.of(), browser.errors());
        }
    }

    @Test
    void backupsAreShownSavedAndVerified() throws Exception {
        try (Browser browser = new Browser(folder, Browser.Scheme.LIGHT);
                ConsoleNode node = ConsoleNode.start(folder, "--tenon-backup-url=" + folder.resolve("target"), "--tenon-snapshot-every=1h")) {
            browser.open(ConsoleNode.address(node.console()), "All members answer");
            browser.go("backups");
            browser.awaitText("recoverable");
            node.put("key", "value");
            browser.click("Save now");
            browser.awaitText("Done: saved a base at revision 2, and saved the snapshot");
            browser.click("Verify now");
            browser.awaitText("Done: all objects are intact");
            assertEquals(List.of(), browser.errors());
        }
    }

    @Test
    void flagsAreListedWithoutSecretsAndChangedOnesFirst() throws Exception {
        try (Browser browser = new Browser(folder, Browser.Scheme.LIGHT); ConsoleNode node = ConsoleNode.start(folder, "--discovery-password=hunter2",
                "--tenon-recycle-bin-age=2w", "--quota-backend-bytes=9007199254740993", "--initial-cluster-token=/<b>bold</b>/", "--tenon-rollout=insecure")) {
            browser.open(ConsoleNode.address(node.console()), "All members answer");
            browser.click("Flags");
            browser.awaitText("flags differ from their default");
            String answer = (String) browser.run("return import('/api.js').then(({api}) => api.get('flags')).then(JSON.stringify)");
            assertTrue(answer.contains("\"name\":\"discovery-password\",\"value\":\"********\""), answer);
            assertFalse(answer.contains("hunter2"), answer);
            assertTrue(answer.lastIndexOf("\"changed\":true") < answer.indexOf("\"changed\":false"), answer);
            browser.awaitText(" 9007199254740993 ");
            browser.awaitText(" /<b>bold</b>/ ");

            browser.type("input[type=search]", "--Tenon-Recycle-Bin-Age");
            Await.value("one row", () -> browser.count("tbody tr"), rows -> rows == 1);
            assertTrue(browser.text().matches(".* --tenon-recycle-bin-age changed live how long .* 2w 24h history ?"), browser::text);

            node.shell().run("config set log-level warn").ok();
            browser.go("flags");
            browser.type("input[type=search]", "--log-level");
            Await.value("the new level", browser::text, text -> text.matches(".* --log-level changed live .* warn info .*"));
            browser.type("input[type=search]", "no such text");
            browser.awaitText("No flag matches the filter.");
            assertRolloutIsShownUntilItFails(browser, node);
            assertEquals(List.of(), browser.errors());
        }
    }

    private static void assertRolloutIsShownUntilItFails(Browser browser, ConsoleNode node) throws IOException {
        browser.go("more/rollout");
        browser.awaitText("--quota-backend-bytes – 9007199254740993");
        var rollout = CompletableFuture.supplyAsync(() -> node.shell().run("rollout set quota-backend-bytes=3GiB --observe 1h --yes"));
        browser.awaitText("is running: rollout set quota-backend-bytes=3GiB Member Trial m1 observing");
        browser.awaitText("--quota-backend-bytes – 3GiB");
        browser.screenshot("rollout");
        node.shell().run("rollout cancel").ok();
        assertEquals(1, rollout.join().exitCode());
        browser.awaitText("rollout set quota-backend-bytes=3GiB failed cancelled by");
    }

    @Test
    void uploadedEngineGetsTheDataAndShowsItsPage() throws Exception {
        try (Browser browser = new Browser(folder, Browser.Scheme.LIGHT); ConsoleNode node = ConsoleNode.start(folder)) {
            node.fill(1_000, number -> ConsoleNode.putOf("/key/" + number, "value"));
            browser.open(ConsoleNode.address(node.console()), "All members answer");
            browser.click("Bundles");
            browser.click("Update lease");
            browser.awaitText("lease " + VERSION + " runs after");
            browser.type("input[name=jar]", broken(TEMPLATE).toString());
            browser.click("Deploy");
            browser.awaitText("Rolled back: ");
            browser.type("input[name=jar]", TEMPLATE.toString());
            browser.click("Deploy");
            browser.awaitText("1.0.0 runs after");
            browser.awaitText("This change ends at the next start");

            browser.click("Storage");
            browser.find("select[name=engine]").sendKeys("example");
            assertSlowSwapIsCancelled(browser, node);
            browser.click("Dry run");
            browser.awaitText("Swap from mvstore to example?");
            browser.click("Begin the swap");
            browser.awaitText("Swapped from mvstore to example");
            browser.awaitText("The engine example is on trial. The store of mvstore is kept for 23 h");
            browser.click("Example");
            browser.awaitText("The example bundle Engine example");

            browser.click("Bundles");
            browser.click("Stop history");
            browser.click("Stop history");
            browser.awaitText("After a restart: history runs");
            browser.click("Deleted");
            browser.awaitText("the bundle history, which restores keys, does not run");
            node.shell().run("start history").ok();
            browser.awaitText("No such deletion is recorded");
            assertEquals("value", node.value("/key/7"));
            assertEquals(List.of(), browser.errors());
        }
    }

    private static void assertSlowSwapIsCancelled(Browser browser, ConsoleNode node) {
        node.fill(1_500, number -> ConsoleNode.putOf("/large/" + number, "v".repeat(10_000)));
        browser.type("input[name=rate]", "1 MiB");
        browser.click("Dry run");
        browser.click("Begin the swap");
        browser.click("Cancel the swap");
        browser.awaitText("The swap to example was cancelled");
        browser.awaitText("Engine mvstore");
        browser.find("select[name=engine]").sendKeys("example");
    }

    @Test
    void bundlesPageWarnsOfStopsAndKeepsChoices() throws Exception {
        try (Browser browser = new Browser(folder, Browser.Scheme.LIGHT); ConsoleNode node = ConsoleNode.start(folder)) {
            ServerProcess console = node.console();
            browser.open(ConsoleNode.address(console), "All members answer");
            browser.click("Bundles");
            browser.awaitText("A restart changes no bundle. Client APIs");
            browser.awaitText("mvcc Stores keys, values and their revisions. active");
            browser.click("Stop wal");
            browser.awaitText("Stopping wal ends this member's service to clients.");
            browser.press(Keys.ENTER);
            browser.find("dialog input[name=keep]").click();
            browser.click("Stop wal");
            browser.awaitText("Refused: nothing was changed, because that choice cannot be kept");

            browser.click("Start delete-limit");
            browser.click("Start delete-limit");
            browser.awaitText("This change ends at the next start");
            browser.awaitText("After a restart: delete-limit is not installed");
            browser.click("Stop delete-limit");
            browser.awaitText("Stopping delete-limit ends a protection");
            browser.click("Cancel");

            browser.click("Stop raft-checkquorum");
            browser.awaitText("This function ends until the bundle is started again: Makes a leader without a quorum step down.");
            browser.screenshot("stop");
            browser.find("dialog input[name=keep]").click();
            browser.click("Stop raft-checkquorum");
            browser.awaitText("This choice is kept across restarts");
            browser.type("input[name=jar]", TEMPLATE.toString());
            browser.find("input[name=keep]").click();
            browser.click("Deploy");
            browser.awaitText("1.0.0 kept update");

            node.kill();
            node.start();
            browser.awaitText("Open the address that bin/tenon console has printed.");
            browser.open(ConsoleNode.address(console), "All members answer");
            browser.click("Bundles");
            browser.awaitText("1.0.0 kept update");
            browser.awaitText("stopped kept choice");
            browser.find("button[aria-label='Start delete-limit']");
            node.shell().run("storage swap example").ok();
            node.shell().run("choices reset com.example.storage");
            browser.awaitText("has no lasting jar, and runs from a copy until");
            assertEquals(List.of(), browser.errors());
        }
    }

    /** A copy that lacks the class of a component. */
    private Path broken(Path jar) throws IOException {
        Path copy = Files.copy(jar, folder.resolve("broken.jar"));
        try (FileSystem content = FileSystems.newFileSystem(copy)) {
            Files.delete(content.getPath("com/example/storage/ExampleEngine.class"));
        }
        return copy;
    }

    @Test
    void viewerSeesEveryPageInANarrowDarkWindow() throws Exception {
        try (Browser browser = new Browser(folder, Browser.Scheme.DARK); ConsoleNode node = ConsoleNode.start(folder)) {
            String key = "/narrow/" + "long".repeat(100);
            node.put(key, "value".repeat(100));
            ServerProcess console = node.console("--read-only");
            browser.resize(500, 800);
            browser.open(ConsoleNode.address(console), "read-only");
            assertFalse(((String) browser.run("return location.href")).contains("t="));
            assertEquals("rgb(17, 21, 28)", browser.run("return getComputedStyle(document.body).backgroundColor"));
            for (String page : List.of("cluster", "keys?prefix=/narrow/", "key?key=" + key, "watch", "deleted", "leases", "users", "slow", "compare", "storage",
                    "bundles", "flags")) {
                browser.go(page);
                assertEquals(List.of(0L, 0L), List.of(browser.count(".notice.error"), browser.count("button.danger, input[type=file]")), browser::text);
                assertTrue((Boolean) browser.run("return document.documentElement.scrollWidth <= innerWidth"), page + " is wider than the window");
            }
            assertEquals(List.of(),
                    browser.run("return performance.getEntriesByType('resource').map(r => r.name).filter(n => !n.startsWith(location.origin))"));

            node.kill();
            browser.awaitText("The node does not answer.");
            node.start();
            browser.awaitText("Open the address that bin/tenon console has printed.");
            browser.open(ConsoleNode.address(console), "All members answer");
            assertEquals(List.of(), browser.errors());
        }
    }
}
