package io.tenon.api.backup;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the location of a continuous backup, as a flag or a command gives it. */
public final class BackupUrl {
    private static final Pattern SCHEME = Pattern.compile("([A-Za-z][A-Za-z0-9+.-]*)://(.*)", Pattern.DOTALL);
    /** A user before a host, also that of an endpoint in the query, or a parameter with a secret. */
    private static final Pattern CREDENTIALS = Pattern.compile("@|%40|[?&][^=&]*(secret|key|token|password|signature|credential)[^=&]*=",
            Pattern.CASE_INSENSITIVE);

    private BackupUrl() {
    }

    /** True if the text must not be shown. */
    public static boolean hasCredentials(String text) {
        Matcher url = SCHEME.matcher(text.strip());
        return url.matches() && !url.group(1).equalsIgnoreCase("file") && CREDENTIALS.matcher(url.group(2)).find();
    }

    /**
     * A text without a scheme is the path of a directory.
     *
     * @throws IllegalArgumentException it is no URL, or has credentials; the message says so, and does not contain them
     */
    public static URI parse(String text) {
        if (hasCredentials(text)) {
            throw new IllegalArgumentException("the URL of a backup must not contain credentials, because logs and the console show it; "
                    + "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or use a credentials file");
        }
        Matcher url = SCHEME.matcher(text.strip());
        try {
            if (url.matches()) {
                return new URI(url.group(1).toLowerCase(Locale.ROOT) + "://" + url.group(2).replace(" ", "%20"));
            }
            if (text.isBlank() || text.strip().matches("(?is)(s3|file):.*")) {
                throw new IllegalArgumentException("\"" + text + "\" is no location of a backup; examples are s3://bucket/prod and /mnt/backups/prod");
            }
            // The URL of a directory would end with a slash only once it exists.
            return new URI(Path.of(text.strip()).toAbsolutePath().normalize().toUri().toString().replaceFirst("(?<=[^/])/$", ""));
        } catch (URISyntaxException | InvalidPathException malformed) {
            throw new IllegalArgumentException("the location of the backup is no URL or path: " + malformed.getMessage(), malformed);
        }
    }
}
