package io.tenon.bench;

import io.tenon.servers.LocalAuthority;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code tenon-bench certificates}: the files with which the members of {@code tenon prepare} load the code that checks real certificates. */
@Command(name = "certificates", hidden = true, description = "Writes ca.pem, member.pem and member-key.pem, with RSA keys, into a folder.")
final class CertificatesCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "FOLDER")
    private Path folder;

    @Parameters(index = "1..*", arity = "1..*", paramLabel = "ADDRESS", description = "the IP addresses of the members")
    private List<String> addresses;

    @Override
    public Integer call() throws IOException {
        LocalAuthority.withRsaIn(folder).issue("member", addresses.stream().map(address -> "ip:" + address).toArray(String[]::new));
        return 0;
    }
}
