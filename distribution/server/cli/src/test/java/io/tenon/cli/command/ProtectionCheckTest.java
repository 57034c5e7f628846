package io.tenon.cli.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.DataVersions;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.FileKey;
import io.tenon.api.config.Flags;
import io.tenon.cli.ShippedFlags;
import io.tenon.cli.command.StartupAction.Refuse;
import io.tenon.cli.command.StartupAction.Start;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A case has flags and variables as words, and after the word {@code file} a configuration file in YAML's flow style. */
@ExtendWith(ShippedFlags.class)
class ProtectionCheckTest {
    @TempDir
    private Path folder;

    private StartupAction decide(String settings) throws IOException {
        String[] parts = settings.split("(^| )file ", 2);
        List<String> arguments = new ArrayList<>();
        Map<String, String> variables = new HashMap<>();
        for (String word : parts[0].split(" +")) {
            if (word.startsWith("--")) {
                arguments.add(word);
            } else if (!word.isEmpty()) {
                variables.put(word.substring(0, word.indexOf('=')), word.substring(word.indexOf('=') + 1));
            }
        }
        if (parts.length == 2) {
            arguments.add("--config-file=" + Files.writeString(folder.resolve("etcd.yml"), parts[1]));
        }
        return StartupAction.of(arguments, variables, new BuildInfo("0.1.0", "abc"), _ -> DataVersions.NONE);
    }

