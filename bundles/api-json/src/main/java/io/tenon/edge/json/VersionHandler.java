package io.tenon.edge.json;

import io.tenon.api.CallContext;
import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.cluster.Cluster;
import io.tenon.api.config.Compat;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.maintenance.Maintenance;
import io.tenon.api.text.JsonStrings;
import io.tenon.http.GetHandler;
import io.tenon.http.HttpResponses;
import io.tenon.http.RequestExecutor;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code /version}. */
@Component(service = Handler.class, property = {"tenon.http.path=/version", "tenon.public=true"})
public final class VersionHandler extends GetHandler {
    private final Compat compat;
    private final Cluster cluster;
    private final Maintenance maintenance;

    @Activate
    public VersionHandler(@Reference NodeConfig config, @Reference(target = Slot.TARGET) Cluster cluster,
                          @Reference(target = Slot.TARGET) Maintenance maintenance) {
        this.compat = config.compat();
        this.cluster = cluster;
        this.maintenance = maintenance;
    }

    @Override
    protected void get(Request request, Response response, Callback callback) {
        String versions = "\"etcdserver\":" + JsonStrings.GO.quote(compat.serverVersion()) + ",\"etcdcluster\":"
                + JsonStrings.GO.quote(cluster.clusterVersion().orElse("not_decided"));
        if (!compat.atLeast(Compat.V3_6)) {
            HttpResponses.answer(response, HttpResponses.JSON, "{" + versions + "}", callback);
            return;
        }
        Executor executor = RequestExecutor.of(request);
        Consumer<String> answer = storage -> HttpResponses.answer(response, HttpResponses.JSON,
                "{" + versions + ",\"storage\":" + JsonStrings.GO.quote(storage.isEmpty() ? "unknown" : storage) + "}", callback);
        maintenance.status(new CallContext(executor, ""),
                Reply.of(executor, status -> answer.accept(status.getStorageVersion()), refusal -> answer.accept("")));
    }
}
