package io.tenon.chaos.odd;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.StatusRuntimeException;
import io.tenon.wire.authpb.User;
import io.tenon.wire.etcdserverpb.AlarmMember;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AlarmResponse;
import io.tenon.wire.etcdserverpb.AuthStatusRequest;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.HashKVRequest;
import io.tenon.wire.etcdserverpb.HashKVResponse;
import io.tenon.wire.etcdserverpb.MemberListRequest;
import io.tenon.wire.etcdserverpb.MemberListResponse;
import io.tenon.wire.etcdserverpb.PutRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Checks that all members run, that no alarm is raised, and that they have the same hashes, users, roles, leases and lists of members. */
final class ClusterCheck {
    /** Leases expire and abandoned locks are released while members are asked, so only a difference that lasts this long counts. */
    private static final Duration AGREEMENT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(50);
    private static final int MIN_ATTEMPTS = 3;
    private static final int MAX_SHOWN_CHARACTERS = 300;
    private static final Set<String> BUCKETS = Set.of("auth", "authUsers", "authRoles", "lease");
    private static final ByteString MARK = ByteString.copyFromUtf8("mark");
    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);
    private static final ByteString NO_PASSWORD = ByteString.fromHex("0801");

    private final List<MemberEdges> members;

    ClusterCheck(List<MemberEdges> members) {
        this.members = members;
    }

    /** Describes the members that have ended, if any. */
    Optional<String> ended() {
        return members.stream().filter(member -> !member.process().isAlive()).map(member -> member + " has ended; see " + member.process().logFile())
                .reduce((some, more) -> some + "\n" + more);
    }

    /** Describes the first lasting failure, if any. */
    Optional<String> failure() throws InterruptedException {
        long untilNanos = System.nanoTime() + AGREEMENT_TIMEOUT.toNanos();
        for (int attempts = 1; true; attempts++) {
            Optional<String> found = ended().or(this::look);
            if (found.isEmpty() || ended().isPresent() || attempts >= MIN_ATTEMPTS && System.nanoTime() - untilNanos > 0) {
                return ended().or(() -> found);
            }
            Thread.sleep(RETRY_PAUSE);
        }
    }

    private Optional<String> look() {
        try {
            List<AlarmMember> alarms = members.getFirst().ask("Maintenance/Alarm", AlarmRequest.getDefaultInstance(), AlarmResponse.parser()).getAlarmsList();
            if (!alarms.isEmpty()) {
                return Optional.of("alarms are raised: " + alarms.toString().replace('\n', ' '));
            }
            // A revision of its own, because HashKV answers for the revision of a compaction with that compaction's hash.
            long revision = members.getFirst().tell("KV/Put", PutRequest.newBuilder().setKey(MARK).build());
            return difference(member -> facts(member, revision)).or(() -> compactionDifference(hash(members.getFirst(), revision).getCompactRevision()));
        } catch (StatusRuntimeException refused) {
            return Optional.of(refused.getMessage());
        }
    }

    private static List<String> facts(MemberEdges member, long revision) {
        HashKVResponse hash = hash(member, revision);
        List<String> facts = member.rows(BUCKETS).stream().map(ClusterCheck::withKnownOptions).collect(Collectors.toCollection(ArrayList::new));
        facts.add("hash " + Integer.toHexString(hash.getHash()) + " at revision " + revision + ", compacted " + hash.getCompactRevision());
        member.ask("Cluster/MemberList", MemberListRequest.getDefaultInstance(), MemberListResponse.parser()).getMembersList()
                .forEach(listed -> facts.add("member " + listed.toString().replace('\n', ' ')));
        return facts;
    }

    /** etcd stores unknown fields of a user's options that Tenon drops ({@code docs/differences.md}). They follow the one known field. */
    private static String withKnownOptions(String row) {
        if (!row.startsWith("authUsers ")) {
            return row;
        }
        int valueStart = row.lastIndexOf(' ') + 1;
        try {
            UnknownFieldSet user = UnknownFieldSet.parseFrom(HexFormat.of().parseHex(row.substring(valueStart)));
            List<ByteString> options = user.getField(User.OPTIONS_FIELD_NUMBER).getLengthDelimitedList();
            return row.substring(0, valueStart) + HexFormat.of().formatHex(user.toBuilder().clearField(User.OPTIONS_FIELD_NUMBER).build().toByteArray())
                    + " no_password " + options.stream().map(stored -> stored.startsWith(NO_PASSWORD)).toList();
        } catch (InvalidProtocolBufferException unreadable) {
            throw new IllegalStateException("a stored user cannot be read: " + row, unreadable);
        }
    }

    /** The status of authentication is logged, so the member applies all earlier entries first. */
    private static HashKVResponse hash(MemberEdges member, long revision) {
        member.tell("Auth/AuthStatus", AuthStatusRequest.getDefaultInstance());
        return member.ask("Maintenance/HashKV", HashKVRequest.newBuilder().setRevision(revision).build(), HashKVResponse.parser());
    }

    /** Names for each member the facts that not all members have. */
    private Optional<String> difference(Function<MemberEdges, List<String>> question) {
        Map<MemberEdges, List<String>> answers = new LinkedHashMap<>();
        members.forEach(member -> answers.put(member, question.apply(member)));
        Set<String> shared = new HashSet<>(answers.get(members.getFirst()));
        answers.values().forEach(facts -> shared.retainAll(new HashSet<>(facts)));
        if (answers.values().stream().allMatch(shared::containsAll)) {
            return Optional.empty();
        }
        return Optional.of(members.stream().map(member -> member + ": " + answers.get(member).stream().filter(fact -> !shared.contains(fact))
                .map(fact -> fact.substring(0, Math.min(fact.length(), MAX_SHOWN_CHARACTERS))).toList())
                .collect(Collectors.joining("\n  ", "members differ:\n  ", "")));
    }

    /**
     * Compares the hashes of a compaction by the rule of etcd's own check: only hashes with the same previous compaction. A member keeps no hash of a
     * compaction that began before the previous one had ended, and then computes another kind.
     */
    private Optional<String> compactionDifference(long compaction) {
        if (compaction <= 0) {
            return Optional.empty();
        }
        Map<MemberEdges, HashKVResponse> hashes = new LinkedHashMap<>();
        members.forEach(member -> hashes.put(member, hash(member, compaction)));
        boolean differ = hashes.values().stream().anyMatch(one -> hashes.values().stream()
                .anyMatch(other -> one.getCompactRevision() == other.getCompactRevision() && one.getHash() != other.getHash()));
        return !differ ? Optional.empty() : Optional.of(members.stream()
                .map(member -> member + ": " + Integer.toHexString(hashes.get(member).getHash()) + " since " + hashes.get(member).getCompactRevision())
                .collect(Collectors.joining("\n  ", "hashes of the compaction at revision " + compaction + " differ:\n  ", "")));
    }

    /** Compacts, deletes all keys, and compacts at the revision of that deletion. The next check compares the hashes of this compaction. */
    void compactToEmptyKeyspace() {
        members.getFirst().tell("KV/Put", PutRequest.newBuilder().setKey(MARK).build());
        compact(members.getFirst().tell("KV/Put", PutRequest.newBuilder().setKey(MARK).build()));
        compact(members.getFirst().tell("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build()));
    }

    /** The other members refuse the repeated request, but etcd does so only when its compaction has ended. */
    private void compact(long revision) {
        CompactionRequest request = CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build();
        members.getLast().tell("KV/Compact", request);
        members.forEach(member -> member.attempt("KV/Compact", request));
    }
}
