package io.tenon.bench;

import io.grpc.MethodDescriptor.MethodType;
import io.tenon.servers.RawMethods;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code tenon-bench call}: the upper limit of a server, with empty requests to any unary method. */
@Command(name = "call", mixinStandardHelpOptions = true, sortOptions = false,
        description = "Calls a unary method with an empty request; tenon.Echo/Echo (server property tenon.echo=true) does nothing at all.")
final class EchoCommand extends LoadCommand {
    private static final byte[] NOTHING = {};

    @Option(names = "--method", defaultValue = "tenon.Echo/Echo", description = "full name (default: ${DEFAULT-VALUE})")
    private String method;

    @Override
    String name() {
        return method;
    }

    @Override
    LoadResult run(Connections connections) throws Exception {
        var descriptor = RawMethods.of(MethodType.UNARY, method);
        return repeat((client, done) -> Connections.call(connections.channel(client), descriptor, NOTHING, (status, message) -> done.accept(status)));
    }
}
