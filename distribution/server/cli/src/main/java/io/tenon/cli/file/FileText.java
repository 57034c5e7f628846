package io.tenon.cli.file;

import io.tenon.api.config.SmallTextFile;
import io.tenon.cli.file.ConfigFileException.FileLocation;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.scanner.StreamReader;

/** The file's bytes as text that a YAML parser takes, whatever editor saved it: with a byte-order mark, in UTF-16, indented with tabs. */
public final class FileText {
    /** A hundred times the size of etcd's full sample configuration. */
    public static final int BYTES_MAX = 1 << 20;

    private static final Pattern INDENTATION = Pattern.compile("(?m)^[ ]*\t[ \t]*");
    private static final Pattern STAR = Pattern.compile("(?m)(: +|- +)[*](?=[ \t\r]*(#.*)?$)");
    /** A pipe, such as that of {@code --config-file <(envsubst …)}, can be read only once, and a start reads its configuration several times. */
    private static final Map<String, byte[]> PIPES = new ConcurrentHashMap<>();

    private FileText() {
    }

    /** @param file as it was given; messages name it so, in the words of etcd */
    static String read(String file) throws ConfigFileException {
        try {
            return decode(file, PIPES.containsKey(file) ? PIPES.get(file) : readBytes(file));
        } catch (NoSuchFileException e) {
            throw new ConfigFileException("open " + file + ": no such file or directory");
        } catch (AccessDeniedException e) {
            throw new ConfigFileException("open " + file + ": permission denied");
        } catch (InvalidPathException e) {
            throw new ConfigFileException("open " + file + ": " + e.getReason());
        } catch (IOException e) {
            throw new ConfigFileException("read " + file + ": " + String.valueOf(e.getMessage()).toLowerCase(java.util.Locale.ROOT));
        }
    }

    /** True if this process has read a pipe of this name, which another process would find empty. */
    public static boolean wasPipe(String file) {
        return PIPES.containsKey(file);
    }

    private static byte[] readBytes(String file) throws IOException {
        try (InputStream in = Files.newInputStream(Path.of(file))) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            if (!Files.isRegularFile(Path.of(file)) && !file.equals("/dev/null")) {
                PIPES.put(file, bytes);
            }
            return bytes;
        }
    }

    public static String decode(String file, byte[] bytes) throws ConfigFileException {
        if (bytes.length > BYTES_MAX) {
            throw new ConfigFileException(file + ": has more than " + (BYTES_MAX >> 20) + " MiB, so it is not a configuration file");
        }
        if (bytes.length == 0 && PIPES.containsKey(file)) {
            // The member would start with the defaults: in a new data directory, and without TLS.
            throw new ConfigFileException(file + ": the pipe is empty. Its writer has failed, or the member has restarted itself and needs a regular file");
        }
        String text;
        try {
            text = SmallTextFile.decode(bytes);
        } catch (SmallTextFile.EncodingException malformed) {
            throw new FileLocation(file, malformed.line()).refuse(malformed.getMessage());
        }
        for (int at = 0; at < text.length(); at += Character.charCount(text.codePointAt(at))) {
            if (!StreamReader.isPrintable(text.codePointAt(at))) {
                throw new FileLocation(file, lineAt(text, at)).refuse(String.format("has the character 0x%02x, which is not text", text.codePointAt(at)));
            }
        }
        return text;
    }

    private static int lineAt(String text, int end) {
        return 1 + (int) text.substring(0, end).chars().filter(each -> each == '\n').count();
    }

    static boolean hasTabs(String text) {
        return INDENTATION.matcher(text).find();
    }

    /**
     * What people write although YAML does not allow it. Tabs as indentation are clear in a file of two levels, unless there are spaces too.
     * A star alone, as in {@code cors: *}, names no anchor.
     */
    static String corrected(String text) {
        return STAR.matcher(INDENTATION.matcher(text).replaceAll(run -> run.group().replace("\t", "        "))).replaceAll("$1'*'");
    }
}
