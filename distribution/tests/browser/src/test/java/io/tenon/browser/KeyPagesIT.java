package io.tenon.browser;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.tenon.servers.Await;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.openqa.selenium.Keys;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** The pages about keys. Tests share a node and a browser, and each has a prefix of its own. */
class KeyPagesIT {
    private static final List<AutoCloseable> STARTED = new ArrayList<>();
    private static final Path KEY_TEXTS = Path.of("../../../bundles/lib-commands/src/test/resources/key-texts.tsv");

    @TempDir
    private static Path folder;
    private static ConsoleNode node;
    private static Browser browser;

    @BeforeAll
    static void start() throws IOException {
        browser = new Browser(folder, Browser.Scheme.LIGHT);
        STARTED.add(browser);
        node = ConsoleNode.start(folder, "--max-request-bytes=11000000");
        STARTED.add(node);
        browser.open(ConsoleNode.address(node.console()), "All members answer");
        browser.go("keys");
        browser.awaitText("The store is empty.");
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

    private static String shownValue() {
        return browser.find("pre.value").getDomProperty("textContent");
    }

    @Test
    void foldersAreCountedAndPagedByTheNode() {
        node.fill(1_204, number -> ConsoleNode.putOf("/many/%s/%04d".formatted(number < 1_200 ? "large" : "small", number), ""));
        browser.go("keys?prefix=/many/");
        browser.awaitText("large/ 1,200 keys small/ 4 keys");
        browser.type("input[name=search]", "/many/l", Keys.ENTER);
        browser.awaitText("First 500 of 1,200 keys");
        Await.until("a full page", () -> browser.count(".rows > *") == 500);
        browser.click("Next page");
        browser.awaitText("/many/large/0500");
        browser.click("Next page");
        browser.awaitText("Another 200 of 1,200 keys");
        Await.until("the last page", () -> browser.count(".rows > *") == 200);
    }

    @Test
    void storedMarkupAndBinaryKeysStayText() {
        String markup = "<img src=x onerror=alert(1)>";
        node.put("/odd/" + markup, "<script>alert(2)</script>");
        node.call("KV/Put", ConsoleNode.putOf("", "binary").setKey(ByteString.copyFromUtf8("/odd/ü\\#&").concat(ByteString.fromHex("00ff"))));
        node.put("/odd/" + "long".repeat(2_000), "");
        browser.go("keys?prefix=/odd/");
        browser.awaitText("1 key of more than 4 KiB");
        browser.click(markup);
        assertEquals("<script>alert(2)</script>", shownValue());
        assertEquals(0, browser.count("main img, main script"));
        browser.go("keys?prefix=/odd/");
        browser.click("ü\\#&\\x00\\xff");
        assertEquals("binary", shownValue());
    }

    @Test
    void savingChangesNoOtherBytesAndKeepsTheLease() throws Exception {
        String before = "\ufeff{ \"b\":12345678901234567890,\r\n\t\"a\" : \"ü\" }\r\n";
        node.call("Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setID(0x77).setTTL(3_000));
        node.call("KV/Put", ConsoleNode.putOf("/edit/bytes", before).setLease(0x77));
        browser.go("key?key=/edit/bytes");
        browser.click("Edit");
        browser.find("textarea").sendKeys("# more");
        browser.click("Review");
        assertEquals("# more", browser.find(".diff .added").getText());
        browser.click("Save");
        browser.awaitText("Saved.");
        assertEquals(before + "# more", node.value("/edit/bytes"));
        browser.click("0000000000000077");
        browser.awaitText("Key /edit/bytes");
    }

    @Test
    void concurrentChangeIsShownAndNotOverwritten() throws Exception {
        node.put("/edit/conflict", "first");
        browser.go("key?key=/edit/conflict");
        browser.click("Edit");
        browser.type("textarea", "mine");
        browser.click("Review");
        node.put("/edit/conflict", "theirs");
        browser.click("Save");
        browser.awaitText("the key was changed since you opened it");
        assertEquals("theirs", node.value("/edit/conflict"));
        assertEquals("theirs", browser.find(".diff .removed").getText());
        browser.click("Save");
        browser.awaitText("Saved.");
        assertEquals("mine", node.value("/edit/conflict"));
    }

    @Test
    void newKeyReplacesNoKeyThatWasNotShown() throws Exception {
        node.fill(2, number -> ConsoleNode.putOf("/twins/" + number, "of one revision"));
        browser.go("keys?prefix=/twins/");
        browser.click("New key");
        for (String key : List.of("/twins/0", "/twins/1")) {
            browser.type("input[name=key]", key);
            browser.click("Review");
            browser.click("Save");
            browser.awaitText("Nothing was written: the key exists.");
            browser.click("Back");
            assertEquals("of one revision", node.value(key));
        }
        browser.click("Cancel");
    }

    @Test
    void keyIsCreatedByKeyboardAlone() throws Exception {
        browser.go("keys?prefix=/typed/");
        while (!"New key".equals(browser.run("return document.activeElement.textContent"))) {
            browser.press(Keys.TAB);
        }
        browser.press(Keys.ENTER);
        browser.find("dialog[open]");
        browser.press(Keys.END, "key", Keys.TAB, "value", Keys.TAB, Keys.TAB, Keys.TAB, Keys.ENTER);
        Await.until("the focus in the review", () -> "diff".equals(browser.run("return document.activeElement.className")));
        browser.press(Keys.TAB, Keys.TAB, Keys.TAB, Keys.ENTER);
        browser.awaitText("Changed in revision");
        assertEquals("value", node.value("/typed/key"));
    }

    @Test
    void olderVersionIsComparedAndRestored() throws Exception {
        node.put("/versions/web", "{\"name\":\"web\",\"replicas\":3}");
        node.put("/versions/web", "{\"name\":\"web\",\"replicas\":0}");
        browser.go("key?key=/versions/web");
        browser.click("Show changes");
        assertEquals("\"replicas\": 0", browser.find(".diff .added").getText().strip());
        browser.click("Restore this version");
        browser.click("Save");
        browser.awaitText("Saved.");
        assertEquals("{\"name\":\"web\",\"replicas\":3}", node.value("/versions/web"));
    }

    @Test
    void deletedPrefixIsCountedFirstAndComesBack() throws Exception {
        node.fill(300, number -> ConsoleNode.putOf("/gone/" + number, "value " + number));
        browser.go("keys?prefix=/gone/");
        browser.click("Delete all");
        browser.awaitText("Delete 300 keys?");
        node.put("/gone/late", "not counted");
        assertEquals(1, browser.count("dialog button.danger:disabled"));
        browser.type("input[name=confirm]", "/gone/");
        browser.click("Delete 300 keys");
        browser.awaitText("were written since they were counted");
        browser.click("Delete all");
        browser.awaitText("Delete 301 keys?");
        browser.type("input[name=confirm]", "/gone/");
        browser.click("Delete 301 keys");
        browser.awaitText("301 keys deleted.");
        node.put("/gone/1", "written since");
        browser.go("deleted");
        browser.paste("input[type=search]", "/gone/");
        browser.click("Preview");
        browser.awaitText("1 not changed, because they exist with another value");
        assertTrue(node.get("/gone/2").isEmpty());
        browser.awaitText("1 to 100 of 301");
        browser.type("input[name=filter]", "/gone/late", Keys.ENTER);
        browser.awaitText("1 to 1 of 1");
        browser.find("dialog td input").click();
        browser.click("Preview 1 key alone");
        browser.click("Restore 1 key");
        browser.awaitText("1 key restored.");
        assertTrue(node.get("/gone/2").isEmpty());
        browser.click("Preview");
        browser.click("Restore 299 keys");
        browser.awaitText("The undo is incomplete: 299 keys written, 1 key in conflict.");
        assertEquals(List.of("written since", "value 2"), List.of(node.value("/gone/1"), node.value("/gone/2")));
    }

    @Test
    void largeValueLoadsOnRequestAndInParts() {
        byte[] value = new byte[10_000_000];
        new Random(1).nextBytes(value);
        node.put("/large/blob", ByteString.copyFrom(value));
        browser.go("key?key=/large/blob");
        assertEquals(0, browser.count("pre.value"));
        browser.click("Load 9.5 MiB");
        assertTrue(shownValue().startsWith("00000000  %02x %02x ".formatted(value[0], value[1])));
        assertEquals(100_000, shownValue().length());
        browser.click("Show more");
        Await.until("more of the value", () -> shownValue().length() == 200_000);
    }

    @Test
    void watchCountsAllEventsAndKeepsFew() {
        browser.go("watch?prefix=/watched/");
        browser.awaitText("0 events");
        node.fill(3_000, number -> ConsoleNode.putOf("/watched/" + number, "value"));
        node.put("/not-watched", "");
        browser.awaitText("3,000 events");
        browser.click("Pause");
        node.put("/watched/late", "");
        browser.awaitText("2,500 older ones are no longer kept; 1 more since the pause");
        assertEquals(500, browser.count(".rows > *"));
        browser.type("input[type=search]", "/2999");
        Await.until("one row", () -> browser.count(".rows > *") == 1);
    }

    @Test
    void watchLosesNoEventToAFilterAPauseOrAVisit() throws IOException {
        browser.go("watch?prefix=/kept/");
        browser.awaitText("0 events");
        browser.paste("input[type=search]", "no such text");
        node.put("/kept/filtered", "a: 1\nb: " + "中".repeat(40));
        browser.awaitText("1 event; the filter hides 1 No event passes the filter.");
        browser.paste("input[type=search]", "");
        browser.click("Pause");
        node.put("/kept/paused", "");
        browser.awaitText("1 more since the pause");
        browser.click("Resume");
        browser.awaitText("/kept/paused");
        browser.find(".rows a").click();
        browser.awaitText("Changed in revision");
        node.put("/kept/away", "");
        browser.run("history.back()");
        browser.awaitText("3 events");
        assertEquals(List.of("/kept/away", "/kept/paused", "/kept/filtered"), browser.texts(".rows span.key"));
        assertEquals("a: 1 b: " + "中".repeat(30), browser.texts(".rows small.key").getLast());
        browser.screenshot("watch");
        browser.click("Clear");
        browser.awaitText("0 events Changes appear here");
    }

    @Test
    void keysAreShownAndFoundAsTheTableOfCasesSays() throws IOException {
        List<String[]> cases = Files.readAllLines(KEY_TEXTS).stream().map(line -> line.split("\t")).toList();
        Function<String[], ByteString> key = row -> ByteString.copyFromUtf8("/texts/").concat(ByteString.fromHex(row[1]));
        node.fill(cases.size(), number -> ConsoleNode.putOf("", "").setKey(key.apply(cases.get(number))));
        browser.go("keys?search=/texts/");
        assertEquals(cases.stream().map(row -> "/texts/" + row[2]).collect(Collectors.toSet()), Set.copyOf(browser.texts(".rows .key")));
        browser.screenshot("key-texts");
        for (String[] row : cases) {
            // Hidden characters are typed as themselves where that is possible.
            ByteString name = ByteString.fromHex(row[1]);
            String typed = name.isValidUtf8() && !row[2].contains("\\x5c") ? name.toStringUtf8() : row[2];
            assertEquals(List.of(true, true, false), browser.run("""
                    const [key, typed] = arguments;
                    return Promise.all([import('/api.js'), import('/key-text.js')]).then(async ([{api}, {keyContains}]) => [
                      (await api.get('find', {prefix: '/texts/', text: typed})).rows.some(row => row.key === key),
                      keyContains(key, typed), keyContains('/texts/re/A', typed)])""", "/texts/" + row[2], typed), row[0]);
        }
        browser.paste("input[name=search]", "東京\u3000支店");
        browser.click("Search");
        browser.awaitText("1 key with");
    }

    @Test
    void foldersKeepTheirOrderAroundPersianNames() {
        node.put("/order/سلام/1", "");
        browser.go("keys?search=/order/");
        assertEquals(true, browser.run("""
                const [persian, number] = [...document.querySelectorAll('.rows bdi')].slice(-2).map(name => name.getBoundingClientRect().left);
                return persian < number"""));
    }

    @Test
    void newKeyGetsTheNameThatItsReviewShows() throws Exception {
        for (String[] names : new String[][] {{"\\\\server\\share", "\\\\server\\share"}, {"re/\\x41", "re/\\x41"}, {"re/a\\x20b", "re/a b"}}) {
            browser.go("keys?prefix=re/");
            browser.click("New key");
            browser.type("input[name=key]", names[0]);
            browser.click("Review");
            assertEquals(names[1], browser.find("dialog p.key").getText());
            browser.click("Save");
            browser.awaitText("Changed in revision");
            assertTrue(node.get(names[1]).isPresent(), names[1]);
        }
    }

    @Test
    void deletedKeysAreFoundByTheirNames() throws IOException {
        for (String key : List.of("/größe/a", "/my dir/b", "/app/config")) {
            node.put(key, "");
            node.call("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)));
        }
        browser.go("deleted");
        for (String[] search : new String[][] {{"config", "/app/config"}, {"my dir", "/my dir/b"}, {"GRÖ", "/größe/a"}}) {
            browser.paste("input[type=search]", search[0]);
            Await.value("the line of " + search[1], () -> browser.texts("td.key"), List.of(search[1])::equals);
        }
        browser.screenshot("deleted");
    }

    @Test
    void repeatedSaveSaysThatTheKeyHasTheValue() throws Exception {
        node.put("/edit/lost", "old");
        browser.go("key?key=/edit/lost");
        browser.click("Edit");
        browser.type("textarea", "new");
        browser.click("Review");
        browser.run("""
                const send = window.fetch;
                window.fetch = async (address, options) => {
                  const answer = await send(address, options);
                  if (options.method !== 'PUT') {
                    return answer;
                  }
                  window.fetch = send;
                  throw new TypeError('the answer is lost');
                }""");
        browser.click("Save");
        browser.find("dialog .notice.error");
        browser.click("Save");
        browser.awaitText("The key has this value already");
        browser.screenshot("saved-twice");
        browser.click("Close");
        Await.value("the new value", KeyPagesIT::shownValue, "new"::equals);
        assertEquals(2, node.get("/edit/lost").orElseThrow().getVersion());
    }

    @Test
    void escapeAsksBeforeItDiscardsAValue() {
        node.put("/edit/escape", "old");
        browser.go("key?key=/edit/escape");
        browser.click("Edit");
        browser.type("textarea", "typed", Keys.ESCAPE);
        browser.question().dismiss();
        assertEquals("typed", browser.find("dialog[open] textarea").getDomProperty("value"));
        browser.press(Keys.ESCAPE);
        browser.question().accept();
        Await.until("a closed dialog", () -> browser.count("dialog") == 0);
    }

    @Test
    void changesAreNotGuessedFromTheEndOfTheList() throws Exception {
        for (int version = 1; version <= 60; version++) {
            node.put("/versions/many", "first\nversion " + version + "\nlast");
        }
        browser.go("key?key=/versions/many");
        browser.awaitText("The list ends after 50 versions.");
        browser.find("tbody tr:last-child button").click();
        browser.find(".diff");
        assertEquals(List.of(List.of("version 10"), List.of("version 11")), List.of(browser.texts(".diff .removed"), browser.texts(".diff .added")));

        node.call("KV/Compact", CompactionRequest.newBuilder().setRevision(node.get("/versions/many").orElseThrow().getModRevision()).setPhysical(true));
        browser.go("key?key=/versions/many");
        browser.click("Show changes");
        browser.awaitText("The earlier version is not available");
        assertEquals(0, browser.count(".diff"));
        browser.screenshot("compacted");
    }

    static List<KubernetesObject> kubernetesObjects() throws IOException {
        return KubernetesObject.all();
    }

    @ParameterizedTest
    @MethodSource("kubernetesObjects")
    void kubernetesObjectsReadAsTheApiServerShowsThem(KubernetesObject object) {
        node.put(object.key(), object.value());
        browser.go("key?key=" + object.key());
        if (object.key().contains("/secrets/")) {
            browser.awaitText("This is a Secret.");
            assertEquals(0, browser.count("pre.value"));
            browser.click("Reveal");
        }
        JsonElement shown = yaml(shownValue());
        assertFalse(browser.text().matches(".*(by number|managedFields).*"), browser::text);
        browser.click("Managed fields");
        shown.getAsJsonObject().getAsJsonObject("metadata").add("managedFields", yaml(shownValue()));
        // It is the key's revision, and not stored.
        object.json().getAsJsonObject("metadata").remove("resourceVersion");
        assertContains(object.json(), shown, object.key());
    }

    @Test
    void kubernetesObjectsAreFoundCountedAndEditedAsYaml() throws IOException {
        KubernetesObject.all().forEach(object -> node.put(object.key(), object.value()));
        browser.go("keys?search=worker-1");
        browser.awaitText("/registry/minions/worker-1");
        browser.go("keys?prefix=/registry/");
        browser.click("Show sizes");
        Await.value("sizes of folders", browser::text, text -> text.matches(".*deployments/ 1 key \u00b7 [0-9.]+ K?i?B.*"));
        browser.go("namespaces");
        browser.click("shop");
        browser.click("deployments");
        browser.click("web");
        browser.click("Edit");
        String manifest = browser.find("dialog textarea").getDomProperty("value");
        assertTrue(manifest.startsWith("apiVersion: apps/v1\nkind: Deployment\n") && !manifest.contains("uid:"), manifest);
        assertEquals("0", browser.find("dialog textarea").getDomProperty("selectionStart"));
        browser.click("Cancel");
    }

    private static JsonElement yaml(String text) {
        return new Gson().newBuilder().serializeNulls().create().toJsonTree(new Load(LoadSettings.builder().build()).loadFromString(text));
    }

    /** Stored objects also have zeros and empty messages that kube-apiserver leaves out, and it shows some empty texts. */
    private static void assertContains(JsonElement expected, JsonElement shown, String path) {
        if (expected instanceof JsonObject fields) {
            fields.entrySet().stream().filter(field -> !field.getValue().isJsonNull() && !field.getValue().toString().equals("\"\"")).forEach(field -> {
                assertTrue(shown.getAsJsonObject().has(field.getKey()), () -> path + " lacks " + field.getKey() + ": " + shown);
                assertContains(field.getValue(), shown.getAsJsonObject().get(field.getKey()), path + "." + field.getKey());
            });
        } else if (expected.isJsonArray()) {
            assertEquals(expected.getAsJsonArray().size(), shown.getAsJsonArray().size(), path);
            for (int at = 0; at < expected.getAsJsonArray().size(); at++) {
                assertContains(expected.getAsJsonArray().get(at), shown.getAsJsonArray().get(at), path + "." + at);
            }
        } else {
            assertEquals(expected, shown, path);
        }
    }

    @Test
    void undecodableObjectsHaveANote() throws IOException {
        ByteString object = KubernetesObject.all().getFirst().value();
        node.put("/notes/cut", object.substring(0, object.size() / 2));
        node.put("/notes/encrypted", ByteString.copyFromUtf8("k8s:enc:aescbc:v1:key1:").concat(ByteString.fromHex("00ff")));
        browser.go("key?key=/notes/cut");
        browser.awaitText("cannot be decoded: the message ends early");
        browser.go("key?key=/notes/encrypted");
        browser.awaitText("has encrypted this object (aescbc)");
    }

    @Test
    void unknownFieldThatRepeatsDoesNotFreezeThePage() {
        // The type v1 Pod, and an object of 400,000 bytes that repeats the number 0 in field 15. Quadratic work would take minutes.
        node.put("/notes/repeated", ByteString.fromHex("6b387300" + "0a090a0276311203506f64" + "1280b518" + "7800".repeat(200_000)));
        browser.go("key?key=/notes/repeated");
        browser.click("Load 390.6 KiB");
        browser.awaitText("are shown by number: #15.");
    }

    @Test
    void jsonKeepsItsMeaningAsJsonAndYaml() {
        String json = """
                {"9":[[],{},[1,[true,null]]],"1":12345678901234567890,"no":"yes","n":"1e3","a: b":"x #y","lines":"a\\n  b\\n","odd":" a\\nb","e":"","-":"- x"}""";
        node.put("/json/odd", json);
        browser.go("key?key=/json/odd");
        assertEquals(JsonParser.parseString(json).toString(), JsonParser.parseString(shownValue()).toString());
        browser.click("YAML");
        assertEquals(JsonParser.parseString(json).toString(), yaml(shownValue()).toString());
    }
}
