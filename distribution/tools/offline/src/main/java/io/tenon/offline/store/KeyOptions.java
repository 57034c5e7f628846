package io.tenon.offline.store;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The option of each command that reads or makes a data directory, which names the keys of encryption at rest. */
public sealed class KeyOptions {
    private static final String VARIABLE = "ETCD_TENON_ENCRYPTION_KEY_FILE";

    @Option(names = GivenKeys.OPTION, paramLabel = "FILE", description = "A key of an encrypted data directory, or SCHEME:NAME; may be repeated. A new "
            + "directory is encrypted with the first one (default: the variable " + VARIABLE + ").")
    private List<String> sources = List.of();

    /** Reads the keys. */
    public GivenKeys read() throws IOException {
        return GivenKeys.read(sources.isEmpty() ? Stream.ofNullable(System.getenv(VARIABLE)).filter(value -> !value.isEmpty()).toList() : sources);
    }

    /** For a command that makes a member. */
    public static final class ForNewMember extends KeyOptions {
        @Option(names = GivenKeys.PLAIN_OPTION, description = "Do not encrypt the new directory, although its source is encrypted or a key is given.")
        private boolean isPlain;

        @Override
        public GivenKeys read() throws IOException {
            return isPlain ? super.read().forPlainMembers() : super.read();
        }
    }
}
