package io.tenon.corruption;

import com.google.protobuf.ByteString;
import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.auth.Auth;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerEndpoint;
import io.tenon.spi.transport.PeerRequest;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Tells other members of Tenon the digest of this one's users and roles. Thread-safe. */
@Component(service = PeerEndpoint.class, immediate = true)
public final class AuthEndpoint implements PeerEndpoint {
    static final String PATH = "/tenon/auth";
    private static final int OK = 200;

    private final Auth auth;

    @Activate
    public AuthEndpoint(@Reference(target = Slot.TARGET) Auth auth) {
        this.auth = auth;
    }

    @Override
    public List<String> paths() {
        return List.of(PATH);
    }

    /** The request has no body. */
    @Override
    public int mostBodyBytes() {
        return 1 << 10;
    }

    @Override
    public void handle(PeerRequest request, Reply<PeerAnswer> reply) {
        auth.digest(Reply.of(digest -> reply.accept(PeerAnswer.of(OK, "application/json", ByteString.copyFromUtf8(text(digest)))), reply::refuse));
    }

    static String text(Auth.AuthDigest digest) {
        return "{\"revision\":" + digest.revision() + ",\"hash\":" + digest.hash() + "}";
    }
}