    private String refusal(String settings) throws IOException {
        return assertInstanceOf(Refuse.class, decide(settings), settings).reason().fields().get("error");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ETCD_ROOT_PASSWORD=sesame", "ETCD_ROOT_PASSWORD=no", "ETCD_ROOT_PASSWORD_FILE=/run/secrets/root", "ETCD_ROOT_PASWORD=sesame",
        "ALLOW_NONE_AUTHENTICATION=no", "ALLOW_NONE_AUTHENTICATION=\"False\"", "ALLOW_NONE_AUTHENTICATION=yes ETCD_ROOT_PASSWORD=sesame",
        "TENON_ROOT_PASSWORD_FILE=/a", "ETCD_TENON_ROOT_PASSWORD=sesame", "ETCD_ENABLE_AUTH=true", "ETCD_ROOT_PASSWORD=sesame file name: a",
        "--tenon-root-password-file=/a file name: a", "file root-password: sesame", "file auth-enabled: yes"})
    void requestForLoginsTurnsOnRequireAuth(String settings) throws IOException {
        Start start = assertInstanceOf(Start.class, decide(settings));
        assertTrue(start.config().isOn("tenon-require-auth"));
        assertFalse(start.toString().contains("sesame"), start::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ETCD_ROOT_PASSWORD=sesame", "ETCD_TENON_ROOT_PASSWORD_FILE=/a", "file tenon-root-password-file: /a"})
    void passwordWithoutAnyBundleTurnsOnRequireAuth(String settings) throws IOException {
        DeclaredFlags.replace(List.of());
        assertTrue(assertInstanceOf(Start.class, decide(settings)).config().isOn("tenon-require-auth"));
    }

    @ParameterizedTest
    @CsvSource({"ETCD_ROOT_PASSWORD=sesame, true", "ETCD_ROOT_PASSWORD=sesame --tenon-root-password-file=/a, false",
        "ETCD_ROOT_PASSWORD=sesame ETCD_TENON_ROOT_PASSWORD_FILE=/a, false", "ETCD_ROOT_PASSWORD=sesame file tenon-root-password-file: /a, false"})
    void passwordFileIsAdvisedOnlyIfItIsMissing(String settings, boolean advised) throws IOException {
        Start start = assertInstanceOf(Start.class, decide(settings));
        assertTrue(start.config().isOn("tenon-require-auth"));
        assertEquals(advised, start.notices().stream().anyMatch(line -> "--tenon-root-password-file".equals(line.fields().get("use"))), start::toString);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ETCD_CLIENT_CERT_AUHT=true                                | variable ETCD_CLIENT_CERT_AUHT | client-cert-auth
            etcd_client_cert_auth=true                                | variable etcd_client_cert_auth | client-cert-auth
            ETCD_PEER_CERT_AUTH=true                                  | variable ETCD_PEER_CERT_AUTH   | peer-client-cert-auth
            ETCD_CA_FILE=/ca                                          | variable ETCD_CA_FILE          | trusted-ca-file
            ETCD_PEER_CA_FILE=/ca                                     | variable ETCD_PEER_CA_FILE     | peer-trusted-ca-file
            TENON_BACKUP_KEY_FILE=/key                                | variable TENON_BACKUP_KEY_FILE | tenon-backup-key-file
            ETCD_TRUSTED_CA_FILE=/ca file name: a                     | variable ETCD_TRUSTED_CA_FILE  | trusted-ca-file
            --tls-min-version=TLS1.3 file name: a                     | flag --tls-min-version         | tls-min-version
            file client-cert-auth: true                               | key client-cert-auth in line 1 | client-cert-auth
            file client-transport-security: {ca-file: /ca}            | key ca-file                    | trusted-ca-file
            file client-transport-security: {crl-file: /crl}          | key crl-file                   | client-crl-file
            file client-transport-security: {cipher-suites: [a]}      | key cipher-suites              | cipher-suites
            file peer-transport-security: {trusted_ca_file: /ca}      | key trusted_ca_file            | peer-trusted-ca-file
            file peer-transport-security: {peer-client-cert-auth: on} | key peer-client-cert-auth      | peer-client-cert-auth
            file peer-transport-securty: {allowed-cn: [m1]}           | key allowed-cn                 | peer-cert-allowed-cn
            file etcd: {client-transport-security: {auto-tls: true}}  | key auto-tls                   | auto-tls
            --tenon-protect=/app/ file name: a                        | flag --tenon-protect           | tenon-protect
            --tenon-backup-url=/backups file name: a                  | flag --tenon-backup-url        | tenon-backup-url
            file tenon-snapshot-evry: 1h                              | key tenon-snapshot-evry        | tenon-snapshot-every
            TENON_DELETE_LIMIT=1000                                   | variable TENON_DELETE_LIMIT    | tenon-delete-limit
            ETCD_TENON_QUOTA=/a/=10keys                               | variable ETCD_TENON_QUOTA      | tenon-quotas
            ETCD_TENON_RATE_LIMITS=a=1/s file name: a                 | variable ETCD_TENON_RATE       | tenon-rate-limits
            """)
    void ignoredProtectionEndsTheStart(String settings, String origin, String flag) throws IOException {
        String error = refusal(settings);
        assertTrue(error.startsWith("the " + origin) && error.contains("--" + flag + " ") && error.contains(FileKey.of(flag).toString()), error);
    }

    @Test
    void protectionWithTwoValuesEndsTheStart() throws IOException {
        String error = refusal("file tenon-protect: /app/\nname: a\ntenon-protect: /jobs/");
        assertTrue(error.contains("line 3: tenon-protect: has another value in line 1"), error);
        for (String harmless : List.of("tenon-protect: /app/\ntenon-protect: /app/", "<<: {tenon-protect: /app/}\ntenon-protect: /jobs/", "name: a\nname: b")) {
            assertInstanceOf(Start.class, decide("file " + harmless), harmless);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ETCD_CLIENT_PATH=/a", "ETCD_PEER_CLIENT_CERT_PATH=/a", "ETCD_PEER_CLIENT_PATH=/a", "ETCD_CERT_AUTHS=/a", "ETCD_AUTH_TLS=/a",
        "ETCD_CLIENT_OAUTH=https://login.test", "ETCD_ENABLE_OAUTH=github", "ETCD_ALLOW_NONE_AUTHENTICATIONS=some", "file peer-client-cert-path: /a"})
    void nameLikeABooleanFlagWithOtherValueStarts(String settings) throws IOException {
        harmlessSettingsStart(settings);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ETCD_CLIENT_CERT_AUHT=1", "ETCD_CLIENT_CERT_AUHT='Yes'", "ETCD_CLIENT_AUTH=required", "ETCD_CLIENT_CERT_AUTH=ture file name: a",
        "ETCD_CLIENT_CERTS_AUTH=required", "ETCD_CLIENT_CERTS_AUTH=Enabled"})
    void trueValueOrExactNameEndsTheStart(String settings) throws IOException {
        assertTrue(refusal(settings).contains("--client-cert-auth "));
    }

    @Test
    void variablesOfKubernetesServicesStart() throws IOException {
        var settings = new StringBuilder();
        for (String service : List.of("ETCD", "ETCD_CLIENT", "ETCD_PEER", "ETCD_HEADLESS", "ETCD_METRICS", "ETCD_AUTH", "ETCD_CERT", "ETCD_TLS", "ETCD_CA",
                "ETCD_CLIENT_CERT", "ETCD_PEER_CERT", "ETCD_AUTO", "ETCD_KEY", "ETCD_0", "TENON", "TENON_CLIENT", "TENON_PEER", "TENON_CONSOLE",
                "ETCD_BACKUP", "TENON_BACKUP")) {
            for (String variable : List.of("_PORT=tcp://10.0.0.1:2379", "_SERVICE_HOST=10.0.0.1", "_SERVICE_PORT=2379", "_SERVICE_PORT_CLIENT=2379",
                    "_PORT_2379_TCP=tcp://10.0.0.1:2379", "_PORT_2379_TCP_PROTO=tcp", "_PORT_2379_TCP_PORT=2379", "_PORT_2379_TCP_ADDR=10.0.0.1")) {
                settings.append(service).append(variable).append(' ');
            }
        }
        harmlessSettingsStart(settings.toString());
        harmlessSettingsStart(settings + "file name: a");
    }

    /** In this order: kubeadm's manifest, Debian's service, etcd's end-to-end tests, and etcdctl. */
    @ParameterizedTest
    @ValueSource(strings = {"--advertise-client-urls=https://127.0.0.1:2379 --cert-file=/pki/server.crt --client-cert-auth=true --data-dir=/var/lib/etcd "
            + "--experimental-initial-corrupt-check=true --experimental-watch-progress-notify-interval=5s --initial-advertise-peer-urls=https://127.0.0.1:2380 "
            + "--initial-cluster=a=https://127.0.0.1:2380 --key-file=/pki/server.key --listen-client-urls=https://127.0.0.1:2379 "
            + "--listen-metrics-urls=http://127.0.0.1:2381 --listen-peer-urls=https://127.0.0.1:2380 --name=a --peer-cert-file=/pki/peer.crt "
            + "--peer-client-cert-auth=true --peer-key-file=/pki/peer.key --peer-trusted-ca-file=/pki/ca.crt --snapshot-count=10000 "
            + "--trusted-ca-file=/pki/ca.crt",
        "DAEMON_ARGS= ETCD_NAME=a ETCD_DATA_DIR=/var/lib/etcd/default ETCD_CLIENT_CERT_AUTH=false ETCD_AUTO_TLS=false ETCD_CERT_FILE= ETCD_AUTH_TOKEN=simple",
        "ETCD_VERIFY=all ETCD_UNSUPPORTED_ARCH=amd64 ETCD_CLIENT_DEBUG=true ETCD_VERSION=3.5.16 ETCD_BIN=/bin EXPECT_DEBUG=true GOFAIL_HTTP=127.0.0.1:1",
        "ETCDCTL_API=3 ETCDCTL_ENDPOINTS=https://127.0.0.1:2379 ETCDCTL_CACERT=/ca ETCDCTL_CERT=/c ETCDCTL_KEY=/k ETCDCTL_USER=root:a ETCDCTL_PASSWORD=a "
            + "ETCDCTL_CA_FILE=/ca ETCDCTL_KEY_FILE=/k ETCDCTL_INSECURE_SKIP_TLS_VERIFY=true ETCD_ENDPOINTS=https://127.0.0.1:2379 ETCD_CACERT=/ca"})
    void usualEnvironmentsStart(String settings) throws IOException {
        harmlessSettingsStart(settings);
    }

    @Test
    void eachProtectingFlagBesideAFileIsNoticed() throws IOException {
        // A former key asks for no protection, and a start that needs it ends without it.
        List<String> flags = Flags.names().stream()
                .filter(flag -> flag.matches("(?!discovery|tls-max|client-(cert|key)-file|.*old-key).*(tls|-file|-auth|allowed|cipher).*")).toList();
        assertTrue(flags.size() > 20, flags::toString);
        for (String flag : flags) {
            StartupAction action = decide("--" + flag + "=true file name: a");
            assertTrue(action instanceof Start start ? start.config().isOn("tenon-require-auth") : action instanceof Refuse, flag);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ALLOW_NONE_AUTHENTICATION=yes ETCD_ROOT_PASSWORD=", "ETCD_ROOT_PASSWORD=sesame --tenon-require-auth=false",
        "ETCD_PORT=tcp://10.0.0.1:2379 ETCD_SERVICE_HOST=10.0.0.1 ETCD_PORT_2379_TCP_PROTO=tcp ETCD_AUTH_PORT=tcp://10.0.0.2:1 ETCD_TLS_SERVICE_PORT=1",
        "ETCD_USERNAME=a ETCD_PASSWORD=b ETCD_CA_CERT_FILE=/ca ETCD_CERT=/c ETCD_KEY=/k ETCDCTL_CERT_FILE=/c ETCD_CONF_FILE=/f ETCD_LOG_FILE=/l",
        "ETCD_CLIENT_CA_FILE=/ca ETCD_CLIENT_CERT_PATH=/c ETCD_PEER_CERT_PATH=/c", "ETCD_TLS_MAX_VERSION=TLS1.3 file name: a",
        "ETCD_AUTH_TOKEN_TL=5 ETCD_CLIENT_CERT_AUHT=false TENON_HEAP=1g CERT_FILE=/c", "ETCD_AUTH_TOKEN=simple ETCD_AUTO_TLS=false ETCD_CORS=* file name: a",
        "ETCD_PROJECT=shop TENON_PROJECT=shop ETCD_QUOTA=8GiB ETCD_BACKUP_DIR=/b ETCD_SNAPSHOTS_DIR=/s", "--tenon-protect=/a/ file tenon-protect: /a/",
        "ETCD_PEER_CERT_AUTH=true ETCD_PEER_CA_FILE=/ca --peer-trusted-ca-file=/ca", "--tls-min-version=TLS1.3 file tls-min-version: TLS1.3",
        "file {client-transport-security: {ca-file: null}, client-cert-auth: false, discovery-config: {cert-file: /c}}",
        "file {x-tls: &tls {cert-file: /c, key-file: /k}, peer-transport-security: *tls}", "--cert-file=/c --key-file=/k",
        "--listen-client-urls=https://127.0.0.1:1,http://127.0.0.1:3 --advertise-client-urls=https://127.0.0.1:1 --auto-tls --client-cert-auth"})
    void harmlessSettingsStart(String settings) throws IOException {
        StartupAction action = decide(settings);
        assertEquals(false, assertInstanceOf(Start.class, action, action::toString).config().isOn("tenon-require-auth"));
    }
}
