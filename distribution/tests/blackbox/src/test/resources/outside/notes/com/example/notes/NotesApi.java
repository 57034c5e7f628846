package com.example.notes;

import com.google.protobuf.ByteString;
import io.tenon.api.CallContext;
import io.tenon.spi.http.ClientKeys;
import io.tenon.spi.http.HttpApi;
import io.tenon.spi.kv.WriteCheck;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.util.Optional;
import org.osgi.framework.Bundle;
import org.osgi.framework.FrameworkUtil;

/** A REST API with no code for security, and a check that refuses the word "bad". */
public final class NotesApi implements HttpApi, WriteCheck {

    @Override
    public Response handle(Request request, ClientKeys keys) throws InterruptedException {
        ByteString key = ByteString.copyFromUtf8(request.path());
        PutRequest put = PutRequest.newBuilder().setKey(key).setValue(request.body()).build();
        return Response.text(200, switch (request.query().get("do")) {
            case "get" -> keys.range(RangeRequest.newBuilder().setKey(key).build()).getKvs(0).getValue().toStringUtf8();
            case "list" -> "keys " + keys.range(RangeRequest.newBuilder().setKey(key).setRangeEnd(ByteString.copyFromUtf8(request.path() + "~")).build())
                    .getKvsCount();
            case "put" -> "put " + keys.put(put).hasHeader();
            case "put-at-stop" -> {
                awaitStop();
                yield "put " + keys.put(put).hasHeader();
            }
            case "txn" -> "txn " + keys.txn(TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(put)).build()).getSucceeded();
            case "delete" -> "deleted " + keys.deleteRange(DeleteRangeRequest.newBuilder().setKey(key).build()).getDeleted();
            default -> throw new IllegalStateException("planted");
        });
    }

    private static void awaitStop() throws InterruptedException {
        System.out.println("a request waits for the stop");
        while (FrameworkUtil.getBundle(NotesApi.class).getState() == Bundle.ACTIVE) {
            Thread.sleep(10);
        }
        // The stop gets as far as it can without this request.
        Thread.sleep(300);
    }

    @Override
    public Optional<String> checkPut(PutRequest put, CallContext call) {
        String value = put.getValue().toStringUtf8();
        if (value.equals("error")) {
            throw new NoClassDefFoundError("planted");
        }
        return value.equals("bad") || put.getKey().toStringUtf8().startsWith("bad") ? Optional.of("bad word") : Optional.empty();
    }
}
