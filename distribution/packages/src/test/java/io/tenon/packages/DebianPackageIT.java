package io.tenon.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.servers.CommandResult;
import io.tenon.servers.LocalAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The package on a new Debian with systemd. Making that machine takes longest, so the tests share it; each begins without Tenon and without data. */
class DebianPackageIT {
    private static final String INSTALL = "dpkg --install " + DebianMachine.PACKAGES + "/" + Path.of(System.getProperty("tenon.deb")).getFileName();
    private static final String GET = "etcdctl get k --print-value-only";
    private static final String MODE_OF_VARIABLES = "stat -c '%U %G %a' /etc/default/tenon";

    @TempDir
    private static Path folder;
    private static Optional<DebianMachine> booted = Optional.empty();

    private final DebianMachine machine = booted.orElseThrow();

    @BeforeAll
    static void boot() throws IOException {
        Packages.requireContainers("mmdebstrap", "systemd-nspawn");
        booted = Optional.of(new DebianMachine(folder, Packages.TARGET));
        booted.get().ok("test -z \"$(command -v java)\"; mkdir -p /opt; cp /usr/lib/systemd/system/etcd.service /opt");
        // The nodes end before the optimizing compiler pays.
        booted.get().ok("systemctl set-environment TENON_JAVA_OPTS=-XX:TieredStopAtLevel=1");
    }

    @AfterAll
    static void halt() {
        booted.ifPresent(DebianMachine::close);
    }

    @BeforeEach
    void removeBoth() {
        machine.ok("""
                dpkg --purge tenon
                systemctl unmask etcd; systemctl stop etcd || true
                rm -rf /var/lib/tenon /var/lib/etcd /etc/etcd /etc/default/etcd /usr/lib/systemd/system/etcd.service
                """);
    }

    /** Starts the service of the package etcd-server with these lines in its settings. */
    private void startEtcd(String settings) {
        machine.ok("cat >/etc/default/etcd <<'END'\n" + settings + "END\n" + """
                cp /opt/etcd.service /usr/lib/systemd/system; install -d -m 700 -o etcd -g etcd /var/lib/etcd
                systemctl daemon-reload; systemctl start etcd
                """);
    }

    private String mainPid() {
        return machine.ok("systemctl show tenon --property MainPID --value");
    }

    @Test
    void dataOutlastUpgradeRemovalAndAnUnansweredPurge() {
        machine.ok(INSTALL + "; etcdctl put k v; systemctl is-enabled tenon; echo '# mine' >>/etc/tenon/tenon.yml");
        String before = mainPid();
        assertEquals("tenon 700", machine.ok("grep -q '\\.aot$' /proc/" + before + "/maps; stat -c '%U %a' /var/lib/tenon"));
        assertTrue(machine.ok("tenon shell -c status").contains("leader"));
        // Earlier packages have left the variables readable by all, and an operator may have let the group root write them.
        assertEquals("root tenon 640", machine.ok(MODE_OF_VARIABLES + "; chgrp root /etc/default/tenon; chmod 664 /etc/default/tenon"));
        assertEquals("util\nsnapshot\n--listen-peer-urls", machine.ok("""
                . /usr/share/bash-completion/completions/tenon; set +e
                offer() { COMP_WORDS=(tenon "$@") COMP_CWORD=$#; _tenon; echo ${COMPREPLY[*]}; }
                offer ut; offer util sn; offer --name a --listen-p
                """));
        // Between the two halves of an upgrade every file of the running node is a new one, and the node has to load classes for its first HTTP request.
        String health = "exec 3<>/dev/tcp/127.0.0.1/2379; printf 'GET /health HTTP/1.0\\r\\n\\r\\n' >&3; grep -q '\"health\":\"true\"' <&3; ";
        assertEquals(before, machine.ok(INSTALL.replace("--install", "--unpack") + " >&2; " + health + "systemctl show tenon --property MainPID --value"));
        assertEquals("v\n# mine", machine.ok("dpkg --configure tenon >&2; " + GET + "; tail -n 1 /etc/tenon/tenon.yml"));
        assertNotEquals(before, mainPid());
        assertEquals("root tenon 640", machine.ok(MODE_OF_VARIABLES));
        machine.ok("dpkg --remove tenon; test ! -e /usr/lib/tenon -a ! -e /proc/" + mainPid());
        assertEquals("v", machine.ok(INSTALL + " >&2; " + GET));
        assertTrue(machine.ok("sed -i 's|^data-dir:.*|&/other|' /etc/tenon/tenon.yml; systemctl restart tenon; tenon shell -c status").contains("leader"));
        machine.ok("dpkg --purge tenon; test -d /var/lib/tenon/member -a ! -e /etc/tenon");
    }

    @Test
    void purgeAsksBeforeItRemovesData() {
        machine.ok("mkdir -p /var/lib/tenon/member /etc/systemd/system; systemctl mask tenon; " + INSTALL);
        String said = machine.ok(
                "systemctl unmask tenon; echo yes | DEBIAN_FRONTEND=teletype script -qec 'dpkg --purge tenon' /dev/null; test ! -e /var/lib/tenon");
        assertTrue(said.contains("Remove the data of Tenon?"), said);
    }

