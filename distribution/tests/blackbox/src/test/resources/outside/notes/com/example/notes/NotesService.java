package com.example.notes;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import io.tenon.spi.http.ClientKeys;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.PutResponse;

/** A gRPC service with no code for security. It writes below {@code /notes/}. */
public final class NotesService implements BindableService {

    @Override
    public ServerServiceDefinition bindService() {
        var method = MethodDescriptor.newBuilder(ProtoUtils.marshaller(PutRequest.getDefaultInstance()), ProtoUtils.marshaller(PutResponse.getDefaultInstance()))
                .setType(MethodDescriptor.MethodType.UNARY).setFullMethodName("notes.Notes/Save").build();
        return ServerServiceDefinition.builder("notes.Notes").addMethod(method, ServerCalls.asyncUnaryCall((note, answer) -> {
            answer.onNext(ClientKeys.ofGrpcCall().put(note.toBuilder().setKey(ByteString.copyFromUtf8("/notes/").concat(note.getKey())).build()));
            answer.onCompleted();
        })).build();
    }
}
