package io.tenon.edge.grpc;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.tenon.api.CallContext;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.auth.Auth;
import io.tenon.api.proposal.Proposals;
import io.tenon.edge.grpc.call.CallServices;
import io.tenon.edge.grpc.call.Demands;
import io.tenon.edge.grpc.call.ServiceBuilder;
import io.tenon.edge.grpc.call.UnaryMethod;
import io.tenon.wire.etcdserverpb.AuthDisableRequest;
import io.tenon.wire.etcdserverpb.AuthEnableRequest;
import io.tenon.wire.etcdserverpb.AuthRoleAddRequest;
import io.tenon.wire.etcdserverpb.AuthRoleAddResponse;
import io.tenon.wire.etcdserverpb.AuthRoleDeleteRequest;
import io.tenon.wire.etcdserverpb.AuthRoleGetRequest;
import io.tenon.wire.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.tenon.wire.etcdserverpb.AuthRoleListRequest;
import io.tenon.wire.etcdserverpb.AuthRoleRevokePermissionRequest;
import io.tenon.wire.etcdserverpb.AuthStatusRequest;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserChangePasswordRequest;
import io.tenon.wire.etcdserverpb.AuthUserDeleteRequest;
import io.tenon.wire.etcdserverpb.AuthUserGetRequest;
import io.tenon.wire.etcdserverpb.AuthUserGrantRoleRequest;
import io.tenon.wire.etcdserverpb.AuthUserListRequest;
import io.tenon.wire.etcdserverpb.AuthUserRevokeRoleRequest;
import io.tenon.wire.etcdserverpb.AuthenticateRequest;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * {@code etcdserverpb.Auth}. Permissions are checked when an entry is applied, on every member alike. A client that logs in may still send an expired token.
 */
@Component(service = BindableService.class, property = "tenon.public=true")
public final class AuthService implements BindableService {
    private final CallServices calls;
    private final Auth auth;
    private final Proposals proposals;
    /** The size of the grants that have no answer yet. */
    private final AtomicLong pendingGrantBytes = new AtomicLong();

    @Activate
    public AuthService(@Reference CallServices calls, @Reference(target = Slot.TARGET) Auth auth,
                       @Reference(target = Slot.TARGET) Proposals proposals) {
        this.calls = calls;
        this.auth = auth;
        this.proposals = proposals;
    }

    @Override
    public ServerServiceDefinition bindService() {
        ServiceBuilder service = new ServiceBuilder(calls, "etcdserverpb.Auth")
                .unary(UnaryMethod.of("Authenticate", AuthenticateRequest.parser(), Demands.NOTHING, auth::authenticate))
                .unary(UnaryMethod.of("UserAdd", AuthUserAddRequest.parser(), Demands.IDENTITY, auth::userAdd))
                .unary(UnaryMethod.of("UserChangePassword", AuthUserChangePasswordRequest.parser(), Demands.IDENTITY,
                        auth::userChangePassword))
                .unary(logged("AuthEnable", AuthEnableRequest.parser(), InternalRaftRequest.Builder::setAuthEnable))
                .unary(logged("AuthDisable", AuthDisableRequest.parser(), InternalRaftRequest.Builder::setAuthDisable))
                .unary(logged("AuthStatus", AuthStatusRequest.parser(), InternalRaftRequest.Builder::setAuthStatus));
        return roles(users(service)).build();
    }

    private ServiceBuilder users(ServiceBuilder service) {
        return service
                .unary(logged("UserGet", AuthUserGetRequest.parser(), InternalRaftRequest.Builder::setAuthUserGet))
                .unary(logged("UserList", AuthUserListRequest.parser(), InternalRaftRequest.Builder::setAuthUserList))
                .unary(logged("UserDelete", AuthUserDeleteRequest.parser(), InternalRaftRequest.Builder::setAuthUserDelete))
                .unary(granting("UserGrantRole", AuthUserGrantRoleRequest.parser(), InternalRaftRequest.Builder::setAuthUserGrantRole))
                .unary(logged("UserRevokeRole", AuthUserRevokeRoleRequest.parser(), InternalRaftRequest.Builder::setAuthUserRevokeRole));
    }

    private ServiceBuilder roles(ServiceBuilder service) {
        return service
                .unary(UnaryMethod.of("RoleAdd", AuthRoleAddRequest.parser(), Demands.IDENTITY, this::addRole))
                .unary(logged("RoleGet", AuthRoleGetRequest.parser(), InternalRaftRequest.Builder::setAuthRoleGet))
                .unary(logged("RoleList", AuthRoleListRequest.parser(), InternalRaftRequest.Builder::setAuthRoleList))
                .unary(logged("RoleDelete", AuthRoleDeleteRequest.parser(), InternalRaftRequest.Builder::setAuthRoleDelete))
                .unary(granting("RoleGrantPermission", AuthRoleGrantPermissionRequest.parser(),
                        InternalRaftRequest.Builder::setAuthRoleGrantPermission))
                .unary(logged("RoleRevokePermission", AuthRoleRevokePermissionRequest.parser(),
                        InternalRaftRequest.Builder::setAuthRoleRevokePermission));
    }

    private void addRole(AuthRoleAddRequest request, CallContext context, Reply<AuthRoleAddResponse> reply) {
        if (request.getNameBytes().size() > Auth.MOST_NAME_BYTES) {
            reply.refuse(Refusals.REQUEST_IS_TOO_LARGE);
        } else {
            proposals.propose(context.entry().setAuthRoleAdd(request).build(), reply);
        }
    }

    /** A call that makes a user or role larger, and is logged if that stays within its limit. */
    private <Q extends MessageLite> UnaryMethod<Q, MessageLite> granting(String name, Parser<Q> parser,
                                                                         BiFunction<InternalRaftRequest.Builder, Q, InternalRaftRequest.Builder> body) {
        return UnaryMethod.of(name, parser, Demands.IDENTITY, (request, context, reply) -> grant(body.apply(context.entry(), request).build(), reply));
    }

    /** The check sees only applied grants. So the grants that are under way have a limit too, or many at once could make a row of any size. */
    private void grant(InternalRaftRequest entry, Reply<MessageLite> reply) {
        int sizeBytes = entry.getSerializedSize();
        long otherBytes = pendingGrantBytes.getAndAdd(sizeBytes);
        Reply<MessageLite> counted = reply.step(answer -> {
            pendingGrantBytes.addAndGet(-sizeBytes);
            reply.accept(answer);
        }, refusal -> {
            pendingGrantBytes.addAndGet(-sizeBytes);
            reply.refuse(refusal);
        });
        // A single grant that is too large gets the refusal of the check, because trying again would not help.
        if (otherBytes > 0 && otherBytes + sizeBytes > Auth.MAX_ROW_BYTES) {
            counted.refuse(Refusals.TOO_MANY_REQUESTS);
        } else {
            auth.checkGrant(entry, counted.step(checked -> proposals.propose(checked, counted)));
        }
    }

    /** A call whose request is logged unchanged, even if it only reads, as in etcd. */
    private <Q extends MessageLite> UnaryMethod<Q, MessageLite> logged(String name, Parser<Q> parser,
                                                                       BiFunction<InternalRaftRequest.Builder, Q, InternalRaftRequest.Builder> body) {
        return UnaryMethod.of(name, parser, Demands.IDENTITY,
                (request, context, reply) -> proposals.propose(body.apply(context.entry(), request).build(), reply));
    }
}
