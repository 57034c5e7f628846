package io.tenon.members;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor.MethodType;
import io.tenon.harness.EtcdVersion;
import io.tenon.harness.RawCalls;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeRequest.SortOrder;
import io.tenon.wire.etcdserverpb.RangeRequest.SortTarget;
import io.tenon.wire.etcdserverpb.RangeResponse;
import io.tenon.wire.etcdserverpb.RangeStreamResponse;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/** The answers of each version of etcd to every combination of a range's options. {@link #LEGEND} describes the format. */
final class RangeTable {
    private static final List<String> LEGEND = List.of(
            "# Written by RecordedVersionsTest. A line has: method, sort order, sort target, limit, options | versions | 16 answers.",
            "# The bits of an answer's number, from the lowest, select the filters min_mod, max_mod, min_create and max_create_revision.",
            "# An answer has the keys, + for more, and the count. A key is a capital without its value, and has ' with its lease.",
            "# A refusal has ! and the last word of its text. If all 16 answers are equal, the line has one.");
    /** The keys in the order of their puts. No two have the same version, value, or revisions, and each sort target gives another order. */
    private static final String PUTS = "dbeacccccbbbaae";
    private static final Map<Character, String> VALUES = Map.of('a', "4", 'b', "1", 'c', "3", 'd', "5", 'e', "2");
    private static final int FILTER_COMBINATIONS = 16;
    private static final long LEASE = 9;
    private static final String RANGE = "Range";
    private static final String STREAM = "RangeStream";

    /** By a row and a version. */
    private final Map<String, String> recorded = new HashMap<>();

    /** The options of a range, apart from its filters. */
    record Row(String method, RangeRequest request) {
        @Override
        public String toString() {
            return method + " " + request.getSortOrder() + " " + request.getSortTarget() + " " + request.getLimit()
                    + (request.getKeysOnly() ? " keys_only" : "") + (request.getCountOnly() ? " count_only" : "");
        }
    }

    RangeTable(List<String> lines) {
        for (String line : lines.stream().filter(text -> !text.startsWith("#")).toList()) {
            String[] columns = line.split(" \\| ");
            for (String version : columns[1].split(" ")) {
                recorded.put(columns[0] + " " + version, columns[2]);
            }
        }
    }

