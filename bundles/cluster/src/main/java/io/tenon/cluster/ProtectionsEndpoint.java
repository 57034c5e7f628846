package io.tenon.cluster;

import com.google.protobuf.ByteString;
import io.tenon.api.Reply;
import io.tenon.api.config.BundleFlags.Trait;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.NodeConfig;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerEndpoint;
import io.tenon.spi.transport.PeerRequest;
import java.util.List;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Serves {@link PeerEndpoint#PROTECTIONS_PATH}. Every member has this bundle, so it also answers for bundles that do not run. Thread-safe. */
@Component(service = PeerEndpoint.class)
public final class ProtectionsEndpoint implements PeerEndpoint {
    private static final int OK = 200;
    private static final int NO_SUCH_METHOD = 405;

    private final NodeConfig config;

    @Activate
    public ProtectionsEndpoint(@Reference NodeConfig config) {
        this.config = config;
    }

    @Override
    public List<String> paths() {
        return List.of(PROTECTIONS_PATH);
    }

    @Override
    public int mostBodyBytes() {
        return 0;
    }

    @Override
    public void handle(PeerRequest request, Reply<PeerAnswer> reply) {
        if (!request.method().equals("GET")) {
            reply.accept(PeerAnswer.text(NO_SUCH_METHOD, "Method Not Allowed"));
            return;
        }
        String names = DeclaredFlags.with(Trait.PROTECTS).stream().filter(flag -> DeclaredFlags.isSet(config, flag)).map(flag -> flag + "\n")
                .collect(Collectors.joining());
        reply.accept(PeerAnswer.of(OK, "text/plain; charset=utf-8", ByteString.copyFromUtf8(names)));
    }
}
