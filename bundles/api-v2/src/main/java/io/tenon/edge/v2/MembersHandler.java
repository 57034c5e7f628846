package io.tenon.edge.v2;

import io.tenon.api.CallContext;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.call.ClientCalls;
import io.tenon.api.cluster.Cluster;
import io.tenon.api.cluster.JsonFields;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.cluster.MemberJson;
import io.tenon.api.config.UrlAddress;
import io.tenon.api.text.JsonStrings;
import io.tenon.edge.v2.auth.RequestAuthorizer;
import io.tenon.http.HttpResponses;
import io.tenon.http.RequestExecutor;
import io.tenon.spi.transport.PeerBook;
import io.tenon.wire.etcdserverpb.Member;
import io.tenon.wire.etcdserverpb.MemberAddRequest;
import io.tenon.wire.etcdserverpb.MemberAddResponse;
import io.tenon.wire.etcdserverpb.MemberListRequest;
import io.tenon.wire.etcdserverpb.MemberRemoveRequest;
import io.tenon.wire.etcdserverpb.MemberRemoveResponse;
import io.tenon.wire.etcdserverpb.MemberUpdateRequest;
import io.tenon.wire.etcdserverpb.MemberUpdateResponse;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.http.MimeTypes;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code /v2/members}: the members of the v3 API, in the form of v2. */
@Component(service = Handler.class, property = {"tenon.http.path=/v2/members", "tenon.http.path=/v2/members/*", "tenon.public=true"})
public final class MembersHandler extends Handler.Abstract {
    private static final String PATH = "/v2/members";
    private static final String METHODS = "GET,POST,DELETE,PUT";

    private final Cluster cluster;
    private final PeerBook book;
    private final NodeHeaders node;
    private final RequestAuthorizer requestAuthorizer;
    private final RequestBodies bodies;
    private final ClientCalls calls;

    @Activate
    public MembersHandler(@Reference(target = Slot.TARGET) Cluster cluster, @Reference(target = Slot.TARGET) PeerBook book,
                          @Reference NodeHeaders node, @Reference RequestAuthorizer requestAuthorizer, @Reference RequestBodies bodies,
                          @Reference(target = Slot.TARGET) ClientCalls calls) {
        this.calls = calls;
        this.cluster = cluster;
        this.book = book;
        this.node = node;
        this.requestAuthorizer = requestAuthorizer;
        this.bodies = bodies;
    }

    /** A request and its response. */
    private record Exchange(Request request, Response response, Callback callback, String below) {

        RequestExecutor executor() {
            return RequestExecutor.of(request);
        }

        CallContext context() {
            return new CallContext(executor(), "");
        }

        void json(int status, String json) {
            V2Responses.json(response, status, json, callback);
        }

        void error(int status, String text) {
            V2Responses.error(response, status, text, callback);
        }
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) {
        if (!List.of(METHODS.split(",")).contains(request.getMethod())) {
            HttpResponses.methodNotAllowed(response, METHODS, callback);
            return true;
        }
        String below = Request.getPathInContext(request).substring(PATH.length()).replaceFirst("^/", "");
        var exchange = new Exchange(request, response, callback, below);
        if (request.getMethod().equals("GET")) {
            node.tellCluster(response);
            list(exchange);
            return true;
        }
        requestAuthorizer.admitAdministrator(request, admitted -> {
            if (admitted) {
                node.tellCluster(response);
                change(exchange);
            } else {
                call(exchange, below.isEmpty() ? "" : "member=" + below).deny();
                exchange.error(HttpStatus.UNAUTHORIZED_401, V2Responses.INSUFFICIENT_CREDENTIALS);
            }
        });
        return true;
    }

    private void list(Exchange exchange) {
        boolean leader = exchange.below.equals("leader");
        if (!exchange.below.isEmpty() && !leader) {
            exchange.error(HttpStatus.NOT_FOUND_404, "Not found");
            return;
        }
        cluster.memberList(MemberListRequest.getDefaultInstance(), exchange.context(), replyOf(exchange, "", list -> {
            if (!leader) {
                exchange.json(HttpStatus.OK_200, "{\"members\":" + list.getMembersList().stream().map(MembersHandler::json)
                        .collect(Collectors.joining(",", "[", "]")) + "}\n");
                return;
            }
            Optional<Member> leading = list.getMembersList().stream().filter(member -> member.getID() == node.leader()).findFirst();
            leading.ifPresentOrElse(member -> exchange.json(HttpStatus.OK_200, json(member) + "\n"),
                    () -> exchange.error(HttpStatus.SERVICE_UNAVAILABLE_503, "During election"));
        }));
    }

    private void change(Exchange exchange) {
        switch (exchange.request.getMethod()) {
            case "POST" -> withUrls(exchange, urls -> add(exchange, urls));
            case "PUT" -> withMember(exchange, id -> withUrls(exchange, urls -> update(exchange, id, urls)));
            default -> withMember(exchange, id -> remove(exchange, id));
        }
    }

    private void withMember(Exchange exchange, Consumer<Long> then) {
        if (exchange.below.isEmpty()) {
            HttpResponses.methodNotAllowed(exchange.response, "", exchange.callback);
            return;
        }
        try {
            then.accept(MemberIds.parseHex(exchange.below));
        } catch (NumberFormatException noId) {
            exchange.error(HttpStatus.NOT_FOUND_404, "No such member: " + exchange.below);
        }
    }

