package io.tenon.gateway;

import io.tenon.api.config.UrlAddress;
import io.tenon.cli.log.LogLine;
import io.tenon.cli.log.LogLine.Severity;
import io.tenon.tls.DnsResolver;
import io.tenon.tls.HostDialer;
import io.tenon.tls.Tls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * {@code --discovery-srv} of the gateway: members are the targets of {@code _etcd-client-ssl._tcp} and {@code _etcd-client._tcp} in a domain. DNS answers can
 * be forged, so without {@code --insecure-discovery} a member must show a certificate for that domain.
 */
record EndpointDiscovery(DnsResolver records, GatewayOptions options) {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    /** @throws IOException no usable member was found; the message has the reason for each record */
    List<UrlAddress> discover() throws IOException {
        List<String> failures = new ArrayList<>();
        List<UrlAddress> found = new ArrayList<>(lookUp("etcd-client-ssl", failures));
        if (options.isDiscoveryInsecure()) {
            found.addAll(lookUp("etcd-client", failures));
        } else {
            Tls tls = tls();
            found.removeIf(member -> !isGenuine(member, tls, failures));
            failures.add("members without TLS need --insecure-discovery");
        }
        if (found.isEmpty()) {
            throw new IOException("no members found for --discovery-srv " + domain() + ": " + String.join("; ", failures));
        }
        return found;
    }

    private String domain() {
        return options.text("discovery-srv");
    }

    private List<UrlAddress> lookUp(String service, List<String> failures) {
        String suffix = options.text("discovery-srv-name");
        String name = suffix.isEmpty() ? service : service + "-" + suffix;
        try {
            return records.services("_" + name + "._tcp." + domain()).stream()
                    .map(target -> new UrlAddress(target.host(), target.port())).toList();
        } catch (IOException failure) {
            failures.add("_" + name + "._tcp." + domain() + ": " + failure.getMessage());
            return List.of();
        }
    }

    private boolean isGenuine(UrlAddress member, Tls tls, List<String> failures) {
        try (var dialer = new HostDialer()) {
            tls.wrap(dialer.connect(member.host(), member.port(), CONNECT_TIMEOUT), domain(), member.port()).close();
            return true;
        } catch (IOException refused) {
            failures.add(TcpGateway.text(member) + ": " + refused.getMessage());
            GatewayCommand.log(new LogLine(Severity.WARN, "a discovered member is left out").with("error", failures.getLast()));
            return false;
        }
    }

    private Tls tls() throws IOException {
        String file = options.text("trusted-ca-file");
        try {
            return Tls.ofClient(file.isEmpty() ? Optional.empty() : Optional.of(Path.of(file)), Optional.empty());
        } catch (IOException unusable) {
            throw new IOException("--trusted-ca-file " + file + " cannot be used: " + unusable.getMessage(), unusable);
        }
    }
}
