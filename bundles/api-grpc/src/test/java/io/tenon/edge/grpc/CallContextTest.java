package io.tenon.edge.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.tenon.api.CallContext;
import io.tenon.edge.grpc.call.CallServices;
import io.tenon.edge.grpc.call.EventLoopQueue;
import io.tenon.grpc.call.CertificateName;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Who calls, by the headers of a call and the certificate of its connection. */
class CallContextTest {

    @Test
    void certificateIdentifiesCaller() {
        assertEquals(Optional.of("root"), context("root").certificate());
        assertEquals(Optional.of(""), context("").certificate());
    }

    /** The certificate is the gateway's own, and its clients may be anybody (CVE-2018-16886). */
    @Test
    void gatewayCertificateDoesNotIdentifyCaller() {
        assertEquals(Optional.empty(), context("root", "grpcgateway-accept", "*/*").certificate());
        assertEquals(Optional.empty(), context("root", "grpcgateway-accept", "").certificate());
        CallContext withToken = context("root", "grpcgateway-accept", "*/*", "authorization", "Bearer t.1");
        assertEquals("t.1", withToken.token());
        assertEquals(Optional.empty(), withToken.certificate());
    }

    private static CallContext context(String commonName, String... headers) {
        var metadata = new Metadata();
        for (int i = 0; i < headers.length; i += 2) {
            metadata.put(Metadata.Key.of(headers[i], Metadata.ASCII_STRING_MARSHALLER), headers[i + 1]);
        }
        Attributes attributes = Attributes.newBuilder().set(CertificateName.KEY, commonName).build();
        return CallServices.context(new EventLoopQueue(ImmediateEventExecutor.INSTANCE, new EventLoopQueue.Memory()), attributes, metadata);
    }
}
