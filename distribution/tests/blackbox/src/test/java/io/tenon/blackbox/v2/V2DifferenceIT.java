package io.tenon.blackbox.v2;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.EtcdServer;
import io.tenon.blackbox.SharedServer;
import io.tenon.blackbox.V2Client;
import io.tenon.blackbox.V2Client.Answer;
import io.tenon.blackbox.V2Client.Call;
import io.tenon.testkit.TestEffort;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Sends the same requests of the v2 API to Tenon and etcd, one after the other, and expects the same answers. */
class V2DifferenceIT {
    private static final Pattern INDEX = Pattern.compile("X-Etcd-Index: (\\d+)");
    private static final int REMEMBERED = 12;
    private static final String ROOT = "root:rp";

    @RegisterExtension
    private static final SharedServer SHARED = new SharedServer("--enable-v2");
    private static final V2Client OURS = new V2Client(SHARED.server().endpoint());

    @TempDir
    private static Path directory;
    private static EtcdServer etcd;
    private static V2Client theirs;

    @BeforeAll
    static void startEtcd() {
        etcd = EtcdServer.start(directory.resolve("etcd"), "--enable-v2");
        theirs = new V2Client(etcd.endpoint());
    }

    /** So that a seed gives the same answers whatever ran before. */
    @BeforeEach
    void removeKeys() throws InterruptedException {
        for (String key : List.of("a", "b", "_h", "q", "a%20b", "%C3%BC", "A", "1")) {
            theirs.send(Call.of("DELETE", "/v2/keys/" + key + "?recursive=true", ""));
            OURS.send(Call.of("DELETE", "/v2/keys/" + key + "?recursive=true", ""));
        }
    }

    @AfterAll
    static void stopEtcd() {
        OURS.close();
        theirs.close();
        etcd.close();
    }

    @Test
    void randomKeyRequestsMatchEtcd() throws Exception {
        long seed = Long.getLong("tenon.v2.seed", 1);
        int count = Integer.getInteger("tenon.v2.requests", TestEffort.of(2_000, 100_000));
        V2Requests requests = new V2Requests(seed);
        ArrayDeque<String> last = new ArrayDeque<>();
        long index = 3;
        for (int done = 0; done < count; done++) {
            Call call = requests.next(index);
            Answer expected = theirs.send(call).comparable(false);
            Answer actual = OURS.send(call).comparable(false);
            last.add(call + " -> " + expected.status() + " " + expected.body().strip());
            if (last.size() > REMEMBERED) {
                last.remove();
            }
            assertEquals(expected, actual, () -> "the last requests of seed " + seed + ":\n" + String.join("\n", last));
            Matcher now = INDEX.matcher(expected.headers());
            index = now.find() && !now.group(1).equals("0") ? Long.parseLong(now.group(1)) : index;
        }
    }

    @Test
    void authRequestsMatchEtcd() throws Exception {
        List<String> differences = new ArrayList<>();
        for (Call call : authCalls()) {
            // At the same time, because both servers take long for a password and for a wait that sees no change.
            var ofEtcd = new FutureTask<>(() -> theirs.send(call).comparable(false));
            Thread.startVirtualThread(ofEtcd);
            Answer actual = OURS.send(call).comparable(false);
            Answer expected = ofEtcd.get();
            if (!expected.equals(actual)) {
                differences.add(call + "\n  etcd  " + expected + "\n  tenon " + actual);
            }
        }
        assertTrue(differences.isEmpty(), () -> String.join("\n", differences));
    }

    /** The statistics of a member, with ids, times and durations replaced. */
    private static String statistics(V2Client client) throws Exception {
        Answer answer = client.send(Call.get("/v2/stats/self"));
        return answer.status() + " " + answer.body().replaceAll("\"[0-9a-f]{12,16}\"", "ID").replaceAll("\"20\\d\\d-[^\"]+Z\"", "TIME")
                .replaceAll("\"([0-9]+[hm])*[0-9.]+m?s\"", "DURATION").strip();
    }

