package io.tenon.edge.grpc;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.tenon.api.Slot;
import io.tenon.api.auth.Demand;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.kv.RangePages;
import io.tenon.edge.grpc.call.CallServices;
import io.tenon.edge.grpc.call.Demands;
import io.tenon.edge.grpc.call.RangeResponseWriter;
import io.tenon.edge.grpc.call.ResponseWriter;
import io.tenon.edge.grpc.call.ServiceBuilder;
import io.tenon.edge.grpc.call.UnaryMethod;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.TxnRequest;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code etcdserverpb.KV}. */
@Component(service = BindableService.class, property = "tenon.public=true")
public final class KvService implements BindableService {
    private final CallServices calls;
    private final KeyValues keyValues;

    @Activate
    public KvService(@Reference CallServices calls, @Reference(target = Slot.TARGET) KeyValues keyValues) {
        this.calls = calls;
        this.keyValues = keyValues;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceBuilder(calls, "etcdserverpb.KV")
                .unary(UnaryMethod.of("Range", RangeRequest.parser(), Demand::of, RangeResponseWriter::new, keyValues::range)
                        .learnerMay(RangeRequest::getSerializable).complainsFirst(keyValues::complaint).answersAtLength())
                .unary(UnaryMethod.of("RangeStream", RangeRequest.parser(), Demand::of, KvService::pagesAreNoMessage, keyValues::rangePages)
                        .complainsFirst(keyValues::complaint).answers(UnaryMethod.Length.PAGES))
                .unary(UnaryMethod.of("Put", PutRequest.parser(), Demands.IDENTITY, keyValues::put).complainsFirst(keyValues::complaint).answersAtLength())
                .unary(UnaryMethod.of("DeleteRange", DeleteRangeRequest.parser(), Demands.IDENTITY, keyValues::deleteRange)
                        .complainsFirst(keyValues::complaint).answersAtLength())
                .unary(UnaryMethod.of("Txn", TxnRequest.parser(), Demand::of, keyValues::txn).complainsFirst(keyValues::complaint).answersAtLength())
                .unary(UnaryMethod.of("Compact", CompactionRequest.parser(), Demands.ADMIN, keyValues::compact))
                .build();
    }

    private static ResponseWriter pagesAreNoMessage(RangePages pages) {
        throw new IllegalStateException("pages are sent one by one");
    }
}
