package io.tenon.chaos.odd;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.tenon.chaos.member.MessageJson;
import io.tenon.chaos.member.EtcdFix;
import io.tenon.chaos.odd.GeneratedRequest.Form;
import io.tenon.chaos.odd.GeneratedRequest.Sender;
import io.tenon.harness.EtcdVersion;
import io.tenon.harness.ServerKind;
import io.tenon.harness.TokenSigner;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AlarmType;
import io.tenon.wire.etcdserverpb.AuthDisableRequest;
import io.tenon.wire.etcdserverpb.AuthEnableRequest;
import io.tenon.wire.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.tenon.wire.etcdserverpb.MemberAddRequest;
import io.tenon.wire.etcdserverpb.MemberUpdateRequest;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Draws the requests of one round, with their senders and the members that get them. Not thread-safe. */
final class RequestGenerator {
    /**
     * In a role of more than 12 permissions, etcd does not keep the order of those for one key (docs/differences.md). So a role has at most this many
     * before a round, and gets at most this many more.
     */
    static final int MAX_GRANTS = 6;

    private static final List<RpcMethod> BY_WEIGHT = RpcMethod.all().stream().flatMap(method -> Collections.nCopies(method.weight(), method).stream()).toList();
    private static final List<Form> FORMS = List.of(Form.GRPC, Form.GRPC, Form.GRPC, Form.GRPC, Form.GRPC, Form.GRPC, Form.ODD_GRPC, Form.ODD_GRPC,
            Form.ODD_GRPC, Form.ODD_GRPC, Form.JSON, Form.ODD_JSON, Form.ODD_JSON);
    /** The services whose requests are logged as they are. */
    private static final Set<String> LOGGING_SERVICES = Set.of("KV", "Lease", "Auth", "Cluster");
    /** Deep enough for every nested transaction of {@link WireMutations}. */
    private static final int MAX_PARSED_DEPTH = 400;

    private final SplittableRandom random;
    private final Setting setting;
    private final Round round;
    private final Map<ByteString, Integer> grants = new HashMap<>();

    /**
     * The facts that stay the same during a run.
     *
     * @param oddReceivers the programs that get odd requests
     * @param missingFixes of any member
     * @param unusedUrl    a peer URL that refuses connections
     */
    record Setting(List<ServerKind> members, Set<ServerKind> oddReceivers, EtcdVersion version, Set<EtcdFix> missingFixes, String unusedUrl) {
    }

    /** Whether authentication is enabled. */
    enum Authentication {
        OFF, ON
    }

    /** @param addedMember the id of a member that never starts, or of none */
    record Round(long seed, Authentication authentication, long addedMember) {
    }

    RequestGenerator(Setting setting, Round round) {
        random = new SplittableRandom(round.seed());
        this.setting = setting;
        this.round = round;
    }

    /** @param revision of the keyspace now; it changes numbers in the request, but not the sequence of requests */
    GeneratedRequest next(long revision) {
        return Stream.generate(() -> draw(random.split(), revision)).flatMap(Optional::stream).findFirst().orElseThrow();
    }

    /** Empty if the drawn request may go to no member. */
    private Optional<GeneratedRequest> draw(SplittableRandom source, long revision) {
        RpcMethod method = BY_WEIGHT.get(source.nextInt(BY_WEIGHT.size()));
        Form form = FORMS.get(source.nextInt(FORMS.size()));
        Message ordinary = new OrdinaryMessages(source, setting.unusedUrl(), revision, round.addedMember()).of(method.prototype());
        ByteString body = switch (form) {
            case GRPC -> ordinary.toByteString();
            case ODD_GRPC -> new WireMutations(source.split()).of(ordinary);
            case JSON -> ByteString.copyFrom(MessageJson.of(ordinary), StandardCharsets.ISO_8859_1);
            case ODD_JSON -> ByteString.copyFrom(new JsonMutations(source.split()).of(ordinary), StandardCharsets.ISO_8859_1);
        };
        // Parsers differ in the oddities that they ignore, so a member may read either of these messages.
        List<Message> readings = Stream.concat(Stream.of(ordinary), form == Form.ODD_GRPC ? parse(method, body).stream() : Stream.empty()).toList();
        if (form.isJson() && method.path().isEmpty() || readings.stream().anyMatch(this::disturbsRun) || exceedsGrants(readings.getLast())) {
            return Optional.empty();
        }
        Sender sender = needsRoot(method, form, ordinary) ? Sender.ROOT : sender(source);
        boolean etcdMay = !form.isJson() && isLogged(method) && readings.stream().noneMatch(reading -> harmsEtcd(reading, sender));
        List<Integer> receivers = IntStream.range(0, setting.members().size()).boxed().filter(index -> {
            ServerKind kind = setting.members().get(index);
            return (kind == ServerKind.TENON || etcdMay) && (!form.isOdd() || setting.oddReceivers().contains(kind));
        }).toList();
        // Half of the requests go to Tenon, however few members it has.
        ServerKind preferred = source.nextBoolean() ? ServerKind.TENON : ServerKind.ETCD;
        List<Integer> ofKind = receivers.stream().filter(index -> setting.members().get(index) == preferred).toList();
        List<Integer> choices = ofKind.isEmpty() ? receivers : ofKind;
        return choices.isEmpty() ? Optional.empty()
                : Optional.of(new GeneratedRequest(method, form, ordinary, body, sender, choices.get(source.nextInt(choices.size()))));
    }

