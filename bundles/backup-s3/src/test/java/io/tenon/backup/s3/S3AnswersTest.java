package io.tenon.backup.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.tenon.api.backup.BackupUrl;
import io.tenon.spi.backup.BackupTarget;
import io.tenon.spi.backup.BackupTarget.StoredObject;
import io.tenon.spi.backup.TargetFullException;
import io.tenon.testkit.LoopbackNames;
import io.tenon.testkit.backup.S3Server;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The answers that AWS documents, and wrong ones, which the servers of the other tests cannot be made to give. */
@Tag("full")
class S3AnswersTest {
    private static final Answer OK = new Answer(200, "");

    private final List<Request> requests = new CopyOnWriteArrayList<>();
    /** In their order. The last one is repeated. */
    private volatile List<Answer> answers = List.of(OK);
    private HttpServer server;
    private BackupTarget target;

    private record Request(String query, Headers headers) {
    }

    private record Answer(int status, String body, Map<String, String> headers) {
        Answer(int status, String body) {
            this(status, body, Map.of());
        }
    }

    @BeforeEach
    void start() throws IOException {
        S3Server.setCredentials();
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", this::answer);
        server.start();
        target = new S3Provider().open(BackupUrl.parse(S3Server.url("p", server.getAddress().getPort())));
    }

    @AfterEach
    void stop() throws IOException {
        target.close();
        server.stop(0);
    }

