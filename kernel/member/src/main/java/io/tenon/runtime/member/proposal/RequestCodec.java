package io.tenon.runtime.member.proposal;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.tenon.api.config.Compat;
import io.tenon.spi.state.RequestKind;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.Request;
import io.tenon.wire.etcdserverpb.RequestHeader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The payload of a log entry: an InternalRaftRequest with a header, or, below compat 3.6, a raw v2 Request. The header is appended to the
 * body by hand, so that a request is serialised once and never rebuilt.
 */
public final class RequestCodec {
    private static final int HEADER_TAG = InternalRaftRequest.HEADER_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final int ID_TAG = 1 << 3 | WireFormat.WIRETYPE_VARINT;
    /**
     * Values of a v2 field that are not a message but the method of a raw Request. A Request looks like an InternalRaftRequest whose field v2
     * holds the method, and a lenient parser takes it for one.
     */
    private static final Set<String> V2_METHODS = Set.of("GET", "PUT", "POST", "DELETE", "QGET", "SYNC", "HEAD");

    /** Limit of nested messages; higher than that of any edge, so that every logged request can be applied. */
    private static final int MOST_LEVELS = 1000;
    /** The most frequent ones come first. */
    private static final List<Body> BODIES = List.of(new Body(InternalRaftRequest::hasPut, RequestKind.PUT),
            new Body(InternalRaftRequest::hasTxn, RequestKind.TXN), new Body(InternalRaftRequest::hasDeleteRange, RequestKind.DELETE_RANGE),
            new Body(InternalRaftRequest::hasLeaseGrant, RequestKind.LEASE_GRANT), new Body(InternalRaftRequest::hasLeaseRevoke, RequestKind.LEASE_REVOKE),
            new Body(InternalRaftRequest::hasRange, RequestKind.RANGE), new Body(InternalRaftRequest::hasCompaction, RequestKind.COMPACTION),
            new Body(InternalRaftRequest::hasLeaseCheckpoint, RequestKind.LEASE_CHECKPOINT), new Body(InternalRaftRequest::hasAlarm, RequestKind.ALARM),
            new Body(InternalRaftRequest::hasV2, RequestKind.V2), new Body(InternalRaftRequest::hasClusterVersionSet, RequestKind.CLUSTER_VERSION_SET),
            new Body(InternalRaftRequest::hasClusterMemberAttrSet, RequestKind.CLUSTER_MEMBER_ATTR_SET),
            new Body(InternalRaftRequest::hasDowngradeInfoSet, RequestKind.DOWNGRADE_INFO_SET), new Body(RequestCodec::isAuth, RequestKind.AUTH));

    private final boolean rawV2;

    private record Body(Predicate<InternalRaftRequest> isIn, RequestKind kind) {
    }

    public RequestCodec(Compat compat) {
        rawV2 = !compat.atLeast(Compat.V3_6);
    }

    /** @param request one body, and perhaps a header that names a user */
    public ByteString encode(InternalRaftRequest request, long id) {
        if (rawV2 && request.hasV2()) {
            return everyField(request.getV2(), id).toByteString();
        }
        if (request.hasHeader()) {
            return request.toBuilder().setHeader(request.getHeader().toBuilder().setID(id)).build().toByteString();
        }
        int idSize = CodedOutputStream.computeUInt64Size(1, id);
        byte[] bytes = new byte[request.getSerializedSize() + CodedOutputStream.computeUInt32SizeNoTag(HEADER_TAG) + 1 + idSize];
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            request.writeTo(out);
            out.writeUInt32NoTag(HEADER_TAG);
            out.writeUInt32NoTag(idSize);
            out.writeUInt64(1, id);
            out.checkNoSpaceLeft();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    /** etcd writes these fields even when they are zero. */
    private static Request everyField(Request request, long id) {
        return request.toBuilder().setID(id).setMethod(request.getMethod()).setPath(request.getPath()).setVal(request.getVal())
                .setDir(request.getDir()).setPrevValue(request.getPrevValue()).setPrevIndex(request.getPrevIndex())
                .setExpiration(request.getExpiration()).setWait(request.getWait()).setSince(request.getSince())
                .setRecursive(request.getRecursive()).setSorted(request.getSorted()).setQuorum(request.getQuorum())
                .setTime(request.getTime()).setStream(request.getStream()).build();
    }

    /** The id of the request in an entry without parsing it; 0 when it has none. Skips over the body. */
    public static long idOf(ByteString data) {
        CodedInputStream in = data.newCodedInput();
        try {
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                if (tag == ID_TAG) {
                    return in.readUInt64();
                }
                if (tag == HEADER_TAG) {
                    return idOfHeader(in);
                }
                if (!in.skipField(tag)) {
                    return 0;
                }
            }
            return 0;
        } catch (IOException notOurs) {
            // Not written by this member, so no request waits for it; parse() reports the error.
            return 0;
        }
    }

    /** Whether the name of an entry's user is valid UTF-8. Skips over the body, which comes first; false for other bytes. */
    public static boolean hasUtf8User(ByteString data) {
        CodedInputStream in = data.newCodedInput();
        try {
            return in.skipField(in.readTag()) && in.readTag() == HEADER_TAG && RequestHeader.parseFrom(in.readBytes()).getUsernameBytes().isValidUtf8();
        } catch (IOException unreadable) {
            // parse() reports the error.
            return false;
        }
    }

    private static long idOfHeader(CodedInputStream in) throws IOException {
        in.readUInt32();
        return in.readTag() == ID_TAG ? in.readUInt64() : 0;
    }

