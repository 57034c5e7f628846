package io.tenon.setup;

import io.tenon.spi.command.CommandArgument;
import io.tenon.spi.command.CommandCall;
import io.tenon.spi.command.CommandException;
import io.tenon.spi.command.OfflineCommand;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** {@code tenon util chart-setup}: repeats the {@link Setup} until it is done or needs an operator. */
public final class SetupCommand implements OfflineCommand {
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);
    private static final CommandArgument ACCOUNT = CommandArgument.parameter("ACCOUNT", "The folder with token, ca.crt and namespace of a service account.");
    private static final CommandArgument PLAN = CommandArgument.parameter("PLAN", "The work to do, as the JSON that the chart renders.");

    @Override
    public String name() {
        return "chart-setup";
    }

    @Override
    public String summary() {
        return "Makes and rotates the Secrets of the Helm chart; the chart's Job runs it.";
    }

    @Override
    public List<CommandArgument> arguments() {
        return List.of(ACCOUNT, PLAN);
    }

    @Override
    public int run(CommandCall call) throws IOException {
        Plan plan = Plan.parse(call.value(PLAN).orElseThrow());
        Consumer<String> log = line -> {
            call.out().println(line.replaceAll("\\p{Cc}", "?"));
            call.out().flush();
        };
        var api = new ApiServer(apiServerUrl(), Path.of(call.value(ACCOUNT).orElseThrow()));
        try {
            repeat(new Setup(plan, api, log), log);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandException("interrupted");
        }
        log.accept("done");
        return 0;
    }

    private static void repeat(Setup setup, Consumer<String> log) throws CommandException, InterruptedException {
        String logged = "";
        while (true) {
            try {
                setup.attempt();
                return;
            } catch (CommandException refused) {
                throw refused;
            } catch (IOException e) {
                String reason = "waiting: " + e.getMessage();
                if (!reason.equals(logged)) {
                    log.accept(reason);
                    logged = reason;
                }
            }
            Thread.sleep(RETRY_INTERVAL);
        }
    }

    private static URI apiServerUrl() throws CommandException {
        String host = System.getenv().getOrDefault("KUBERNETES_SERVICE_HOST", "");
        String port = System.getenv().getOrDefault("KUBERNETES_SERVICE_PORT", "");
        try {
            // This constructor puts an IPv6 address into brackets.
            return new URI("https", null, host, Integer.parseInt(port), null, null, null);
        } catch (URISyntaxException | NumberFormatException e) {
            throw new CommandException("KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT must name the API server, as they do in a pod");
        }
    }
}