    @Test
    void statisticsHaveFieldsOfEtcd() throws Exception {
        assertEquals(statistics(theirs), statistics(OURS));
    }

    /** Random requests for keys of the v2 API, valid and invalid, reproducible from a seed. */
    private static final class V2Requests {
        private static final List<String> KEYS = List.of("/", "/a", "/b", "/a/b", "/a/c", "/a/c/d", "/a/_h", "/_h/x", "/q", "/a%20b", "/%C3%BC", "/A", "/a/",
                "/1", "/b/b/b/b");
        private static final List<String> METHODS = List.of("GET", "GET", "GET", "PUT", "PUT", "PUT", "PUT", "POST", "DELETE", "DELETE", "HEAD");
        private static final List<String> VALUES = List.of("1", "2", "x%20y", "%3Cb%3E%26", "", "%22%5C%0A%01", "%E2%82%AC", "a+b");
        private static final List<String> FLAGS = List.of("recursive", "dir", "quorum", "prevExist", "noValueOnSuccess", "refresh", "sorted", "stream");
        private static final List<String> TRUTHS = List.of("true", "true", "true", "false", "false", "1", "F", "yes", "");

        private final Random random;

        V2Requests(long seed) {
            random = new Random(seed);
        }

        private <T> T one(List<T> of) {
            return of.get(random.nextInt(of.size()));
        }

        /** @param index of the last change */
        Call next(long index) {
            String method = one(METHODS);
            if (method.equals("GET") && random.nextInt(12) == 0) {
                return past(index);
            }
            List<String> query = new ArrayList<>();
            List<String> form = new ArrayList<>();
            boolean writes = method.equals("PUT") || method.equals("POST");
            if (writes && random.nextInt(8) != 0) {
                form.add("value=" + one(VALUES));
            }
            for (int left = random.nextInt(3); left > 0; left--) {
                String parameter = parameter(index);
                // Java's HTTP client cannot send such an address.
                (writes && random.nextBoolean() || parameter.startsWith("%") ? form : query).add(parameter);
            }
            String path = "/v2/keys" + one(KEYS) + (query.isEmpty() ? "" : "?" + String.join("&", query));
            return Call.of(method, path, String.join("&", form));
        }

        private String parameter(long index) {
            return switch (random.nextInt(12)) {
                case 0 -> "prevValue=" + one(VALUES);
                case 1 -> "prevIndex=" + (random.nextInt(9) == 0 ? "x" : index - random.nextInt(5));
                case 2, 3 -> "ttl=" + one(List.of("1000", "5000", "", "1000", "-1", "abc"));
                case 4 -> one(List.of("waitIndex=a", "%zz=1", "other=1", "a;b=1", "wait=maybe", "x"));
                default -> one(FLAGS) + "=" + one(TRUTHS);
            };
        }

        /** Waits for a past change, so that the answer comes at once. */
        private Call past(long index) {
            return Call.get("/v2/keys/?wait=true&recursive=true&waitIndex=" + Math.max(1, index - random.nextInt(40)));
        }
    }

    /** An administrator of the v2 API who makes every possible mistake. */
    private static List<Call> authCalls() {
        List<Call> calls = new ArrayList<>();
        roles(calls);
        users(calls);
        others(calls);
        inForce(calls);
        return calls;
    }

    private static void auth(List<Call> calls, String method, String path, String body) {
        calls.add(Call.of(method, "/v2/auth/" + path, body));
    }

