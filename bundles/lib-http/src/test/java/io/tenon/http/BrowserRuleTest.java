package io.tenon.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.http.BrowserRule.Asked;
import io.tenon.http.BrowserRule.Verdict;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Headers as Chromium 150 and other clients send them; the page of the attacker is on evil.example. */
class BrowserRuleTest {
    private static final String LANGUAGE = "Accept-Language: en-US,en;q=0.9";
    private final BrowserRule rule = new BrowserRule(Set.of("https://ui.example"), Set.of("etcd1.example.com"), Set.of("box.example.org")::contains);

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            curl or a Go client                | SERVED       | 127.0.0.1:2379         |
            a client by any DNS name           | SERVED       | etcd.example.net:2379  |
            Node.js by any DNS name            | SERVED       | etcd.example.net:2379  | Accept-Language: *; Sec-Fetch-Mode: cors
            HTTP/1.0 without a host            | SERVED       |                        |
            fetch from another site            | FOREIGN_PAGE | 127.0.0.1:2379         | Origin: http://evil.example; Sec-Fetch-Site: cross-site
            the same, by a browser before 2023 | FOREIGN_PAGE | 127.0.0.1:2379         | Origin: http://evil.example
            POST of a form                     | FOREIGN_PAGE | 127.0.0.1:2379         | Origin: http://evil.example; Sec-Fetch-Site: cross-site; Sec-Fetch-Mode: navigate
            WebSocket from another site        | FOREIGN_PAGE | 127.0.0.1:2379         | Origin: http://evil.example; Upgrade: websocket
            a sandboxed frame, or a file       | FOREIGN_PAGE | 127.0.0.1:2379         | Origin: null; Sec-Fetch-Site: cross-site
            an image or a script               | FOREIGN_PAGE | 127.0.0.1:2379         | Sec-Fetch-Site: cross-site; Sec-Fetch-Mode: no-cors
            a name like localhost              | FOREIGN_PAGE | 127.0.0.1:2379         | Origin: http://localhost.evil.example
            an address like loopback           | FOREIGN_PAGE | 127.0.0.1:2379         | Origin: http://127.0.0.1.evil.example
            another site over TLS              | FOREIGN_PAGE | etcd1.example.com:2379 | Origin: https://evil.example; Sec-Fetch-Site: cross-site
            another site in front of a proxy   | FOREIGN_PAGE | backend:2379           | Origin: http://evil.example; X-Forwarded-Host: ui.example.net
            a link on another site             | SERVED       | 127.0.0.1:2379         | Sec-Fetch-Site: cross-site; Sec-Fetch-Mode: navigate
            an address that the user has typed | SERVED       | 127.0.0.1:2379         | Sec-Fetch-Site: none; Sec-Fetch-Mode: navigate
            a page on localhost:3000           | SERVED       | localhost:2379         | Origin: http://localhost:3000; Sec-Fetch-Site: same-site
            a page on localhost, by address    | SERVED       | 127.0.0.1:2379         | Origin: http://localhost:3000; Sec-Fetch-Site: cross-site
            a page on 127.0.0.1                | SERVED       | localhost:2379         | Origin: http://127.0.0.1:8080; Sec-Fetch-Site: cross-site
            a page on [::1]                    | SERVED       | [::1]:2379             | Origin: http://[::1]:3000; Upgrade: websocket
            a WebSocket of a program in Go     | SERVED       | 127.0.0.1:2379         | Origin: http://localhost/; Upgrade: websocket
            a path like the host               | FOREIGN_PAGE | 127.0.0.1:2379         | Origin: http://evil.example/localhost
            a page of the same host            | SERVED       | 192.168.1.5:2379       | Origin: http://192.168.1.5:8080
            a page of a container              | SERVED       | etcd:2379              | Origin: http://etcd:8080
            a page that --cors allows          | SERVED       | 127.0.0.1:2379         | Origin: https://ui.example; Sec-Fetch-Site: cross-site
            a TLS proxy that passes the host   | SERVED       | ui.example.net         | Origin: https://ui.example.net; Sec-Fetch-Site: same-origin
            a TLS proxy that changes the host  | SERVED       | backend:2379           | Origin: https://ui.example.net; Sec-Fetch-Site: same-origin
            a proxy that passes the host       | SERVED       | ui.example.net         | Origin: http://ui.example.net
            a proxy that tells the host        | SERVED       | backend:2379           | Origin: http://ui.example.net; X-Forwarded-Host: ui.example.net
            a proxy that changes the origin    | SERVED       | backend:2379           | Origin: http://backend:2379
            """)
    void verdictDependsOnTheOrigin(String request, Verdict verdict, String host, String headers) {
        assertEquals(verdict, verdict(host, headers, false), request);
        assertEquals(verdict, verdict(host, headers, true), request + ", over TLS");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            a name of a stranger               | UNKNOWN_NAME | evil.example:2379
            in capitals, with a dot at the end | UNKNOWN_NAME | Evil.Example.:2379
            that begins with an address        | UNKNOWN_NAME | 127.0.0.1.evil.example:2379
            a name for this member             | SERVED       | etcd1.example.com:2379
            a name in /etc/hosts               | SERVED       | box.example.org:2379
            a service of a cluster             | SERVED       | etcd.default.svc.cluster.local:2379
            a container                        | SERVED       | etcd:2379
            an address                         | SERVED       | 10.0.0.5:2379
            an IPv6 address                    | SERVED       | [fd00::5]:2379
            an IPv4 address in IPv6            | SERVED       | [::ffff:10.0.0.5]:2379
            through a proxy on port 80         | SERVED       | etcd.example.net
            """)
    void verdictForBrowsersDependsOnTheHostName(String name, Verdict verdict, String host) {
        String port = host.contains(":") ? host.substring(host.lastIndexOf(':')) : "";
        String samePage = "Origin: http://" + host + "; " + LANGUAGE;
        String pageOnPort80 = "Origin: http://" + host.substring(0, host.length() - port.length()) + "; " + LANGUAGE;
        for (String headers : new String[] {LANGUAGE, "Accept-Language: ", samePage, pageOnPort80}) {
            assertEquals(verdict, verdict(host, headers, false), name + " with " + headers);
            assertEquals(Verdict.SERVED, verdict(host, headers, true), "the browser has verified the name");
        }
    }

    @Test
    void hostsFileOfTheMachineIsRead() {
        BrowserRule own = new BrowserRule(Set.of(), Set.of());
        assertEquals(false, own.hostsFile().test("evil.example"));
        assertEquals(true, own.hostsFile().test("localhost"));
    }

    private Verdict verdict(String host, String headers, boolean secure) {
        Map<String, String> sent = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (String header : Optional.ofNullable(headers).orElse("").split("; ?")) {
            int colon = header.indexOf(':');
            if (colon > 0) {
                sent.put(header.substring(0, colon), header.substring(colon + 1).strip());
            }
        }
        return rule.verdict(new Asked(Optional.ofNullable(host).orElse(""), secure, name -> Optional.ofNullable(sent.get(name))));
    }
}
