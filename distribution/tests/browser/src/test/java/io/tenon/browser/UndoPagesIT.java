package io.tenon.browser;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.tenon.servers.Await;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The pages that undo. Tests share a node and a browser, and each has a prefix or a namespace of its own. */
class UndoPagesIT {
    private static final List<AutoCloseable> STARTED = new ArrayList<>();
    private static final String MARK = ",\"deletionTimestamp\":\"2025-01-01T00:00:00Z\",\"deletionGracePeriodSeconds\":0";

    @TempDir
    private static Path folder;
    private static ConsoleNode node;
    private static Browser browser;

    @BeforeAll
    static void start() throws IOException {
        browser = new Browser(folder, Browser.Scheme.LIGHT);
        STARTED.add(browser);
        node = ConsoleNode.start(folder, "--tenon-audit");
        STARTED.add(node);
        browser.open(ConsoleNode.address(node.console()), "All members answer");
        // The page lets the node watch restored objects for 30 s.
        browser.run("const send = fetch; window.fetch = (url, options) => send(url + '&watchSeconds=2', options)");
    }

    @AfterEach
    void pageHasThrownNothing() {
        assertEquals(List.of(), browser.errors());
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable started : STARTED) {
            started.close();
        }
    }

    private static void delete(String key) {
        node.call("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)));
    }

    private static void createNamespace(String name) {
        node.put("/registry/namespaces/" + name, """
                {"kind":"Namespace","apiVersion":"v1","metadata":{"name":"%s","uid":"%<s"},"status":{"phase":"Active"}}""".formatted(name));
    }

    /** Writes it as JSON, and returns its key. */
    private static String putDeployment(String namespace, int replicas, int ready, String metadata) {
        String key = "/registry/deployments/" + namespace + "/web";
        node.put(key, """
                {"kind":"Deployment","apiVersion":"apps/v1","metadata":{"name":"web","namespace":"%s","uid":"web-%<s","generation":%d%s},\
                "spec":{"replicas":%d},"status":{"readyReplicas":%d}}""".formatted(namespace, replicas, metadata, replicas, ready));
        return key;
    }

    private static int number(String key, String part, String field) throws IOException {
        JsonObject object = JsonParser.parseString(node.value(key)).getAsJsonObject();
        return object.getAsJsonObject(part).get(field).getAsInt();
    }

    /** Times are recorded to the second, and later on a busy machine. So a span begins in the second after all earlier writes have their time. */
    private static Instant beginSpan() {
        node.put("/clock", "");
        awaitInHistory("/clock", "time");
        Instant start = Instant.ofEpochSecond(Instant.now().getEpochSecond() + 1);
        Await.until("the start of the span", () -> Instant.now().isAfter(start));
        return start;
    }

    /** Waits until the newest version of a key has this field, which the node records later. */
    private static void awaitInHistory(String key, String field) {
        Await.until("the field " + field + " of " + key, () -> !JsonParser.parseString(node.shell().run("history " + key + " --json").ok()).getAsJsonObject()
                .getAsJsonArray("versions").get(0).getAsJsonObject().get(field).isJsonNull());
    }

    /** The keys that fill such a field depend on the browser's language. */
    private static void setSince(Instant time) {
        browser.run("arguments[0].value = new Date(arguments[1]).toLocaleString('sv-SE').replace(' ', 'T'); arguments[0].dispatchEvent(new Event('change'))",
                browser.find("input[name=since]"), time.toEpochMilli());
    }

    private static void restoreVersion(long revision) {
        browser.run("[...document.querySelectorAll('tr')].find(row => parseInt(row.innerText) === arguments[0]).querySelector('button + button').click()",
                revision);
    }

    private static void screenshot(String name) throws IOException {
        browser.screenshot(Path.of("target/screenshots", "undo-" + name + ".png"));
    }

    @Test
    void burstIsOpenedAndChosenLinesAreUndoneAndMarked() throws Exception {
        createNamespace("burst");
        List<String> keys = new ArrayList<>();
        for (String name : List.of("a", "b", "c", "<img src=x>")) {
            keys.add("/registry/configmaps/burst/" + name);
            node.put(keys.getLast(), """
                    {"kind":"ConfigMap","apiVersion":"v1","metadata":{"name":"%s","namespace":"burst","uid":"%<s"}}""".formatted(name));
        }
        keys.forEach(UndoPagesIT::delete);
        browser.go("deleted");
        browser.type("input[type=search]", "burst");
        browser.awaitText("4 deletions");
        browser.click("Open");
        browser.awaitText("<img src=x>");
        browser.find("tbody tr:nth-child(2) input").click();
        browser.find("tbody tr:nth-child(4) input").click();
        browser.find("tbody tr:nth-child(5) input").click();
        browser.click("Preview 3 chosen");
        browser.awaitText("will be restored");
        assertEquals(0, browser.count("main img"));
        browser.click("Restore 3 keys");
        browser.awaitText("3 keys restored.");
        assertTrue(node.get(keys.get(1)).isPresent() && node.get(keys.get(2)).isEmpty());
        browser.awaitText("partly undone");
        Await.until("three marks", () -> browser.count("td[data-title=What] .badge.good") == 3);
        assertEquals(0, browser.count("td input:checked"));
        browser.dragToRightEdge(".timeline");
        screenshot("lines");
    }

    @Test
    void authorsAreShownAndOneClientIsUndone() throws Exception {
        node.put("/authors/key", "good");
        Instant start = beginSpan();
        node.put("/authors/key", "bad");
        awaitInHistory("/authors/key", "by");
        browser.go("key?key=/authors/key");
        browser.awaitText("127.0.0.1 127.0.0.1:");
        browser.go("deleted");
        setSince(start);
        browser.type("input[name=prefix]", "/authors/");
        browser.type("input[name=by]", "127.0.0.1");
        browser.click("Preview the span");
        browser.awaitText("--by 127.0.0.1");
        browser.awaitText("will be restored");
        screenshot("client");
        browser.click("Restore 1 key");
        browser.awaitText("1 key restored.");
        assertEquals("good", node.value("/authors/key"));
    }

    @Test
    void heldKeyNeedsACheckboxAndTheButtonIsInSight() throws Exception {
        List<String> keys = List.of("/held/a", "/held/b", "/held/c", "/held/lock");
        keys.forEach(key -> node.put(key, "good\n".repeat(15)));
        Instant start = beginSpan();
        keys.forEach(key -> node.put(key, "bad\n".repeat(15)));
        node.call("Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setID(7).setTTL(3000));
        node.call("KV/Put", PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("/held/lock")).setLease(7));
        browser.go("deleted");
        setSince(start);
        browser.type("input[name=prefix]", "/held/");
        browser.click("Preview the span");
        browser.awaitText("Restore 3 keys");
        screenshot("held");
        assertEquals(true, browser.run("const dialog = document.querySelector('dialog[open]'); return dialog.scrollHeight > innerHeight"
                + " && dialog.querySelector('button.primary').getBoundingClientRect().bottom <= innerHeight"));
        browser.run("arguments[0].click()", browser.find("input[name=forceLeased]"));
        browser.click("Restore 4 keys");
        browser.awaitText("4 keys restored.");
    }

    @Test
    void spanIsUndoneAsItWasPreviewed() throws Exception {
        List.of("/span/changed", "/span/deleted", "/span/later", "/beside").forEach(key -> node.put(key, "good"));
        Instant start = beginSpan();
        node.put("/span/changed", "bad");
        node.put("/beside", "unrelated");
        delete("/span/deleted");
        browser.go("deleted");
        browser.dragToRightEdge(".timeline");
        assertFalse(browser.find("input[name=since]").getDomProperty("value").isEmpty());
        assertEquals("", browser.find("input[name=until]").getDomProperty("value"));
        setSince(start);
        browser.type("input[name=prefix]", "/span/");
        browser.click("Preview the span");
        browser.awaitText("will be restored");
        screenshot("span");
        node.put("/span/later", "after the preview");
        browser.click("Restore 2 keys");
        browser.awaitText("2 keys restored.");
        assertEquals(List.of("good", "good", "after the preview", "unrelated"),
                List.of(node.value("/span/changed"), node.value("/span/deleted"), node.value("/span/later"), node.value("/beside")));
    }

    @Test
    void rollbackOfANamespaceNamesAnObjectThatChangedAgain() throws Exception {
        List.of("back", "other").forEach(UndoPagesIT::createNamespace);
        String key = putDeployment("back", 1, 1, "");
        String other = putDeployment("other", 1, 1, "");
        Instant start = beginSpan();
        putDeployment("back", 2, 2, "");
        putDeployment("other", 2, 2, "");
        browser.go("namespaces?namespace=back");
        previewRollback(start);
        putDeployment("back", 3, 3, "");
        browser.click("Restore 1 key");
        browser.awaitText("The undo is incomplete: 0 keys written, 1 key in conflict.");
        browser.awaitText(key);
        screenshot("incomplete");
        browser.click("Close");
        browser.find("[role=status] .notice.error");
        previewRollback(start);
        browser.click("Restore 1 key");
        browser.awaitText("1 key restored.");
        assertEquals(List.of(1, 3, 2), List.of(number(key, "spec", "replicas"), number(key, "status", "readyReplicas"), number(other, "spec", "replicas")));
    }

    private static void previewRollback(Instant start) {
        browser.click("Roll back");
        setSince(start);
        browser.click("Preview");
        browser.awaitText("1 Deployment");
    }

    @Test
    void versionOfAnObjectIsRestoredAsAnUpdate() throws Exception {
        createNamespace("update");
        String key = putDeployment("update", 1, 0, "");
        long first = node.get(key).orElseThrow().getModRevision();
        putDeployment("update", 1, 1, "");
        putDeployment("update", 2, 1, "");
        putDeployment("update", 2, 2, "");
        browser.go("key?key=" + key);
        browser.awaitText("Hide changes of the status (2)");
        assertEquals(List.of("status", "spec", "status", "created"), shownChanges());
        browser.find("input[name=status]").click();
        Await.value("the other versions", UndoPagesIT::shownChanges, List.of("spec", "created")::equals);
        screenshot("history");
        restoreVersion(first);
        assertEquals("replicas: 1", browser.find("dialog .diff .added").getText().strip());
        screenshot("version");
        browser.click("Restore 1 key");
        browser.awaitText("1 key restored.");
        assertEquals(List.of(1, 2, 3), List.of(number(key, "spec", "replicas"), number(key, "status", "readyReplicas"), number(key, "metadata", "generation")));
        browser.click("Edit");
        browser.find("dialog textarea");
        screenshot("editor");
    }

    private static Object shownChanges() {
        return browser.run("return [...document.querySelectorAll('td[data-title=Change]')].map(cell => cell.innerText)");
    }

    @Test
    void markedVersionIsRefusedAndAnEarlierOneComesBack() throws Exception {
        createNamespace("marked");
        putDeployment("marked", 1, 1, "");
        String key = putDeployment("marked", 1, 1, MARK);
        long marked = node.get(key).orElseThrow().getModRevision();
        delete(key);
        browser.go("key?key=" + key);
        browser.awaitText("deletion begun");
        restoreVersion(marked);
        browser.awaitText("it was being deleted in this version");
        assertEquals(0, browser.count("dialog button.primary"));
        browser.click("Cancel");
        Await.until("a closed dialog", () -> browser.count("dialog") == 0);
        restoreVersion(marked - 1);
        browser.click("Restore 1 key");
        browser.awaitText("1 key restored.");
        assertFalse(node.value(key).contains("deletionTimestamp"));
    }
}
