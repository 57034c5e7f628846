package io.tenon.edge.v2;

import io.tenon.api.CallContext;
import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.cluster.Cluster;
import io.tenon.http.HttpResponses;
import io.tenon.http.RequestExecutor;
import io.tenon.wire.etcdserverpb.MemberListRequest;
import java.util.stream.Collectors;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code /v2/machines}: the client URLs of the members. */
@Component(service = Handler.class, property = {"tenon.http.path=/v2/machines", "tenon.public=true"})
public final class MachinesHandler extends Handler.Abstract {
    private final Cluster cluster;

    @Activate
    public MachinesHandler(@Reference(target = Slot.TARGET) Cluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) {
        if (!request.getMethod().equals("GET") && !request.getMethod().equals("HEAD")) {
            HttpResponses.methodNotAllowed(response, "GET,HEAD", callback);
            return true;
        }
        RequestExecutor executor = RequestExecutor.of(request);
        cluster.memberList(MemberListRequest.getDefaultInstance(), new CallContext(executor, ""), Reply.of(executor, list -> {
            String urls = list.getMembersList().stream().flatMap(member -> member.getClientURLsList().stream()).sorted().collect(Collectors.joining(", "));
            HttpResponses.answer(response, HttpResponses.PLAIN, urls, callback);
        }, refusal -> HttpResponses.plain(response, HttpStatus.SERVICE_UNAVAILABLE_503, refusal.text(), callback)));
        return true;
    }
}
