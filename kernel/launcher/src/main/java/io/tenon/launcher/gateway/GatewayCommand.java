package io.tenon.launcher.gateway;

import io.tenon.api.config.UrlAddress;
import io.tenon.launcher.SrvDiscovery.SrvResolver;
import io.tenon.launcher.log.LogLine;
import io.tenon.launcher.log.LogLine.Severity;
import io.tenon.launcher.log.LoggingSetup;
import java.io.IOException;
import java.util.List;
import org.slf4j.LoggerFactory;

/** The commands {@code gateway start} and {@code grpc-proxy start}. */
public final class GatewayCommand {
    static final String GRPC_PROXY = "grpc-proxy";
    private static final String HELP = """
            Usage:
              tenon gateway start [flags]
                Forward TCP connections to the members of a cluster in turn, so that clients need to know one address only.
              tenon grpc-proxy start [flags]
                The same, for command lines of etcd's gRPC proxy. It does not coalesce watches, cache, add a namespace or
                terminate TLS, and refuses the flags for these; etcd's own grpc-proxy works in front of Tenon.

            Flags:
              --endpoints '127.0.0.1:2379'      comma-separated client addresses of the members
              --listen-addr '127.0.0.1:23790'   address to listen on

            Flags of the gateway only:
              --retry-delay '1m'                how long a member that cannot be reached is avoided
              --discovery-srv                   DNS domain whose SRV records name the members, in place of --endpoints
              --discovery-srv-name              suffix of the service name in these records
              --insecure-discovery              accept discovered members without a TLS certificate for that domain
              --trusted-ca-file                 trusted CA certificates for discovered members
            """;

    private GatewayCommand() {
    }

    /** True if the command line is one of these commands. */
    public static boolean isAskedFor(List<String> arguments) {
        return !arguments.isEmpty() && (arguments.getFirst().equals("gateway") || arguments.getFirst().equals(GRPC_PROXY));
    }

    /**
     * Runs until the process is ended by a signal.
     *
     * @param ready told when the port is open
     * @return the exit code, if it cannot run or only prints its help
     */
    public static int run(List<String> arguments, Runnable ready) {
        String command = arguments.getFirst();
        try {
            GatewayArguments given = GatewayArguments.parse(arguments.subList(1, arguments.size()));
            if (given.asksForHelp()) {
                System.out.print(HELP);
                return 0;
            }
            GatewayOptions options = GatewayOptions.of(command, given);
            if (given.words().size() > 1) {
                log(new LogLine(Severity.WARN, "ignored arguments that are no flags")
                        .with("arguments", String.join(" ", given.words().subList(1, given.words().size()))));
            }
            serve(command, options, ready);
        } catch (IllegalArgumentException misuse) {
            System.err.println("Error: " + misuse.getMessage() + "\nSee \"tenon " + command + " --help\".");
        } catch (IOException failure) {
            log(new LogLine(Severity.FATAL, "cannot start the gateway").with("error", String.valueOf(failure.getMessage())));
        }
        return 1;
    }

    private static void serve(String command, GatewayOptions options, Runnable ready) throws IOException {
        List<UrlAddress> endpoints = options.text("discovery-srv").isEmpty() ? options.endpoints()
                : new EndpointDiscovery(SrvResolver.ofMachine(), options).discover();
        try (TcpGateway gateway = TcpGateway.open(options.listen(), endpoints, options.retryDelay())) {
            if (command.equals(GRPC_PROXY)) {
                log(new LogLine(Severity.WARN, "grpc-proxy only forwards connections: watches and leases are not coalesced, and clients see the members"));
            }
            log(new LogLine(Severity.INFO, "ready to proxy client requests").with("address", TcpGateway.text(options.listen()))
                    .with("endpoints", String.join(",", endpoints.stream().map(TcpGateway::text).toList())));
            ready.run();
            gateway.serve();
        }
    }

    static void log(LogLine line) {
        LoggingSetup.write(LoggerFactory.getLogger(GatewayCommand.class), line);
    }
}
