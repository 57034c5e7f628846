package io.tenon.edge.v2.auth;

import io.tenon.api.cluster.JsonFields;
import io.tenon.api.text.JsonStrings;
import io.tenon.edge.v2.auth.V2Role.NameList;
import java.util.List;
import org.eclipse.jetty.http.HttpStatus;

/**
 * A user's record in the tree.
 *
 * @param hash of the password, by bcrypt
 */
public record V2User(String name, String hash, NameList roles) {
    static final String ROOT = "root";

    /** @throws IllegalArgumentException if the text is not a user */
    static V2User read(String json) {
        JsonFields fields = JsonFields.parse(json);
        return new V2User(fields.text("user"), fields.text("password"), NameList.read(fields, "roles"));
    }

    /** The stored form. */
    String stored() {
        return "{\"user\":" + JsonStrings.GO.quote(name) + ",\"password\":" + JsonStrings.GO.quote(hash) + ",\"roles\":" + roles.json() + "}";
    }

    /** The form in the answer to a change. */
    String told() {
        return "{\"user\":" + JsonStrings.GO.quote(name) + ",\"roles\":" + roles.json() + "}";
    }

    boolean isRoot() {
        return name.equals(ROOT) || roles.has(V2Role.ROOT);
    }

    /** Adds the role that root always has. */
    V2User complete() {
        return name.equals(ROOT) ? new V2User(name, hash, roles.with(NameList.of(List.of(V2Role.ROOT)))) : this;
    }

    /** @param newHash empty to keep the password */
    V2User changed(String newHash, NameList granted, NameList revoked) {
        if (newHash.isEmpty() && granted.isEmpty() && revoked.isEmpty()) {
            throw AuthRefusedException.of(HttpStatus.BAD_REQUEST_400, "User not updated. Use grant/revoke/password to update the user.");
        }
        revoked.list().stream().filter(role -> !roles.has(role)).findFirst().ifPresent(role -> {
            throw AuthRefusedException.conflict("Revoking ungranted role " + role + " for user " + name);
        });
        granted.list().stream().filter(roles::has).findFirst().ifPresent(role -> {
            throw AuthRefusedException.conflict("Granting duplicate role " + role + " for user " + name);
        });
        return new V2User(name, newHash.isEmpty() ? hash : newHash, roles.without(revoked).with(granted));
    }
}
