package io.tenon.harness;

import io.tenon.servers.CommandResult;
import io.tenon.testkit.process.TestPrograms;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * A minor version of etcd, and its programs on this machine. The build fetches 3.5. The others are in the folders that variables such as
 * {@code TENON_ETCD_36_BIN} name.
 */
public enum EtcdVersion {
    V3_5, V3_6, V3_7, V3_8;

    private static final String TESTED_VARIABLE = "TENON_ETCD_VERSION";
    private static final Set<EtcdVersion> CHECKED = ConcurrentHashMap.newKeySet();

    /** The version that tests compare Tenon with: that of the variable {@code TENON_ETCD_VERSION}, or 3.5. */
    public static EtcdVersion tested() {
        return variable(TESTED_VARIABLE).map(text -> Stream.of(values()).filter(version -> version.toString().equals(text)).findFirst()
                .orElseThrow(() -> new IllegalArgumentException(TESTED_VARIABLE + "=" + text + " is none of " + List.of(values())))).orElse(V3_5);
    }

    private static Optional<String> variable(String name) {
        return Optional.ofNullable(System.getenv(name)).filter(value -> !value.isEmpty());
    }

    /** The second number of the version. */
    public int minor() {
        return Integer.parseInt(name().substring("V3_".length()));
    }

    /** The version before this one, which is the target of a downgrade. */
    public String previous() {
        return "3." + (minor() - 1);
    }

    public boolean atLeast(EtcdVersion other) {
        return compareTo(other) >= 0;
    }

    private String folderVariable() {
        return "TENON_ETCD_3" + minor() + "_BIN";
    }

    /**
     * A program of this version, or empty if no folder is given for it.
     *
     * @param name {@code etcd}, {@code etcdctl} or {@code etcdutl}
     * @throws IllegalArgumentException the folder lacks a program, or has another version
     */
    public Optional<Path> find(String name) {
        return this == V3_5 ? TestPrograms.find(name) : variable(folderVariable()).map(folder -> checked(Path.of(folder).toAbsolutePath()).resolve(name));
    }

    /** As {@link #find}, but a missing folder is an error too. */
    public Path require(String name) {
        return find(name).orElseThrow(() -> new IllegalArgumentException(remedy()));
    }

    private Path checked(Path folder) {
        if (!CHECKED.contains(this)) {
            checkVersion(folder.resolve("etcd"), "--version");
            checkVersion(folder.resolve("etcdctl"), "version");
            checkVersion(folder.resolve("etcdutl"), "version");
            CHECKED.add(this);
        }
        return folder;
    }

    private void checkVersion(Path program, String argument) {
        String found = Files.isExecutable(program) ? CommandResult.of(program.toString(), argument).output().lines().findFirst().orElse("") : "no such program";
        if (!found.contains("ersion: " + this + ".")) {
            throw new IllegalArgumentException(folderVariable() + " has to name a folder with the programs of etcd " + this + ", but "
                    + program + " is: " + found);
        }
    }

    /** How to get the programs if they are missing. */
    public String remedy() {
        return this == V3_5 ? TestPrograms.missing()
                : "etcd " + this + " is missing: let " + folderVariable() + " name a folder with etcd, etcdctl and etcdutl";
    }

    /** The words before a command that select this version. */
    public String commandPrefix() {
        return this == V3_5 ? "" : TESTED_VARIABLE + "=" + this + " ";
    }

    /** The flags with which a new member of Tenon has this version. */
    public List<String> tenonFlags() {
        return this == V3_5 ? List.of() : List.of("--tenon-compat=" + this);
    }

    /** The flag for the number of entries that a member keeps for slow followers. */
    public String catchUpFlag() {
        return this == V3_5 ? "--experimental-snapshot-catchup-entries" : "--snapshot-catchup-entries";
    }

    /** Such as {@code 3.6}. */
    @Override
    public String toString() {
        return "3." + minor();
    }
}
