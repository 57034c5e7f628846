package io.tenon.gateway;

import io.tenon.api.config.UrlAddress;
import io.tenon.cli.log.LogLine;
import io.tenon.cli.log.LogLine.Severity;
import io.tenon.cli.log.LoggingSetup;
import io.tenon.cli.process.Signals;
import io.tenon.cli.process.SystemdNotifier;
import io.tenon.spi.command.CommandCall;
import io.tenon.spi.command.OfflineCommand;
import io.tenon.tls.DnsResolver;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/** The commands {@code gateway start} and {@code grpc-proxy start}. */
public abstract sealed class GatewayCommand implements OfflineCommand {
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

    /** {@code gateway}. */
    public static final class Gateway extends GatewayCommand {
        @Override
        public String name() {
            return "gateway";
        }

        @Override
        public String summary() {
            return "Forwards TCP connections to the members of a cluster; the same as \"tenon gateway\".";
        }
    }

    /** {@code grpc-proxy}. */
    public static final class GrpcProxy extends GatewayCommand {
        @Override
        public String name() {
            return GRPC_PROXY;
        }

        @Override
        public String summary() {
            return "The gateway, for command lines of etcd's gRPC proxy.";
        }
    }

    private GatewayCommand() {
    }

    @Override
    public boolean readsOwnArguments() {
        return true;
    }

    /**
     * Runs until the process is ended by a signal. Signals and the log are those of a node.
     *
     * @return the exit code, if it cannot run or only prints its help
     */
    @Override
    public int run(CommandCall call) {
        Optional<String> noHandlers = Signals.install();
        LoggingSetup.install();
        noHandlers.ifPresent(reason -> log(new LogLine(Severity.INFO, "signals will end the process with an exit code, as in any JVM").with("reason", reason)));
        String command = name();
        try {
            GatewayArguments given = GatewayArguments.parse(call.words());
            if (given.asksForHelp()) {
                call.out().print(HELP);
                return 0;
            }
            GatewayOptions options = GatewayOptions.of(command, given);
            if (given.words().size() > 1) {
                log(new LogLine(Severity.WARN, "ignored arguments that are no flags")
                        .with("arguments", String.join(" ", given.words().subList(1, given.words().size()))));
            }
            serve(command, options, SystemdNotifier.at(Optional.ofNullable(System.getenv("NOTIFY_SOCKET")))::ready);
        } catch (IllegalArgumentException misuse) {
            call.err().println("Error: " + misuse.getMessage() + "\nSee \"tenon " + command + " --help\".");
        } catch (IOException failure) {
            log(new LogLine(Severity.FATAL, "cannot start the gateway").with("error", String.valueOf(failure.getMessage())));
        }
        return 1;
    }

    private static void serve(String command, GatewayOptions options, Runnable ready) throws IOException {
        List<UrlAddress> endpoints = options.text("discovery-srv").isEmpty() ? options.endpoints()
                : new EndpointDiscovery(DnsResolver.forStart(), options).discover();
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