    private static Optional<Message> parse(RpcMethod method, ByteString body) {
        CodedInputStream input = CodedInputStream.newInstance(body.toByteArray());
        input.setRecursionLimit(MAX_PARSED_DEPTH);
        try {
            return Optional.of(method.prototype().getParserForType().parseFrom(input));
        } catch (InvalidProtocolBufferException malformed) {
            return Optional.empty();
        }
    }

    private static boolean isLogged(RpcMethod method) {
        return !method.descriptor().isServerStreaming() && (LOGGING_SERVICES.contains(method.service()) || method.prototype() instanceof AlarmRequest);
    }

    /** True for valid requests whose effect the checks would take for a failure, or that change the conditions of the round. */
    private boolean disturbsRun(Message request) {
        return switch (request) {
            case AlarmRequest alarm -> alarm.getAction() == AlarmRequest.AlarmAction.ACTIVATE
                    && (alarm.getAlarm() == AlarmType.NOSPACE || alarm.getAlarm() == AlarmType.CORRUPT);
            case AuthEnableRequest _ -> round.authentication() == Authentication.OFF;
            case AuthDisableRequest _ -> round.authentication() == Authentication.ON;
            case MemberAddRequest add -> !add.getIsLearner();
            case MemberUpdateRequest update -> update.getID() == round.addedMember() && setting.missingFixes().contains(EtcdFix.LEARNERS_STAY);
            default -> false;
        };
    }

    private boolean exceedsGrants(Message request) {
        return request instanceof AuthRoleGrantPermissionRequest grant && grants.merge(grant.getNameBytes(), 1, Integer::sum) > MAX_GRANTS;
    }

    /** An old patch release applies parts of a transaction that Tenon and later releases deny. Root is never denied. */
    private boolean needsRoot(RpcMethod method, Form form, Message ordinary) {
        return round.authentication() == Authentication.ON && setting.missingFixes().contains(EtcdFix.WHOLE_TRANSACTIONS_CHECKED)
                && (method.makesTransactions() || EtcdFaults.hasUncheckedPart(ordinary) || form.isOdd() && ordinary instanceof TxnRequest);
    }

    private boolean harmsEtcd(Message request, Sender sender) {
        boolean mayBeDenied = round.authentication() == Authentication.ON && !sender.equals(Sender.ROOT);
        return EtcdFaults.harms(request, setting.version()) || mayBeDenied && EtcdFaults.harmsIfDenied(request, setting.version());
    }

    private Sender sender(SplittableRandom source) {
        int roll = source.nextInt(100);
        String user = OrdinaryMessages.USERS.get(source.nextInt(OrdinaryMessages.USERS.size()));
        if (round.authentication() == Authentication.OFF) {
            return roll < 90 ? Sender.ANONYMOUS : Sender.ROOT;
        } else if (roll < 40) {
            return Sender.ROOT;
        } else if (roll < 88) {
            return new Sender(user, TokenSigner.FUTURE_REVISION);
        } else if (roll < 94) {
            return new Sender(source.nextBoolean() ? "root" : user, 1);
        }
        // The name in a token becomes a string of the entry's header.
        return roll < 97 ? Sender.ANONYMOUS : new Sender("\\ud800", TokenSigner.FUTURE_REVISION);
    }
}
