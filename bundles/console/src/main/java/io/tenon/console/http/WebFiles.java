package io.tenon.console.http;

import io.tenon.spi.console.PageSource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The pages, scripts and styles of the console. They contain no data, so they need no login. Thread-safe. */
public final class WebFiles {
    private static final Pattern PATH = Pattern.compile("(?:/[\\w-]+)+(?:\\.[\\w-]+)*\\.(\\w+)");
    private static final Pattern IMPORT_MAP = Pattern.compile("<script type=\"importmap\">(.*?)</script>", Pattern.DOTALL);
    private static final String SCRIPT = "text/javascript; charset=utf-8";
    private static final Map<String, String> TYPES = Map.of("html", "text/html; charset=utf-8", "js", SCRIPT, "css", "text/css; charset=utf-8",
            "json", "application/json", "svg", "image/svg+xml");

    private final Supplier<List<PageSource>> pages;
    private final String policy;

    record WebFile(String type, byte[] content) {
    }

    /** @param pages those of other bundles */
    public WebFiles(Supplier<List<PageSource>> pages) throws IOException {
        this.pages = pages;
        Matcher map = IMPORT_MAP.matcher(new String(find("/").orElseThrow().content, StandardCharsets.UTF_8));
        if (!map.find()) {
            throw new IOException("index.html of the console has no import map");
        }
        // Trusted types leave lit's templates as the only way to make HTML of a string.
        policy = "default-src 'none'; script-src 'self' 'sha256-" + sha256(map.group(1)) + "'; style-src 'self'; img-src 'self'; connect-src 'self'; "
                + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types lit-html";
    }

    private static String sha256(String text) {
        try {
            return Base64.getEncoder().encodeToString(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("every Java has SHA-256", missing);
        }
    }

    String contentSecurityPolicy() {
        return policy;
    }

    Optional<WebFile> find(String asked) throws IOException {
        if (asked.startsWith("/contributed/")) {
            return pages.get().stream().filter(page -> asked.equals("/contributed/" + page.name() + ".js")).findFirst()
                    .map(page -> new WebFile(SCRIPT, page.script().getBytes(StandardCharsets.UTF_8)));
        }
        Matcher path = PATH.matcher(asked.equals("/") ? "/index.html" : asked);
        if (asked.length() > 100 || !path.matches() || !TYPES.containsKey(path.group(1))) {
            return Optional.empty();
        }
        try (InputStream in = WebFiles.class.getResourceAsStream("/console-web" + path.group())) {
            return in == null ? Optional.empty() : Optional.of(new WebFile(TYPES.get(path.group(1)), in.readAllBytes()));
        }
    }
}
