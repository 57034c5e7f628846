package io.tenon.runtime.member.start;

import io.tenon.api.auth.Gate;
import io.tenon.api.config.BundleFlags.Trait;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.NodeConfig;
import io.tenon.runtime.member.bootstrap.StartRefusedException;
import java.util.Optional;

/**
 * {@code --tenon-require-auth}: ends the start if authentication is off when all start checks have passed (ADR 58). The kernel judges this itself, so that
 * the protection needs no optional bundle. Thread-safe.
 */
public record AuthRequirement(NodeConfig config, Gate gate) {

    /** Called after a linearizable read, so that the gate is current. */
    public void check() throws StartRefusedException {
        if (restartRefusal().isPresent()) {
            String remedy = DeclaredFlags.with(Trait.ENABLES_AUTH).stream().findFirst().map(flag -> "To enable authentication in the whole cluster, name a "
                    + "file with root's password by --" + flag + " (in the configuration file, if there is one). ").orElse("");
            throw new StartRefusedException("authentication is off, but --tenon-require-auth asks for it; ETCD_ROOT_PASSWORD, ETCD_ROOT_PASSWORD_FILE and "
                    + "ALLOW_NONE_AUTHENTICATION=no turn that flag on. " + remedy + "To serve without authentication, set --tenon-require-auth=false");
        }
    }

    /** Why the member must not restart by itself: after {@code auth disable}, a start would end. */
    public Optional<String> restartRefusal() {
        return config.isOn("tenon-require-auth") && gate.isOpen()
                ? Optional.of("authentication is off, so --tenon-require-auth would end the start") : Optional.empty();
    }
}
