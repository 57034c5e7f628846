package io.tenon.cli.file;

import io.tenon.cli.file.ConfigFileException.FileLocation;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CoderResult;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.scanner.StreamReader;

/** The file's bytes as text that a YAML parser takes, whatever editor saved it: with a byte-order mark, in UTF-16, indented with tabs. */
public final class FileText {
    /** A hundred times the size of etcd's full sample configuration. */
    public static final int BYTES_MAX = 1 << 20;

    private static final Pattern INDENTATION = Pattern.compile("(?m)^[ ]*\t[ \t]*");
    private static final Pattern STAR = Pattern.compile("(?m)(: +|- +)[*](?=[ \t\r]*(#.*)?$)");
    private static final char BYTE_ORDER_MARK = '\ufeff';

    private FileText() {
    }

    /** @param file as it was given; messages name it so */
    static String read(String file) throws ConfigFileException {
        try (InputStream in = Files.newInputStream(Path.of(file))) {
            return decode(file, in.readNBytes(BYTES_MAX + 1));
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

    public static String decode(String file, byte[] bytes) throws ConfigFileException {
        if (bytes.length > BYTES_MAX) {
            throw new ConfigFileException(file + ": has more than " + (BYTES_MAX >> 20) + " MiB, so it is not a configuration file");
        }
        Charset charset = charset(bytes);
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer out = CharBuffer.allocate(bytes.length + 1);
        CoderResult result = charset.newDecoder().onMalformedInput(CodingErrorAction.REPORT).decode(in, out, true);
        String text = out.flip().toString();
        if (result.isError()) {
            throw new FileLocation(file, lineAt(text, text.length())).refuse("has a character that is not " + charset + "; save the file in UTF-8");
        }
        text = text.isEmpty() || text.charAt(0) != BYTE_ORDER_MARK ? text : text.substring(1);
        for (int at = 0; at < text.length(); at += Character.charCount(text.codePointAt(at))) {
            if (!StreamReader.isPrintable(text.codePointAt(at))) {
                throw new FileLocation(file, lineAt(text, at)).refuse(String.format("has the character 0x%02x, which is not text", text.codePointAt(at)));
            }
        }
        return text;
    }

    /** By the byte-order mark, or by where the zeros are in a text that begins with ASCII. */
    private static Charset charset(byte[] bytes) {
        if (bytes.length < 2) {
            return StandardCharsets.UTF_8;
        }
        int first = (bytes[0] & 0xff) << 8 | bytes[1] & 0xff;
        if (first == 0xfffe || first >>> 8 != 0 && bytes[1] == 0) {
            return StandardCharsets.UTF_16LE;
        }
        return first == 0xfeff || first != 0 && bytes[0] == 0 ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_8;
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
