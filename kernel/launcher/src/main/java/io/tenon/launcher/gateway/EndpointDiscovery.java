package io.tenon.launcher.gateway;

import io.tenon.api.config.UrlAddress;
import io.tenon.launcher.SrvDiscovery.SrvResolver;
import io.tenon.launcher.log.LogLine;
import io.tenon.launcher.log.LogLine.Severity;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import javax.naming.NamingException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/**
 * {@code --discovery-srv} of the gateway: members are the targets of {@code _etcd-client-ssl._tcp} and {@code _etcd-client._tcp} in a domain. DNS answers can
 * be forged, so without {@code --insecure-discovery} a member must show a certificate for that domain.
 */
record EndpointDiscovery(SrvResolver records, GatewayOptions options) {
    private static final int TIMEOUT_MILLIS = 5_000;

    /** @throws IOException no usable member was found; the message has the reason for each record */
    List<UrlAddress> discover() throws IOException {
        List<String> failures = new ArrayList<>();
        List<UrlAddress> found = new ArrayList<>(lookUp("etcd-client-ssl", failures));
        if (options.isDiscoveryInsecure()) {
            found.addAll(lookUp("etcd-client", failures));
        } else {
            SSLSocketFactory tls = tls();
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
            return records.lookup(name, domain()).stream().map(target -> new UrlAddress(target.host(), target.port())).toList();
        } catch (NamingException failure) {
            failures.add("_" + name + "._tcp." + domain() + ": " + failure.getMessage());
            return List.of();
        }
    }

    private boolean isGenuine(UrlAddress member, SSLSocketFactory tls, List<String> failures) {
        try (Socket plain = new Socket()) {
            plain.connect(member.resolve(), TIMEOUT_MILLIS);
            plain.setSoTimeout(TIMEOUT_MILLIS);
            try (SSLSocket secure = (SSLSocket) tls.createSocket(plain, domain(), member.port(), true)) {
                SSLParameters parameters = secure.getSSLParameters();
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
                secure.setSSLParameters(parameters);
                secure.startHandshake();
                return true;
            }
        } catch (IOException refused) {
            failures.add(TcpGateway.text(member) + ": " + refused.getMessage());
            GatewayCommand.log(new LogLine(Severity.WARN, "a discovered member is left out").with("error", failures.getLast()));
            return false;
        }
    }

    private SSLSocketFactory tls() throws IOException {
        String file = options.text("trusted-ca-file");
        if (file.isEmpty()) {
            return (SSLSocketFactory) SSLSocketFactory.getDefault();
        }
        try (InputStream pem = Files.newInputStream(Path.of(file))) {
            KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
            authorities.load(null, null);
            for (Certificate authority : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
                authorities.setCertificateEntry("authority " + authorities.size(), authority);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(authorities);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException | IOException unusable) {
            throw new IOException("--trusted-ca-file " + file + " cannot be used: " + unusable, unusable);
        }
    }
}