    /** A body has no length, as behind some proxies. */
    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            exchange.getRequestBody().readAllBytes();
            Answer answer = answers.get(Math.min(requests.size(), answers.size() - 1));
            requests.add(new Request(exchange.getRequestURI().getQuery(), exchange.getRequestHeaders()));
            answer.headers.forEach(exchange.getResponseHeaders()::add);
            exchange.sendResponseHeaders(answer.status, 0);
            exchange.getResponseBody().write(answer.body.getBytes(UTF_8));
        }
    }

    /** A server may refuse an upload and close the connection before it has read the object. The client then cannot read the answer. */
    @Test
    void interruptedUploadIsExplainedByAListing() {
        server.removeContext("/");
        server.createContext("/", exchange -> {
            if (exchange.getRequestMethod().equals("PUT")) {
                throw new IOException("the connection is closed");
            }
            answer(exchange);
        });
        answers = List.of(error(404, "NoSuchBucket", "absent"));
        String refused = assertThrows(IOException.class, () -> target.put("a/one", new byte[32 << 20])).getMessage();
        assertTrue(refused.endsWith("404 NoSuchBucket (absent); create the bucket first"), refused);

        answers = List.of(lastPage());
        String interrupted = assertThrows(IOException.class, () -> target.put("a/one", new byte[32 << 20])).getMessage();
        assertTrue(interrupted.contains("Error writing request body"), interrupted);
    }

    /** The signature covers the header {@code Host}. */
    @Test
    void secondAddressOfTheEndpointGetsItsName() throws IOException {
        int port = server.getAddress().getPort();
        try (BackupTarget named = new S3Provider().open(BackupUrl.parse(S3Server.url("p", port).replace("127.0.0.1", LoopbackNames.TWO)))) {
            named.put("a/one", new byte[1]);
        }
        assertEquals(LoopbackNames.TWO + ":" + port, requests.getFirst().headers.getFirst("Host"));
    }

    private static Answer error(int status, String code, String message) {
        return new Answer(status, "<Error><Code>" + code + "</Code><Message>" + message + "</Message></Error>");
    }

    private static Answer page(String end, String... keys) {
        return new Answer(200, "<ListBucketResult>" + end + Stream.of(keys).map(key -> "<Contents><Key>" + key + "</Key><Size>1</Size>"
                + "<LastModified>2026-01-02T03:04:05.000Z</LastModified></Contents>").collect(Collectors.joining()) + "</ListBucketResult>");
    }

    private static Answer lastPage(String... keys) {
        return page("<IsTruncated>false</IsTruncated>", keys);
    }

    private static Answer pageBefore(String token, String... keys) {
        return page("<IsTruncated>true</IsTruncated><NextContinuationToken>" + token + "</NextContinuationToken>", keys);
    }

    private IOException failureOfPut(Answer answer) {
        answers = List.of(answer);
        return assertThrows(IOException.class, () -> target.put("a/one", new byte[1]));
    }

    private void assertListFails(String part, Answer answer) {
        answers = List.of(answer);
        String message = assertThrows(IOException.class, () -> target.list("a/", "a/1")).getMessage();
        assertTrue(message.contains(part), message);
    }

    @Test
    void uploadHasTheChecksumThatObjectLockDemands() throws IOException {
        target.put("a/one", "abc".getBytes(UTF_8));
        target.putUsingReserve("a/empty", new byte[0]);
        assertEquals(List.of("kAFQmDzST7DWlj99KOF/cg==", "1B2M2Y8AsgTpgAmY7PhCfg=="),
                requests.stream().map(request -> request.headers.getFirst("Content-MD5")).toList());
    }

    @Test
    void explanationIsShownInOneBoundedLine() {
        String message = failureOfPut(error(400, "InvalidRequest", "The lock\r\n needs\u202e this. " + "More text. ".repeat(1_000))).getMessage();
        assertTrue(message.contains("400 InvalidRequest (The lock needs this. More text.") && message.endsWith("...)") && message.length() < 600, message);
    }

    @Test
    void explanationHasNoCredentials() {
        String message = failureOfPut(error(403, S3Server.ACCESS_KEY, "Key " + S3Server.ACCESS_KEY + ":" + S3Server.SECRET_KEY + " of ASIAOLDERKEY12345678"
                + " with Signature=0a1b, eyJhb.Gc-iO.i and " + "Fw/o+".repeat(20) + " is wrong")).getMessage();
        assertTrue(message.endsWith("403 *** (Key ***:*** of *** with ***, *** and *** is wrong)"), message);
    }

    @ParameterizedTest
    @CsvSource({"507, XMinioStorageFull, true", "403, QuotaExceeded, true", "400, XMinioAdminBucketQuotaExceeded, true", "403, AccessDenied, false"})
    void fullBucketIsToldFromOtherRefusals(int status, String code, boolean isFull) {
        assertEquals(isFull, failureOfPut(error(status, code, "No.")) instanceof TargetFullException);
    }

    @Test
    void redirectOfAnEndpointNamesTheRegion() {
        String message = failureOfPut(new Answer(301, error(301, "PermanentRedirect", "Moved.").body, Map.of("x-amz-bucket-region", "eu-west-1"))).getMessage();
        assertTrue(message.endsWith("the bucket needs region=eu-west-1"), message);
    }

    @ParameterizedTest
    @CsvSource({"503, SlowDown", "429, TooManyRequests", "500, InternalError", "400, RequestTimeout"})
    void throttledOrFailedUploadIsRepeated(int status, String code) throws IOException {
        answers = List.of(error(status, code, "Try again."), OK);
        target.put("a/one", new byte[1]);
        assertEquals(2, requests.size());
    }

    /** The JDK's server sets the header {@code Date} itself, so this one is a socket. */
    @Test
    void skewedClockSignsWithTheTimeOfTheServer() throws Exception {
        try (ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
                BackupTarget skewed = new S3Provider().open(BackupUrl.parse(S3Server.url("p", listener.getLocalPort())))) {
            Thread.ofVirtual().start(new FutureTask<>(() -> answerAsOf2001(listener)));
            skewed.delete("a/one");
        }
    }

    /** Ends with the first request that is signed on its day. */
    private static boolean answerAsOf2001(ServerSocket listener) throws IOException {
        boolean isInTime = false;
        while (!isInTime) {
            try (Socket client = listener.accept()) {
                isInTime = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8)).lines().takeWhile(line -> !line.isEmpty()).toList()
                        .stream().anyMatch(line -> line.startsWith("X-Amz-Date: 20010101T"));
                String body = isInTime ? "" : error(403, "RequestTimeTooSkewed", "Skewed.").body;
                client.getOutputStream().write(("HTTP/1.1 " + (isInTime ? "204 No Content" : "403 Forbidden") + "\r\nDate: Mon, 01 Jan 2001 12:00:00 GMT\r\n"
                        + "Connection: close\r\nContent-Length: " + body.length() + "\r\n\r\n" + body).getBytes(UTF_8));
            }
        }
        return true;
    }

    @Test
    void listingContinuesOverEmptyPagesAndWithoutAToken() throws IOException {
        answers = List.of(pageBefore("first"), pageBefore("", "p/a/0/", "p/a/1"), lastPage("p/a/2"));
        Optional<Instant> time = Optional.of(Instant.parse("2026-01-02T03:04:05Z"));
        assertEquals(List.of(new StoredObject("a/1", 1, time), new StoredObject("a/2", 1, time)), target.list("a/", "a/"));
        assertTrue(requests.get(1).query.contains("continuation-token=first"));
        assertTrue(requests.get(2).query.contains("start-after=p/a/1"));
        assertFalse(requests.get(2).query.contains("continuation-token"));
    }

    @Test
    void keyOfStartAfterIsSkippedIfItIsListedAgain() throws IOException {
        answers = List.of(pageBefore("", "p/a/1", "p/a/2"), lastPage("p/a/2", "p/a/3"));
        assertEquals(List.of("a/2", "a/3"), target.list("a/", "a/1").stream().map(StoredObject::name).toList());
    }

    @Test
    void pageOfAnotherServiceIsNoEmptyListing() {
        assertListFails("check the endpoint", new Answer(200, "<html><body>Welcome</body></html>"));
        assertListFails("check the endpoint", new Answer(200, "<!doctype html><p>Welcome"));
        assertListFails("check the endpoint", OK);
    }

    @Test
    void listingThatCouldHideObjectsIsAFailure() {
        assertListFails("in the order of their names", lastPage("p/a/3", "p/a/2"));
        assertListFails("ignores start-after", lastPage("p/a/0", "p/a/1"));
        assertListFails("does not end", pageBefore("", "p/a/1"));
        assertListFails("another folder", lastPage("q"));
        assertListFails("does not end", pageBefore("same"));
        assertListFails("does not end", pageBefore(""));
    }

    @Test
    void hugeAnswerIsNotReadIntoTheHeap() {
        String huge = "Long. ".repeat(AnswerLimit.MAX_ANSWER_BYTES / 5);
        assertListFails("more than 4 MiB", page("<IsTruncated>false</IsTruncated><Name>" + huge + "</Name>"));
        assertFalse(failureOfPut(error(400, "InvalidRequest", huge)).getMessage().contains("Long."));
    }

    @Test
    void objectWithoutALengthIsNotCutAtTheLimit() throws IOException {
        answers = List.of(new Answer(200, "abc"));
        assertEquals(3, target.get("a/one", 3).length);
        assertThrows(IOException.class, () -> target.get("a/one", 2));
    }
}
