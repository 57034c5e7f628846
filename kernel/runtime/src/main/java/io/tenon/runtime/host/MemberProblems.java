package io.tenon.runtime.host;

import io.tenon.api.consensus.Stall;
import io.tenon.api.status.Problem;
import io.tenon.api.status.Problem.Kind;
import io.tenon.runtime.member.NodeParts;
import io.tenon.wire.etcdserverpb.AlarmMember;
import io.tenon.wire.etcdserverpb.AlarmType;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The problems of a running member, apart from its missing parts. Reads only what the loops publish, so it answers while one is stuck. */
final class MemberProblems {
    /** Two segments of the log. With less, the member also refuses the leader's snapshots. */
    static final long MIN_FREE_BYTES = 128L << 20;

    private MemberProblems() {
    }

    /** @param folders of the data and of the log */
    static List<Problem> of(NodeParts parts, List<Path> folders) {
        List<Problem> problems = new ArrayList<>();
        parts.machines().alarms().alarms().stream().map(AlarmMember::getAlarm).distinct().map(MemberProblems::ofAlarm).forEach(problems::add);
        parts.stalls().stalls().stream().map(MemberProblems::ofStall).flatMap(Optional::stream).forEach(problems::add);
        parts.stateMemory().warning().filter(_ -> !parts.applyLoop().awaitsHeap()).ifPresent(text -> problems.add(new Problem(Kind.MEMORY, "state", text)));
        for (Path folder : folders) {
            File disk = folder.toFile();
            // A file system that does not report its size has no free bytes either.
            ofDisk(folder, disk.getUsableSpace()).filter(_ -> disk.getTotalSpace() > 0).ifPresent(problems::add);
        }
        return problems;
    }

    static Problem ofAlarm(AlarmType type) {
        String remedy = type == AlarmType.NOSPACE ? "free space or raise the quota" : "replace the member that differs";
        return new Problem(Kind.ALARM, type.name(), "the alarm " + type + " is raised, and refuses requests; " + remedy + ", then run etcdctl alarm disarm");
    }

    /** Empty if the member lists the cause as a missing part. */
    static Optional<Problem> ofStall(Stall stall) {
        return stall.cause() == Stall.Cause.MISSING_BUNDLE || stall.cause() == Stall.Cause.HEAP ? Optional.empty()
                : Optional.of(new Problem(Kind.MISSING, "stall/" + stall.cause().label(), stall.text()));
    }

    static Optional<Problem> ofDisk(Path folder, long freeBytes) {
        return freeBytes >= MIN_FREE_BYTES ? Optional.empty() : Optional.of(new Problem(Kind.DISK, folder.toString(),
                "the disk of " + folder + " has only " + (freeBytes >> 20) + " MiB free; free space or enlarge it, because a full disk ends the member"));
    }
}