    /**
     * Reads an entry's payload; a raw v2 Request comes back in the field v2.
     *
     * @throws UnreadableRequestException the bytes are neither of the two
     */
    public static InternalRaftRequest parse(ByteString data) {
        try {
            return looksLikeV2(data) ? v2(Request.parseFrom(data)) : parseInternal(data);
        } catch (InvalidProtocolBufferException notInternal) {
            return parseV2(data, notInternal);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private static InternalRaftRequest v2(Request request) {
        return InternalRaftRequest.newBuilder().setV2(request).build();
    }

    /**
     * Entries of etcd up to 3.5 may be raw v2 requests that do not parse as an InternalRaftRequest. They always name a method. An entry
     * without one must not be skipped: members that can read it would apply it.
     */
    private static InternalRaftRequest parseV2(ByteString data, InvalidProtocolBufferException notInternal) {
        try {
            Request request = Request.parseFrom(data);
            if (request.hasMethod()) {
                return v2(request);
            }
        } catch (InvalidProtocolBufferException neither) {
            notInternal.addSuppressed(neither);
        }
        throw new UnreadableRequestException("log entry of " + data.size() + " bytes is not a request: " + notInternal.getMessage(), notInternal);
    }

    private static InternalRaftRequest parseInternal(ByteString data) throws IOException {
        CodedInputStream in = withoutOddFields(data, InternalRaftRequest.getDescriptor(), 0).newCodedInput();
        in.setRecursionLimit(MOST_LEVELS);
        InternalRaftRequest request = InternalRaftRequest.parser().parseFrom(in);
        in.checkLastTagWas(0);
        if (request.getUnknownFields().asMap().keySet().stream().anyMatch(number -> InternalRaftRequest.getDescriptor().findFieldByNumber(number) != null)) {
            throw new InvalidProtocolBufferException("a field is of another type, which Go's parser refuses and this one skips");
        }
        return request;
    }

    /**
     * etcd logs the unknown fields of a client's request. Java would take one whose tag has more than 32 bits for a known field, and refuses groups that are
     * too deep or end with another number. Returns the same object if there are none of these.
     */
    private static ByteString withoutOddFields(ByteString data, Descriptor type, int level) throws IOException {
        CodedInputStream in = data.newCodedInput();
        ByteString changed = ByteString.EMPTY;
        int copiedBytes = 0;
        while (!in.isAtEnd() && level < MOST_LEVELS) {
            int start = in.getTotalBytesRead();
            long tag = in.readRawVarint64();
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber((int) tag));
            Optional<ByteString> replacement = Optional.empty();
            if (level > 0 && (tag >>> Integer.SIZE != 0 || WireFormat.getTagWireType((int) tag) == WireFormat.WIRETYPE_START_GROUP)) {
                skipValue(in, tag);
                replacement = Optional.of(ByteString.EMPTY);
            } else if (field != null && field.getType() == FieldDescriptor.Type.MESSAGE
                    && WireFormat.getTagWireType((int) tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                int sizeBytes = in.readRawVarint32();
                in.skipRawBytes(sizeBytes);
                int end = in.getTotalBytesRead();
                ByteString inner = withoutOddFields(data.substring(end - sizeBytes, end), field.getMessageType(), level + 1);
                replacement = inner.size() == sizeBytes ? replacement : Optional.of(UnknownFieldSet.newBuilder()
                        .addField(field.getNumber(), UnknownFieldSet.Field.newBuilder().addLengthDelimited(inner).build()).build().toByteString());
            } else {
                skipValue(in, tag);
            }
            if (replacement.isPresent()) {
                changed = changed.concat(data.substring(copiedBytes, start)).concat(replacement.get());
                copiedBytes = in.getTotalBytesRead();
            }
        }
        return copiedBytes == 0 ? data : changed.concat(data.substring(copiedBytes));
    }

    /** As Go does: it counts the beginnings and ends of groups, whatever their numbers are. */
    private static void skipValue(CodedInputStream in, long firstTag) throws IOException {
        int depth = 0;
        for (long tag = firstTag; true; tag = in.readRawVarint64()) {
            switch (WireFormat.getTagWireType((int) tag)) {
                case WireFormat.WIRETYPE_START_GROUP -> depth++;
                case WireFormat.WIRETYPE_END_GROUP -> depth--;
                default -> in.skipField((int) tag);
            }
            if (depth <= 0) {
                return;
            }
        }
    }

    private static boolean looksLikeV2(ByteString data) throws IOException {
        CodedInputStream in = data.newCodedInput();
        int tag = in.readTag();
        if (tag == ID_TAG) {
            in.readUInt64();
            tag = in.readTag();
        }
        return tag == (Request.METHOD_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED)
                && V2_METHODS.contains(in.readBytes().toStringUtf8());
    }

    /** Empty if the request has no body that this version knows. */
    public static Optional<RequestKind> kindOf(InternalRaftRequest request) {
        for (Body body : BODIES) {
            if (body.isIn.test(request)) {
                return Optional.of(body.kind);
            }
        }
        return Optional.empty();
    }

    private static boolean isAuth(InternalRaftRequest request) {
        return request.getAllFields().keySet().stream().anyMatch(field -> field.getName().startsWith("auth"));
    }

    /** The payload of a log entry is not a request of any known version. */
    public static final class UnreadableRequestException extends IllegalStateException {
        private static final long serialVersionUID = 1L;

        UnreadableRequestException(String message, Throwable cause) {
            super(message, cause);
        }
    }
}
