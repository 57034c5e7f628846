package io.tenon.cli.file;

import io.tenon.cli.file.ConfigFileException.FileLocation;
import io.tenon.yaml.YamlException;
import io.tenon.yaml.YamlReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Reads the text of the configuration file, which may be a pipe. */
public final class FileText {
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
            byte[] bytes = in.readNBytes(YamlReader.MAX_BYTES + 1);
            if (!Files.isRegularFile(Path.of(file)) && !file.equals("/dev/null")) {
                PIPES.put(file, bytes);
            }
            return bytes;
        }
    }

    public static String decode(String file, byte[] bytes) throws ConfigFileException {
        if (bytes.length == 0 && PIPES.containsKey(file)) {
            // The member would start with the defaults: in a new data directory, and without TLS.
            throw new ConfigFileException(file + ": the pipe is empty. Its writer has failed, or the member has restarted itself and needs a regular file");
        }
        try {
            return YamlReader.decode(bytes);
        } catch (YamlException malformed) {
            throw new FileLocation(file, malformed.line()).refuse(malformed.getMessage());
        }
    }
}