    /** The limits are none, one that cuts the answer, and the number of keys. */
    static List<Row> rows() {
        List<Row> rows = new ArrayList<>();
        RangeRequest.Builder request = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).setRangeEnd(ByteString.copyFromUtf8("f"));
        for (String method : List.of(RANGE, STREAM)) {
            for (int order = 0; order <= SortOrder.DESCEND_VALUE; order++) {
                for (int target = 0; target <= SortTarget.VALUE_VALUE; target++) {
                    for (int limit : List.of(0, 2, VALUES.size())) {
                        for (int options = 0; options < 4; options++) {
                            rows.add(new Row(method, request.setSortOrderValue(order).setSortTargetValue(target).setLimit(limit).setKeysOnly(options % 2 == 1)
                                    .setCountOnly(options >= 2).build()));
                        }
                    }
                }
            }
        }
        return rows;
    }

    /** Puts the keys into an empty keyspace. */
    static void fill(RawCalls member) {
        succeed(member, "Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(10_000).build());
        for (int i = 0; i < PUTS.length(); i++) {
            char key = PUTS.charAt(i);
            succeed(member, "KV/Put", PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(String.valueOf(key)))
                    .setValue(ByteString.copyFromUtf8(VALUES.get(key))).setLease(key == 'b' ? LEASE : 0).build());
        }
    }

    private static void succeed(RawCalls member, String method, Message request) {
        RawCalls.Reply reply = member.call(method, request, "");
        if (!reply.isOk()) {
            throw new AssertionError(method + ": " + reply.verdict());
        }
    }

    /** The answers for all combinations of filters. Each filter removes other keys. */
    static String ask(RawCalls member, Row row) {
        List<String> answers = IntStream.range(0, FILTER_COMBINATIONS).mapToObj(filters -> row.request().toBuilder()
                .setMinModRevision((filters & 1) * 10L).setMaxModRevision((filters >> 1 & 1) * 15L)
                .setMinCreateRevision((filters >> 2 & 1) * 4L).setMaxCreateRevision((filters >> 3 & 1) * 5L).build())
                // Concurrent calls share their system calls.
                .gather(Gatherers.mapConcurrent(FILTER_COMBINATIONS, request -> member.call(MethodType.SERVER_STREAMING, "KV/" + row.method(), request, "")))
                .map(reply -> describe(row, reply)).toList();
        return answers.stream().distinct().count() == 1 ? answers.getFirst() : String.join(" ", answers);
    }

    private static String describe(Row row, RawCalls.Reply reply) {
        if (!reply.isOk()) {
            return "!" + reply.verdict().substring(reply.verdict().lastIndexOf(' ') + 1);
        }
        RangeResponse.Builder merged = RangeResponse.newBuilder();
        try {
            for (byte[] message : reply.messages()) {
                merged.mergeFrom(row.method().equals(STREAM) ? RangeStreamResponse.parseFrom(message).getRangeResponse() : RangeResponse.parseFrom(message));
            }
        } catch (InvalidProtocolBufferException unreadable) {
            throw new AssertionError(row.toString(), unreadable);
        }
        return merged.getKvsList().stream().map(RangeTable::describe).collect(Collectors.joining()) + (merged.getMore() ? "+" : "") + merged.getCount();
    }

    private static String describe(KeyValue found) {
        char key = (char) found.getKey().byteAt(0);
        return (found.getValue().isEmpty() ? Character.toUpperCase(key) : key) + (found.getLease() == LEASE ? "'" : "");
    }

    /** The answers of etcd, with the differences that Tenon intends (docs/differences.md). */
    String expected(Row row, EtcdVersion version) {
        // Tenon serves RangeStream in every version.
        String etcd = recorded.get(row + " " + (row.method().equals(STREAM) && !version.atLeast(EtcdVersion.V3_7) ? EtcdVersion.V3_7 : version));
        RangeRequest request = row.request();
        // Without a sort order, etcd sorts only the first keys. Tenon sorts all, as etcd does for an ascending order.
        boolean sortsAll = request.getSortOrder() == SortOrder.NONE && request.getSortTarget() != SortTarget.KEY && request.getLimit() > 0;
        if (sortsAll && !etcd.startsWith("!")) {
            // Filters make etcd sort all keys, so only the first answer differs.
            String ascending = recorded.get(new Row(RANGE, request.toBuilder().setSortOrder(SortOrder.ASCEND).build()) + " " + version);
            etcd = etcd.replaceFirst("^\\S+", ascending.split(" ")[0]);
        }
        // From 3.7 on, etcd omits the lease with keys_only.
        return etcd.replaceAll("B'?", "B'");
    }

    /** The lines of this table, with these answers for one version of etcd. They are in the order of {@link #rows}. */
    List<String> with(EtcdVersion asked, List<String> answers) {
        List<String> lines = new ArrayList<>(LEGEND);
        List<Row> rows = rows();
        for (int i = 0; i < rows.size(); i++) {
            Row row = rows.get(i);
            Map<String, String> versionsByAnswer = new LinkedHashMap<>();
            for (EtcdVersion version : EtcdVersion.values()) {
                String answer = version == asked ? answers.get(i) : recorded.get(row + " " + version);
                if (answer != null && (row.method().equals(RANGE) || version.atLeast(EtcdVersion.V3_7))) {
                    versionsByAnswer.merge(answer, version.toString(), (some, more) -> some + " " + more);
                }
            }
            versionsByAnswer.forEach((answer, versions) -> lines.add(row + " | " + versions + " | " + answer));
        }
        return lines;
    }
}