    private static void roles(List<Call> calls) {
        auth(calls, "GET", "enable", "");
        auth(calls, "DELETE", "enable", "");
        auth(calls, "GET", "roles", "");
        auth(calls, "PUT", "roles/r2", "{\"role\":\"r2\"}");
        auth(calls, "PUT", "roles/r2", "{\"role\":\"r2\",\"permissions\":{\"kv\":{\"read\":[\"/x\"]}}}");
        auth(calls, "PUT", "roles/r2", "{\"role\":\"r2\",\"grant\":{\"kv\":{\"read\":[\"/x\",\"/a\"]}}}");
        auth(calls, "PUT", "roles/r2", "{\"role\":\"r2\",\"grant\":{\"kv\":{\"read\":[\"/x\"]}}}");
        auth(calls, "PUT", "roles/r2", "{\"role\":\"r2\",\"grant\":{\"kv\":{\"write\":[\"/x\"]}}}");
        auth(calls, "PUT", "roles/r2", "{\"role\":\"r2\",\"grant\":{\"kv\":{\"write\":[\"/x\"]}}}");
        auth(calls, "PUT", "roles/r2", "{\"role\":\"r2\",\"revoke\":{\"kv\":{\"read\":[\"/x\"],\"write\":[\"/q\"]}}}");
        auth(calls, "PUT", "roles/r2", "{\"role\":\"r2\",\"revoke\":{\"kv\":{\"read\":[\"/q\"]}}}");
        auth(calls, "PUT", "roles/r3", "{\"role\":\"r3\",\"grant\":{\"kv\":{\"read\":[\"/x\"]}}}");
        auth(calls, "PUT", "roles/r3", "{\"role\":\"zz\"}");
        auth(calls, "PUT", "roles/r3", "x");
        auth(calls, "PUT", "roles/root", "{\"role\":\"root\"}");
        auth(calls, "DELETE", "roles/root", "");
        auth(calls, "DELETE", "roles/nope", "");
        auth(calls, "GET", "roles/nope", "");
        auth(calls, "GET", "roles/root", "");
        auth(calls, "GET", "roles/r2", "");
        auth(calls, "PUT", "roles/r1", "{\"role\":\"r1\",\"permissions\":{\"kv\":{\"read\":[\"/a/*\",\"/c\"],\"write\":[\"/a/b\"]}}}");
        auth(calls, "GET", "roles/", "");
        auth(calls, "POST", "roles/r1", "{}");
        auth(calls, "DELETE", "roles", "");
    }

    private static void users(List<Call> calls) {
        auth(calls, "GET", "users", "");
        auth(calls, "PUT", "enable", "");
        auth(calls, "PUT", "users/al", "{\"user\":\"al\"}");
        auth(calls, "PUT", "users/al", "{\"user\":\"al\",\"password\":\"x\",\"grant\":[\"r1\"]}");
        auth(calls, "PUT", "users/al", "{\"user\":\"al\",\"password\":\"x\"}");
        auth(calls, "PUT", "users/al", "{\"user\":\"al\",\"password\":\"y\"}");
        auth(calls, "PUT", "users/al", "{\"user\":\"al\"}");
        auth(calls, "PUT", "users/al", "{\"user\":\"al\",\"grant\":[\"r2\",\"r1\"]}");
        auth(calls, "PUT", "users/al", "{\"user\":\"al\",\"grant\":[\"r2\"]}");
        auth(calls, "PUT", "users/al", "{\"user\":\"al\",\"revoke\":[\"zz\"]}");
        auth(calls, "PUT", "users/al", "{\"user\":\"al\",\"revoke\":[\"r2\"],\"grant\":[\"r3\"]}");
        auth(calls, "GET", "users/al", "");
        auth(calls, "GET", "users", "");
        auth(calls, "PUT", "users/al", "{\"user\":\"al\",\"revoke\":[\"r3\"]}");
        auth(calls, "GET", "users/al", "");
        auth(calls, "PUT", "users/al", "{\"user\":\"al\",\"password\":\"z\",\"roles\":[\"r1\"]}");
        auth(calls, "PUT", "users/new", "{\"user\":\"new\",\"roles\":[\"r1\"]}");
        auth(calls, "PUT", "users/new", "{\"user\":\"old\",\"password\":\"p\"}");
        auth(calls, "PUT", "users/bob", "{\"user\":\"bob\",\"password\":\"p\",\"roles\":[]}");
        auth(calls, "GET", "users/bob", "");
        auth(calls, "DELETE", "users/bob", "");
        auth(calls, "DELETE", "users/bob", "");
        auth(calls, "PATCH", "users/bob", "");
        auth(calls, "PUT", "users/root", "{\"user\":\"root\",\"password\":\"x\",\"roles\":[\"r1\"]}");
        auth(calls, "PUT", "users/root", "{\"user\":\"root\",\"revoke\":[\"root\"]}");
        auth(calls, "PUT", "users/root", "{\"user\":\"root\",\"password\":\"rp\"}");
        auth(calls, "PUT", "users/adm", "{\"user\":\"adm\",\"password\":\"ap\",\"roles\":[\"root\"]}");
    }

