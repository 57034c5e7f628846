package io.tenon.http;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * Paths without empty segments and dots. etcd's servers answer a request for any other path with a redirect to the clean one, whether that is served or not
 * (seen with 3.5.16 on both ports).
 */
public final class CleanPath {
    private static final String PLAIN = "-_.~$&+,/:;=@";

    private CleanPath() {
    }

    /**
     * The location to redirect a request to.
     *
     * @param path  as it was sent, escapes included
     * @param query behind the question mark, if there is one
     * @return empty when the path is clean, or has an escape that cannot be read
     */
    public static Optional<String> redirect(String path, Optional<String> query) {
        Optional<String> asked = unescaped(path);
        Optional<String> clean = asked.map(CleanPath::clean).filter(other -> !other.equals(asked.get()));
        return clean.map(other -> escaped(other) + query.map(text -> "?" + text).orElse(""));
    }

    /** The HTML body of a redirect. */
    public static String page(String location) {
        String text = location.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;").replace("\"", "&#34;").replace("'", "&#39;");
        return "<a href=\"" + text + "\">Moved Permanently</a>.\n\n";
    }

    private static String clean(String path) {
        Deque<String> segments = new ArrayDeque<>();
        for (String segment : path.split("/")) {
            if (segment.equals("..")) {
                segments.pollLast();
            } else if (!segment.isEmpty() && !segment.equals(".")) {
                segments.add(segment);
            }
        }
        String clean = "/" + String.join("/", segments);
        return path.endsWith("/") && clean.length() > 1 ? clean + "/" : clean;
    }

    private static Optional<String> unescaped(String path) {
        try {
            // URLDecoder decodes forms, in which a plus sign is a space. In a path it is not.
            return Optional.of(path.indexOf('%') < 0 ? path : URLDecoder.decode(path.replace("+", "%2B"), StandardCharsets.UTF_8));
        } catch (IllegalArgumentException badEscape) {
            return Optional.empty();
        }
    }

    private static String escaped(String path) {
        var escaped = new StringBuilder();
        for (byte each : path.getBytes(StandardCharsets.UTF_8)) {
            char letter = (char) (each & 0xff);
            if (letter >= 'a' && letter <= 'z' || letter >= 'A' && letter <= 'Z' || letter >= '0' && letter <= '9' || PLAIN.indexOf(letter) >= 0) {
                escaped.append(letter);
            } else {
                escaped.append(String.format("%%%02X", (int) letter));
            }
        }
        return escaped.toString();
    }
}