    @Test
    void memberOfEtcdWithCertificatesIsTakenOver() throws IOException {
        LocalAuthority authority = LocalAuthority.in(Files.createDirectory(folder.resolve("authority")));
        LocalAuthority.Issued issued = authority.issue("etcd", "ip:127.0.0.1");
        Path certificates = Files.createDirectory(folder.resolve("root/etc/etcd"));
        Files.copy(authority.certificate(), certificates.resolve("ca.crt"));
        Files.copy(issued.certificate(), certificates.resolve("server.crt"));
        Files.copy(issued.key(), certificates.resolve("server key"));
        machine.ok("chown -R etcd:etcd /etc/etcd; chmod -R go= /etc/etcd");
        startEtcd("""
                # The name is that of the machine.
                ETCD_LISTEN_CLIENT_URLS="https://127.0.0.1:12379"
                ETCD_ADVERTISE_CLIENT_URLS=https://127.0.0.1:12379
                ETCD_CERT_FILE='/etc/etcd/server.crt'
                DAEMON_ARGS="--key-file '/etc/etcd/server key' \\
                    --quota-backend-bytes=100000000"
                """);
        String client = "export ETCDCTL_ENDPOINTS=https://127.0.0.1:12379 ETCDCTL_CACERT=/etc/etcd/ca.crt; ";
        String members = machine.ok(client + "etcdctl put k v >&2; etcdctl member list");
        assertTrue(machine.ok(INSTALL + " 2>&1").contains("Tenon was not started"));
        assertTrue(machine.ok("tenon take-over-etcd --dry-run").contains("copy /var/lib/etcd/default/member"));
        assertTrue(machine.ok("tenon take-over-etcd --dry-run").contains("the list of members needs a login"));
        assertRefused("tenon take-over-etcd --yes", "etcd is running");
        assertRefused("systemctl stop etcd; echo n | tenon take-over-etcd", "nothing was changed");
        machine.ok("test ! -e /var/lib/tenon/member; echo y | tenon take-over-etcd; ! systemctl start etcd");
        assertEquals("v\n" + members, machine.ok(client + GET + "; etcdctl member list"));
        assertRefused("tenon take-over-etcd --yes", "was taken over already");
    }

    @Test
    void configurationFileOfEtcdIsTakenOver() {
        machine.ok("mkdir /etc/etcd; printf '\\xef\\xbb\\xbfdata-dir: \"/var/lib/etcd/my data\" # here, too\\r\\nname: m1\\r\\n"
                + "log-outputs: [systemd/journal]\\r\\n' >/etc/etcd/etcd.yml");
        startEtcd("DAEMON_ARGS=--config-file=/etc/etcd/etcd.yml\n");
        String members = machine.ok("etcdctl put k v >&2; etcdctl member list; systemctl stop etcd");
        assertEquals("v\n" + members, machine.ok("{ " + INSTALL + "; tenon take-over-etcd --yes; } >&2; " + GET + "; etcdctl member list"));
    }

    @Test
    void takeOverFailsWithOldDataAndWithARefusedSetting() {
        startEtcd("");
        machine.ok("systemctl stop etcd; echo ETCD_ELECTION_TIMEOUT=1 >/etc/default/etcd; " + INSTALL);
        assertRefused("""
                mkdir -p /opt/dpkg; sed '/^Package: etcd-server$/,/^$/s/^Version: .*/Version: 3.4.23-4/' /var/lib/dpkg/status >/opt/dpkg/status
                DPKG_ADMINDIR=/opt/dpkg tenon take-over-etcd --yes
                """, "this is etcd 3.4.23-4");
        assertRefused("tenon take-over-etcd --yes", "the service does not start");
    }

    @Test
    void takeOverFollowsNoLinkThatEtcdMakesDuringTheQuestion() {
        startEtcd("");
        machine.ok("systemctl stop etcd; " + INSTALL + "; install -d -m 700 /opt/private; echo mine >/opt/private/file");
        assertRefused(changedDuringQuestion("mkdir member/tenon; ln -s /opt/private/file member/tenon/TAKEN-OVER"), "is a symbolic link");
        machine.ok("rm -r /var/lib/etcd/default/member/tenon");
        assertRefused(changedDuringQuestion("mv member old; ln -s /opt/private member"), "Permission denied");
        assertEquals("mine", machine.ok("test ! -e /var/lib/tenon/member -a ! -e /var/lib/tenon/member.copy/file; cat /opt/private/file"));
        assertRefused("echo ETCD_CONFIG_FILE=/opt/private/file >/etc/default/etcd; tenon take-over-etcd --yes", "the user etcd cannot read");
        assertRefused("trap 'chown root /etc/default' EXIT; chown etcd /etc/default; tenon take-over-etcd --yes", "users other than root can replace");
    }

    /** A take-over whose operator agrees after the user etcd has run these commands in its data directory. */
    private static String changedDuringQuestion(String commands) {
        return "rm -f /opt/plan; { timeout 100 sh -c 'until grep -qs \"enable and start\" /opt/plan; do sleep 0.1; done'; cd /var/lib/etcd/default; "
                + "setpriv --reuid etcd --regid etcd --clear-groups sh -ec '" + commands + "'; echo y; } | tenon take-over-etcd >/opt/plan";
    }

    private void assertRefused(String script, String reason) {
        CommandResult result = machine.run(script);
        assertTrue(result.exitCode() == 1 && result.err().contains(reason), result.output());
    }
}