    private static void others(List<Call> calls) {
        for (String path : List.of("/v2", "/v2/", "/v2/auth", "/v2/auth/x", "/v2/stats", "/v2/stats/x", "/v2/members/x")) {
            calls.add(Call.get(path));
        }
        calls.add(Call.of("POST", "/v2/machines", "a=b"));
        calls.add(Call.of("POST", "/v2/stats/self", "a=b"));
        calls.add(Call.of("POST", "/v2/members", "a=b"));
        calls.add(Call.of("POST", "/v2/members", "{\"peerURLs\":[]}"));
        calls.add(Call.of("POST", "/v2/members", "{\"peerURLs\":[\"foo://x:1\"]}"));
        calls.add(Call.of("POST", "/v2/members", "{\"peerURLs\":[\"http://x\"]}"));
        calls.add(Call.of("DELETE", "/v2/members/zz", ""));
        calls.add(Call.of("DELETE", "/v2/members/12", ""));
        calls.add(Call.of("DELETE", "/v2/members", ""));
        calls.add(Call.of("PUT", "/v2/members", ""));
        calls.add(Call.of("PATCH", "/v2/members", ""));
        calls.add(Call.of("PUT", "/v2/members/12", "{\"peerURLs\":[\"http://127.0.0.1:1\"]}"));
    }

    private static void inForce(List<Call> calls) {
        auth(calls, "PUT", "enable", "");
        for (String login : List.of("", ROOT, "root:wrong", "al:y", "al:x", "adm:ap", "nobody:x")) {
            calls.add(new Call("GET", "/v2/auth/users", "", login));
            calls.add(new Call("GET", "/v2/auth/enable", "", login));
            calls.add(new Call("GET", "/v2/members/x", "", login));
            calls.add(new Call("DELETE", "/v2/members/12", "", login));
            calls.add(new Call("PUT", "/v2/keys/a/b", "value=1", login));
            calls.add(new Call("PUT", "/v2/keys/a/x", "value=1", login));
            for (String key : List.of("/a/b", "/a", "/c", "/", "/a/?recursive=true", "/a?recursive=true", "/a/b?quorum=true", "/c/d")) {
                calls.add(new Call("GET", "/v2/keys" + key, "", login));
            }
        }
        calls.add(new Call("GET", "/v2/keys/a/b?wait=true&waitIndex=999", "", "al:x"));
        calls.add(new Call("GET", "/v2/keys/a/b?wait=true&waitIndex=999", "", "al:y"));
        calls.add(new Call("PUT", "/v2/auth/roles/guest", "{\"role\":\"guest\",\"revoke\":{\"kv\":{\"read\":[\"/*\"],\"write\":[\"/*\"]}}}", ROOT));
        calls.add(Call.get("/v2/keys/a/b"));
        calls.add(Call.of("DELETE", "/v2/keys/a/b", ""));
        calls.add(new Call("DELETE", "/v2/auth/users/root", "", ROOT));
        calls.add(new Call("PUT", "/v2/auth/enable", "", ROOT));
        calls.add(new Call("DELETE", "/v2/auth/enable", "", ""));
        calls.add(new Call("DELETE", "/v2/auth/enable", "", ROOT));
        calls.add(Call.get("/v2/keys/a/b"));
    }
}
