package io.tenon.blackbox.update;

import static io.tenon.blackbox.update.OperatedBundle.CHECK_QUORUM;
import static io.tenon.blackbox.update.OperatedBundle.DELETE_LIMIT;
import static io.tenon.blackbox.update.OperatedBundle.ROCKSDB;
import static io.tenon.blackbox.update.OperatedBundle.V2;

import io.tenon.api.deploy.ChoiceStatus.Scope;
import io.tenon.blackbox.update.OperatorJars.JarVariant;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.osgi.framework.Version;

/** One action of a generated operator. */
sealed interface OperatorStep {
    /** The live flag that the operator sets. */
    String SETTING = "auto-compaction-retention";

    /** A step that may change only one bundle. */
    sealed interface BundleStep extends OperatorStep {
        OperatedBundle bundle();
    }

    /** A change of the deploy folder, while the member runs or is down. */
    sealed interface FolderStep extends BundleStep {
    }

    /** A command of the shell. To repeat it changes nothing. */
    sealed interface ShellStep extends OperatorStep {
        /** @param jar the file for a command that needs one */
        String command(Path jar);
    }

    /** Creates or overwrites a file. */
    record WriteJar(String file, JarVariant jar) implements FolderStep {
        @Override
        public OperatedBundle bundle() {
            return jar.bundle();
        }
    }

    record RenameJar(OperatedBundle bundle, String file, String to) implements FolderStep {
    }

    record RemoveJar(OperatedBundle bundle, String file) implements FolderStep {
    }

    record StartBundle(OperatedBundle bundle, Scope lifetime) implements BundleStep, ShellStep {
        @Override
        public String command(Path jar) {
            return "start " + bundle.shortName + option(lifetime);
        }
    }

    record StopBundle(OperatedBundle bundle, Scope lifetime) implements BundleStep, ShellStep {
        @Override
        public String command(Path jar) {
            return "stop " + bundle.shortName + option(lifetime);
        }
    }

    record UpdateBundle(JarVariant jar, Scope lifetime) implements BundleStep, ShellStep {
        @Override
        public OperatedBundle bundle() {
            return jar.bundle();
        }

        @Override
        public String command(Path file) {
            return "update " + bundle().shortName + " " + file + option(lifetime);
        }
    }

    record ResetBundle(OperatedBundle bundle) implements BundleStep, ShellStep {
        @Override
        public String command(Path jar) {
            return "choices reset " + bundle.shortName;
        }
    }

    record SetSetting(String value, Scope lifetime) implements ShellStep {
        @Override
        public String command(Path jar) {
            return "config set " + SETTING + " " + value + option(lifetime);
        }
    }

    record ResetSetting() implements ShellStep {
        @Override
        public String command(Path jar) {
            return "choices reset " + SETTING;
        }
    }

    record SwapEngine(OperatedBundle engine) implements ShellStep {
        @Override
        public String command(Path jar) {
            return "storage swap " + engine.engineName() + " --wait";
        }
    }

    /** Ends the process with SIGTERM. */
    record StopMember() implements OperatorStep {
    }

    /** Sends SIGKILL this long after a step has begun. The operator repeats an interrupted command after the next start. */
    record KillDuring(OperatorStep step, int delayMillis) implements OperatorStep {
    }

    record StartMember() implements OperatorStep {
    }

    /** A start that ends because of a mistake which has nothing to do with bundles. */
    enum FailedStart implements OperatorStep { START_WITH_WRONG_WAL_DIR, START_WITH_PORT_IN_USE }

    /** Gives these bundles of the installation a new version, while the member is down. */
    record UpgradeInstallation(List<OperatedBundle> bundles, Version version) implements OperatorStep {
    }

    /**
     * Sets the command line of the following starts.
     *
     * @param flagged the bundles whose flag is given. It turns CheckQuorum off, and the others on
     */
    record UseFlags(String profile, List<OperatedBundle> flagged, String setting) implements OperatorStep {

        List<String> arguments() {
            List<String> flags = new ArrayList<>(List.of("--profile=" + profile, "--" + SETTING + "=" + setting));
            String bundles = "api-json,shell";
            if (flagged.contains(V2)) {
                flags.add("--enable-v2");
                bundles += ",api-v2";
            }
            if (flagged.contains(DELETE_LIMIT)) {
                flags.add(GuardedWrite.PROTECT_FLAG);
            }
            if (flagged.contains(ROCKSDB)) {
                // As the Helm chart's value storageEngine does.
                flags.add("--tenon-storage-engine=rocksdb");
                bundles += ",storage-rocksdb";
            }
            flags.add("--tenon-bundles=" + bundles + (profile.equals("minimal") ? ",@shell" : "")
                    + (flagged.contains(CHECK_QUORUM) ? ",-raft-checkquorum" : ""));
            return flags;
        }
    }

    private static String option(Scope lifetime) {
        return lifetime == Scope.KEPT ? " --keep" : "";
    }
}
