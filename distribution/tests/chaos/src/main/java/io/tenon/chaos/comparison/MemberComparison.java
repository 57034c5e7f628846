package io.tenon.chaos.comparison;

import com.google.protobuf.ByteString;
import io.tenon.chaos.member.MemberProcess;
import io.tenon.chaos.member.ProcessCluster;
import io.tenon.wire.etcdserverpb.LeaseLeasesRequest;
import io.tenon.wire.etcdserverpb.LeaseLeasesResponse;
import io.tenon.wire.etcdserverpb.LeaseStatus;
import io.tenon.wire.etcdserverpb.LeaseTimeToLiveRequest;
import io.tenon.wire.etcdserverpb.LeaseTimeToLiveResponse;
import io.tenon.wire.etcdserverpb.MoveLeaderRequest;
import io.tenon.wire.etcdserverpb.MoveLeaderResponse;
import io.tenon.wire.etcdserverpb.StatusRequest;
import io.tenon.wire.etcdserverpb.StatusResponse;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Compares the data of all members. */
final class MemberComparison {
    private static final long LOOK_MILLIS = 100;
    /** Attempts at least, however long each of them takes on a busy machine. */
    private static final int FEWEST_LOOKS = 5;
    /** Leases that end sooner may end during the tour. */
    private static final long LASTING_SECONDS = 500;
    private final ScriptedCluster scriptedCluster;
    private final Duration patience;

    /** @param patience time for background work of members, such as removing compacted keys */
    MemberComparison(ScriptedCluster scriptedCluster, Duration patience) {
        this.scriptedCluster = scriptedCluster;
        this.patience = patience;
    }

    /** The first lasting difference in the answers of members. */
    Optional<Difference> difference() throws InterruptedException {
        return difference(member -> MemberData.of(scriptedCluster, member));
    }

    /** The first lasting difference in their stored rows. */
    Optional<Difference> storedDifference() throws InterruptedException {
        return difference(scriptedCluster::stored);
    }

    private Optional<Difference> difference(Function<MemberProcess, Map<String, String>> answers) throws InterruptedException {
        long until = System.nanoTime() + patience.toNanos();
        for (int looks = 1; true; looks++) {
            Optional<Difference> found = look(answers);
            if (found.isEmpty() || looks >= FEWEST_LOOKS && System.nanoTime() - until > 0) {
                return found;
            }
            TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
        }
    }

    private Optional<Difference> look(Function<MemberProcess, Map<String, String>> question) {
        Optional<Difference> ended = ended();
        if (ended.isPresent()) {
            return ended;
        }
        List<MemberProcess> members = scriptedCluster.members();
        List<Map<String, String>> answers = ScriptRun.inParallel(members, question);
        for (String subject : answers.getFirst().keySet()) {
            Map<String, String> ofAll = new TreeMap<>();
            for (int i = 0; i < members.size(); i++) {
                ofAll.put(name(members.get(i)), answers.get(i).get(subject));
            }
            if (ofAll.values().stream().distinct().count() > 1) {
                return Optional.of(new Difference(subject, ofAll));
            }
        }
        return Optional.empty();
    }

    /**
     * The difference between the answers of leaders about leases, if there are any. Each member leads for a moment, because only a leader answers from
     * its own leases: others ask the leader.
     */
    Optional<Difference> leaseDifference() {
        List<Long> leases = scriptedCluster.ask(scriptedCluster.members().getFirst(), "Lease/LeaseLeases", LeaseLeasesRequest.getDefaultInstance(),
                LeaseLeasesResponse.parser()).getLeasesList().stream().map(LeaseStatus::getID).sorted().toList();
        if (leases.isEmpty()) {
            return Optional.empty();
        }
        Map<String, String> answers = new TreeMap<>();
        for (MemberProcess member : scriptedCluster.members()) {
            lead(member);
            answers.put(name(member), leases.stream().map(lease -> lease(member, lease)).collect(Collectors.joining("; ")));
        }
        return answers.values().stream().distinct().count() == 1 ? Optional.empty() : Optional.of(new Difference("leases in the answers of leaders", answers));
    }

    private String lease(MemberProcess leader, long lease) {
        LeaseTimeToLiveResponse answer = scriptedCluster.ask(leader, "Lease/LeaseTimeToLive",
                LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build(), LeaseTimeToLiveResponse.parser());
        if (answer.getGrantedTTL() < LASTING_SECONDS) {
            return Long.toHexString(lease) + " is short";
        }
        return Long.toHexString(lease) + " for " + answer.getGrantedTTL() + " s with "
                + answer.getKeysList().stream().sorted(ByteString.unsignedLexicographicalComparator()).map(MemberData::text).toList();
    }

    private void lead(MemberProcess member) {
        ProcessCluster.await("the leadership of " + member.name(), () -> {
            StatusResponse status = status(member);
            long id = status.getHeader().getMemberId();
            if (status.getLeader() == id) {
                return true;
            }
            scriptedCluster.members().stream().filter(one -> status(one).getHeader().getMemberId() == status.getLeader()).findFirst().ifPresent(leader ->
                    scriptedCluster.ask(leader, "Maintenance/MoveLeader", MoveLeaderRequest.newBuilder().setTargetID(id).build(), MoveLeaderResponse.parser()));
            return false;
        });
    }

    private StatusResponse status(MemberProcess member) {
        return scriptedCluster.ask(member, "Maintenance/Status", StatusRequest.getDefaultInstance(), StatusResponse.parser());
    }

    /** Members whose process has ended. */
    Optional<Difference> ended() {
        if (scriptedCluster.members().stream().allMatch(MemberProcess::isAlive)) {
            return Optional.empty();
        }
        Map<String, String> states = new TreeMap<>();
        scriptedCluster.members().forEach(member -> states.put(name(member), member.isAlive() ? "runs" : "has ended; see " + member.logFile()));
        return Optional.of(new Difference("processes", states));
    }

    /** The name of a member in differences. */
    static String name(MemberProcess member) {
        return member.name() + " (" + member.kind().name().toLowerCase(Locale.ROOT) + ")";
    }
}
