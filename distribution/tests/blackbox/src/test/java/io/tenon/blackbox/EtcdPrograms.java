package io.tenon.blackbox;

import io.tenon.harness.EtcdVersion;
import io.tenon.servers.CommandResult;
import io.tenon.testkit.process.TestPrograms;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/** Stock etcd of the {@linkplain EtcdVersion#tested() tested version}, with its tools. Where they are missing, tests are skipped. */
public final class EtcdPrograms {

    private EtcdPrograms() {
    }

    /** @param name such as {@code etcdctl} */
    public static Path program(String name) {
        return (name.startsWith("etcd") ? EtcdVersion.tested().find(name) : TestPrograms.find(name))
                .orElseGet(() -> Assumptions.abort(EtcdVersion.tested().remedy()));
    }

    /** The output of a command of etcdutl, which must succeed. */
    public static String etcdutl(String... arguments) {
        return CommandResult.of(Stream.concat(Stream.of(program("etcdutl").toString()), Stream.of(arguments)).toList()).ok();
    }
}
