package io.tenon.tls;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificate authorities of the operating system, from the places in which etcd looks: one bundle, and all files of some directories.
 * {@code SSL_CERT_FILE} replaces the bundle, and {@code SSL_CERT_DIR} the directories.
 *
 * @param bundles     the first one that exists is read
 * @param directories all that exist are read
 * @param javaStore   the trust store of the Java runtime, for systems that have none of these places, such as macOS
 */
record SystemAuthorities(List<Path> bundles, List<Path> directories, Supplier<List<X509Certificate>> javaStore) {
    private static final Logger LOG = LoggerFactory.getLogger(SystemAuthorities.class);
    /** Those of Debian, Fedora, openSUSE, RHEL and Alpine. */
    private static final List<String> BUNDLES = List.of("/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem",
            "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", "/etc/ssl/cert.pem");
    private static final List<String> DIRECTORIES = List.of("/etc/ssl/certs", "/etc/pki/tls/certs");

    /** The authorities of this process. An operator who has named a Java trust store gets that store alone, unless a variable names other files. */
    static List<X509Certificate> ofProcess() {
        boolean hasOwnStore = System.getProperty("javax.net.ssl.trustStore") != null;
        return new SystemAuthorities(hasOwnStore ? List.of() : BUNDLES.stream().map(Path::of).toList(),
                hasOwnStore ? List.of() : DIRECTORIES.stream().map(Path::of).toList(), SystemAuthorities::readJavaStore).read(System.getenv());
    }

    /** Skips files and certificates that cannot be read, so that one of them does not withdraw the trust in all others. */
    List<X509Certificate> read(Map<String, String> environment) {
        String namedFile = environment.getOrDefault("SSL_CERT_FILE", "");
        String namedDirectories = environment.getOrDefault("SSL_CERT_DIR", "");
        Optional<Path> bundle = namedFile.isEmpty() ? bundles.stream().filter(Files::exists).findFirst() : Optional.of(Path.of(namedFile));
        List<Path> folders = namedDirectories.isEmpty() ? directories.stream().filter(Files::isDirectory).toList()
                : Stream.of(namedDirectories.split(":")).filter(name -> !name.isEmpty()).map(Path::of).toList();
        if (bundle.isEmpty() && folders.isEmpty() && namedDirectories.isEmpty()) {
            return javaStore.get();
        }
        List<Path> files = new ArrayList<>(bundle.stream().toList());
        folders.forEach(folder -> files.addAll(filesIn(folder)));
        // Directories have several links to each file.
        Set<Path> seen = new LinkedHashSet<>();
        Set<X509Certificate> authorities = new LinkedHashSet<>();
        for (Path file : files) {
            try {
                if (seen.add(file.toRealPath())) {
                    authorities.addAll(Pem.readableCertificates(file));
                }
            } catch (IOException unreadable) {
                LOG.warn("cannot read CA certificates of the system file={} error=\"{}\"", file, unreadable.toString());
            }
        }
        return List.copyOf(authorities);
    }

    private static List<Path> filesIn(Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(Files::isRegularFile).sorted().toList();
        } catch (IOException | UncheckedIOException unreadable) {
            LOG.warn("cannot read CA certificates of the system directory={} error=\"{}\"", directory, unreadable.toString());
            return List.of();
        }
    }

    private static List<X509Certificate> readJavaStore() {
        try {
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init((KeyStore) null);
            return Stream.of(factory.getTrustManagers()).filter(X509TrustManager.class::isInstance).map(X509TrustManager.class::cast)
                    .flatMap(manager -> Stream.of(manager.getAcceptedIssuers())).toList();
        } catch (GeneralSecurityException unreadable) {
            LOG.warn("cannot read the trust store of the Java runtime error=\"{}\"", unreadable.toString());
            return List.of();
        }
    }
}
