package io.tenon.grpc.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

/** The origin of a channel, with a client port of this version and of an older one. */
class CallOriginTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();

    @Test
    void descriptionOfThePortIsKept() {
        channel.attr(CallOrigin.CHANNEL_KEY).set(CallOrigin.of(channel.remoteAddress(), "alice"));
        assertEquals("alice", CallOrigin.of(channel).certificate());
    }

    @Test
    void undescribedChannelHasOneOriginWithoutCertificate() {
        CallOrigin first = CallOrigin.of(channel);
        assertEquals("", first.certificate());
        assertSame(first, CallOrigin.of(channel));
    }
}
