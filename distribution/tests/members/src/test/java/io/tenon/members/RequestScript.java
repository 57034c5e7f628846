package io.tenon.members;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.tenon.harness.EtcdVersion;
import io.tenon.harness.RawCalls;
import io.tenon.harness.TokenSigner;
import io.tenon.wire.etcdserverpb.AuthStatusRequest;
import io.tenon.wire.etcdserverpb.AuthStatusResponse;
import io.tenon.wire.etcdserverpb.RpcProto;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Requests to a new cluster of one member, with the answers of each version of etcd. The head of {@code versions/requests.txt} describes the format. */
final class RequestScript {
    private static final Pattern REQUEST = Pattern.compile("(?:(\\w+)> )?(\\w+) ?(?:hex (\\w+)|(.*))");
    private static final Pattern ANSWER = Pattern.compile(" {2}(tenon )?((?:3\\.\\d+ ?)+): (.*)");
    /** These depend on the addresses of the member, and on its elections. */
    private static final Set<String> OMITTED_FIELDS = Set.of("cluster_id", "member_id", "raft_term");

    private final List<Step> steps = new ArrayList<>();

    /**
     * @param comments the lines before the request
     * @param answers  the lines after it
     */
    private record Step(List<String> comments, String request, List<String> answers) {
        /** @param prefix of the line */
        Optional<String> answer(String prefix, EtcdVersion version) {
            return answers.stream().filter(line -> line.startsWith("  " + prefix)).map(line -> match(ANSWER, line))
                    .filter(line -> List.of(line.group(2).split(" ")).contains(version.toString())).map(line -> line.group(3)).findFirst();
        }
    }

    RequestScript(List<String> lines) {
        List<String> comments = new ArrayList<>();
        for (String line : lines) {
            if (line.isBlank() || line.startsWith("#")) {
                comments.add(line);
            } else if (line.startsWith(" ")) {
                steps.getLast().answers().add(line);
            } else {
                steps.add(new Step(List.copyOf(comments), line, new ArrayList<>()));
                comments.clear();
            }
        }
    }

    private static Matcher match(Pattern pattern, String line) {
        Matcher parts = pattern.matcher(line);
        if (!parts.matches()) {
            throw new IllegalArgumentException("malformed line: " + line);
        }
        return parts;
    }

    /** Sends all requests, and returns their answers. */
    List<String> run(RawCalls member) {
        return steps.stream().map(step -> send(member, match(REQUEST, step.request()))).toList();
    }

    private static String send(RawCalls member, Matcher request) {
        MethodDescriptor method = RpcProto.getDescriptor().getServices().stream().flatMap(service -> service.getMethods().stream())
                .filter(one -> one.getName().equals(request.group(2))).findFirst().orElseThrow(() -> new IllegalArgumentException(request.group()));
        String user = Optional.ofNullable(request.group(1)).orElse("");
        try {
            RawCalls.Reply reply = member.call(method.isServerStreaming() ? MethodType.SERVER_STREAMING : MethodType.UNARY,
                    method.getService().getName() + "/" + method.getName(), body(method, request), token(member, user));
            if (!reply.isOk()) {
                // The text of a decoding error is that of the protobuf library.
                return reply.code() == Status.Code.INTERNAL ? reply.code().name() : reply.verdict();
            }
            DynamicMessage.Builder merged = DynamicMessage.newBuilder(method.getOutputType());
            for (byte[] message : reply.messages()) {
                merged.mergeFrom(message);
            }
            return ("OK " + TextFormat.printer().emittingSingleLine(true).printToString(comparable(merged.build()))).strip();
        } catch (InvalidProtocolBufferException | TextFormat.ParseException malformed) {
            throw new AssertionError(request.group(), malformed);
        }
    }

    private static String token(RawCalls member, String user) throws InvalidProtocolBufferException {
        if (user.isEmpty() || user.equals("invalid")) {
            return user;
        }
        RawCalls.Reply status = member.call("Auth/AuthStatus", AuthStatusRequest.getDefaultInstance(), TokenSigner.token("root", TokenSigner.FUTURE_REVISION));
        return TokenSigner.token(user, AuthStatusResponse.parseFrom(status.first()).getAuthRevision());
    }

    private static byte[] body(MethodDescriptor method, Matcher request) throws TextFormat.ParseException {
        if (request.group(3) != null) {
            return HexFormat.of().parseHex(request.group(3));
        }
        DynamicMessage.Builder message = DynamicMessage.newBuilder(method.getInputType());
        TextFormat.merge(request.group(4), message);
        return message.build().toByteArray();
    }

    private static Message comparable(Message message) {
        Message.Builder result = message.toBuilder();
        message.getAllFields().forEach((field, value) -> {
            if (OMITTED_FIELDS.contains(field.getName())) {
                result.clearField(field);
            } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                result.setField(field, value instanceof List<?> all ? all.stream().map(one -> comparable((Message) one)).toList()
                        : comparable((Message) value));
            }
        });
        return result.build();
    }

    /** Describes each answer of Tenon that is not the expected one. */
    List<String> differences(EtcdVersion version, List<String> answers) {
        List<String> differences = new ArrayList<>();
        for (int i = 0; i < steps.size(); i++) {
            Step step = steps.get(i);
            String expected = step.answer("tenon", version).or(() -> step.answer("3", version)).orElse("no recorded answer");
            if (!expected.equals(answers.get(i))) {
                differences.add(step.request() + "\n  expected: " + expected + "\n  Tenon:    " + answers.get(i));
            }
        }
        return differences;
    }

    /** The lines of this script, with these answers for one version of etcd. */
    List<String> with(EtcdVersion asked, List<String> answers) {
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < steps.size(); i++) {
            Step step = steps.get(i);
            Map<String, String> versionsByAnswer = new LinkedHashMap<>();
            for (EtcdVersion version : EtcdVersion.values()) {
                (version == asked ? Optional.of(answers.get(i)) : step.answer("3", version))
                        .ifPresent(answer -> versionsByAnswer.merge(answer, version.toString(), (some, more) -> some + " " + more));
            }
            Stream.concat(step.comments().stream(), Stream.of(step.request())).forEach(lines::add);
            versionsByAnswer.forEach((answer, versions) -> lines.add("  " + versions + ": " + answer));
            step.answers().stream().filter(line -> line.startsWith("  tenon")).forEach(lines::add);
        }
        return lines;
    }
}