    private void withUrls(Exchange exchange, Consumer<List<String>> then) {
        String type = Optional.ofNullable(exchange.request.getHeaders().get(HttpHeader.CONTENT_TYPE)).orElse("");
        if (!HttpResponses.JSON.equals(MimeTypes.getContentTypeWithoutCharset(type))) {
            exchange.error(HttpStatus.UNSUPPORTED_MEDIA_TYPE_415, "Bad Content-Type " + type + ", accept " + HttpResponses.JSON);
            return;
        }
        bodies.json(exchange.request).whenComplete((body, failure) -> {
            if (failure != null) {
                exchange.error(HttpStatus.BAD_REQUEST_400, "the body cannot be read: " + failure.getMessage());
                return;
            }
            List<String> urls;
            try {
                urls = JsonFields.parse(body).texts("peerURLs").stream().map(String::strip).sorted().toList();
            } catch (IllegalArgumentException noJson) {
                exchange.error(HttpStatus.BAD_REQUEST_400, noJson.getMessage());
                return;
            }
            Optional<String> complaint = urls.isEmpty() ? Optional.of("no valid URLs given")
                    : urls.stream().map(UrlAddress::complaint).flatMap(Optional::stream).findFirst();
            complaint.ifPresentOrElse(text -> exchange.error(HttpStatus.BAD_REQUEST_400, text), () -> then.accept(urls));
        });
    }

    private void add(Exchange exchange, List<String> urls) {
        var add = MemberAddRequest.newBuilder().addAllPeerURLs(urls).build();
        Reply<MemberAddResponse> answer = replyOf(exchange, "", added -> exchange.json(HttpStatus.CREATED_201, json(added.getMember()) + "\n"));
        submit(exchange, subject(urls), answer, reply -> cluster.memberAdd(add, exchange.context(), reply));
    }

    private void update(Exchange exchange, long id, List<String> urls) {
        var update = MemberUpdateRequest.newBuilder().setID(id).addAllPeerURLs(urls).build();
        Reply<MemberUpdateResponse> answer = replyOf(exchange, MemberIds.hex(id), done -> noContent(exchange));
        submit(exchange, "member=" + MemberIds.hex(id) + " " + subject(urls), answer, reply -> cluster.memberUpdate(update, exchange.context(), reply));
    }

    private void remove(Exchange exchange, long id) {
        if (book.page().removed().contains(id)) {
            exchange.error(HttpStatus.GONE_410, "Member permanently removed: " + MemberIds.hex(id));
            return;
        }
        var remove = MemberRemoveRequest.newBuilder().setID(id).build();
        Reply<MemberRemoveResponse> answer = replyOf(exchange, MemberIds.hex(id), done -> noContent(exchange));
        submit(exchange, "member=" + MemberIds.hex(id), answer, reply -> cluster.memberRemove(remove, exchange.context(), reply));
    }

    private static void noContent(Exchange exchange) {
        exchange.response.setStatus(HttpStatus.NO_CONTENT_204);
        exchange.callback.succeeded();
    }

    /** Makes a change when the filters of calls have admitted it. */
    private <T> void submit(Exchange exchange, String subject, Reply<T> answer, Consumer<Reply<T>> change) {
        V2Call call = call(exchange, subject);
        var permission = new V2Call.Permission(then -> requestAuthorizer.admitAdministrator(exchange.request, then),
                () -> exchange.error(HttpStatus.UNAUTHORIZED_401, V2Responses.INSUFFICIENT_CREDENTIALS));
        call.admit(permission, () -> change.accept(call.ending(answer, _ -> CallOutcome.answered(0, 0)).wantedWhile(call.client())),
                refusal -> exchange.error(HttpStatus.SERVICE_UNAVAILABLE_503, refusal.text()));
    }

    private V2Call call(Exchange exchange, String subject) {
        return new V2Call(calls, exchange.request, () -> V2Call.Content.ofAdministration(switch (exchange.request.getMethod()) {
            case "POST" -> "v2 member add";
            case "PUT" -> "v2 member update";
            default -> "v2 member remove";
        }, subject));
    }

    /** A URL may contain a password. */
    private static String subject(List<String> urls) {
        return "peer-urls=" + urls.stream().map(url -> url.replaceFirst("//.*@", "//")).collect(Collectors.joining(","));
    }

    /** @param id of the member in the request */
    private static <T> Reply<T> replyOf(Exchange exchange, String id, Consumer<T> then) {
        return Reply.of(exchange.executor(), then, refusal -> {
            if (refusal.equals(Refusals.MEMBER_NOT_FOUND)) {
                exchange.error(HttpStatus.NOT_FOUND_404, "No such member: " + id);
            } else if (refusal.equals(Refusals.PEER_URLS_ALREADY_EXISTS)) {
                exchange.error(HttpStatus.CONFLICT_409, "membership: peerURL exists");
            } else if (refusal.equals(Refusals.MEMBER_ID_ALREADY_EXIST)) {
                exchange.error(HttpStatus.CONFLICT_409, "membership: ID exists");
            } else {
                exchange.error(HttpStatus.INTERNAL_SERVER_ERROR_500, "Internal Server Error");
            }
        });
    }

    private static String json(Member member) {
        StringBuilder out = new StringBuilder("{\"id\":\"").append(MemberIds.hex(member.getID())).append("\",\"name\":");
        MemberJson.appendText(out, member.getName()).append(",\"peerURLs\":");
        append(out, member.getPeerURLsList()).append(",\"clientURLs\":");
        return append(out, member.getClientURLsList()).append('}').toString();
    }

    private static StringBuilder append(StringBuilder out, List<String> texts) {
        return out.append(texts.stream().map(JsonStrings.GO::quote).collect(Collectors.joining(",", "[", "]")));
    }
}
