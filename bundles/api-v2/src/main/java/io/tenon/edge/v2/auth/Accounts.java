package io.tenon.edge.v2.auth;

import io.tenon.api.cluster.JsonFields;
import io.tenon.api.text.JsonStrings;
import io.tenon.edge.v2.auth.V2Role.NameList;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.eclipse.jetty.http.HttpStatus;

/** Changes users and roles, by etcd's rules. A request without effect completes its future with {@link AuthRefusedException}. */
public final class Accounts {
    private final AuthRecords records;
    private final PasswordChecker passwordChecker;

    /** The result of a change, for the answer. */
    public record Changed(boolean created, String json) {
    }

    public Accounts(AuthRecords records, PasswordChecker passwordChecker) {
        this.records = records;
        this.passwordChecker = passwordChecker;
    }

    public CompletableFuture<Boolean> isEnabled() {
        return records.here(AuthRecords.ENABLED).thenApply(value -> value.filter("true"::equals).isPresent());
    }

    public CompletableFuture<Void> enable() {
        return records.begin().thenCompose(done -> isEnabled()).thenCompose(enabled -> {
            if (enabled) {
                throw AuthRefusedException.conflict("already enabled");
            }
            return records.everywhere(AuthRecords.USERS + V2User.ROOT);
        }).thenCompose(root -> {
            if (root.isEmpty()) {
                throw AuthRefusedException.conflict("No root user available, please create one");
            }
            return records.everywhere(AuthRecords.ROLES + V2Role.GUEST);
        }).thenCompose(guest -> guest.isPresent() ? CompletableFuture.completedFuture(false)
                : records.create(AuthRecords.ROLES + V2Role.GUEST, V2Role.ofEverything(V2Role.GUEST).json()))
                .thenCompose(done -> records.replace(AuthRecords.ENABLED, "true")).thenApply(done -> null);
    }

    public CompletableFuture<Void> disable() {
        return isEnabled().thenCompose(enabled -> {
            if (!enabled) {
                throw AuthRefusedException.conflict("already disabled");
            }
            return records.replace(AuthRecords.ENABLED, "false");
        }).thenApply(done -> null);
    }

    public CompletableFuture<List<V2Role>> roles() {
        return records.all(AuthRecords.ROLES).thenApply(all -> {
            List<V2Role> roles = new ArrayList<>(all.stream().map(V2Role::read).toList());
            roles.add(V2Role.ofEverything(V2Role.ROOT));
            return roles;
        });
    }

    public CompletableFuture<V2Role> role(String name) {
        return name.equals(V2Role.ROOT) ? CompletableFuture.completedFuture(V2Role.ofEverything(name))
                : records.here(AuthRecords.ROLES + name).thenApply(record -> record.map(V2Role::read).orElseThrow(() -> noRole(name)));
    }

    public static AuthRefusedException noRole(String name) {
        return AuthRefusedException.of(HttpStatus.NOT_FOUND_404, "Role " + name + " does not exist.");
    }

    /** @param fields of the request; permissions to grant and to revoke are in separate fields */
    public CompletableFuture<Changed> putRole(String name, JsonFields fields) {
        checkRole(name);
        boolean changes = fields.has("grant") || fields.has("revoke");
        if (!changes) {
            String json = V2Role.read(fields, "permissions").json();
            return records.begin().thenCompose(done -> records.create(AuthRecords.ROLES + name, json)).thenApply(created -> {
                if (!created) {
                    throw AuthRefusedException.conflict("Role " + name + " already exists.");
                }
                return new Changed(true, json);
            });
        }
        return records.begin().thenCompose(done -> records.everywhere(AuthRecords.ROLES + name)).thenCompose(record -> {
            V2Role before = record.map(V2Role::read).orElseThrow(() -> noRole(name));
            String json = before.changed(V2Role.read(fields, "grant"), V2Role.read(fields, "revoke")).json();
            return records.replace(AuthRecords.ROLES + name, json).thenApply(done -> new Changed(false, json));
        });
    }

    public CompletableFuture<Void> deleteRole(String name) {
        checkRole(name);
        return records.begin().thenCompose(done -> records.delete(AuthRecords.ROLES + name)).thenApply(deleted -> {
            if (!deleted) {
                throw AuthRefusedException.of(HttpStatus.NOT_FOUND_404, "Role " + name + " doesn't exist.");
            }
            return null;
        });
    }

    private static void checkRole(String name) {
        if (name.equals(V2Role.ROOT)) {
            throw AuthRefusedException.of(HttpStatus.FORBIDDEN_403, "Cannot modify role root: is root role.");
        }
    }

    public CompletableFuture<List<V2User>> users() {
        return records.all(AuthRecords.USERS).thenApply(all -> all.stream().map(V2User::read).toList());
    }

    public CompletableFuture<V2User> user(String name) {
        return records.here(AuthRecords.USERS + name).thenApply(record -> record.map(V2User::read).orElseThrow(() -> noUser(name, ".")));
    }

    private static AuthRefusedException noUser(String name, String end) {
        return AuthRefusedException.of(HttpStatus.NOT_FOUND_404, "User " + name + " does not exist" + end);
    }

    public CompletableFuture<Changed> putUser(String name, JsonFields fields) {
        NameList granted = NameList.read(fields, "grant");
        NameList revoked = NameList.read(fields, "revoke");
        NameList roles = NameList.read(fields, "roles");
        String password = fields.text("password");
        if (!granted.isEmpty() || !revoked.isEmpty()) {
            return records.begin().thenCompose(done -> records.everywhere(AuthRecords.USERS + name)).thenCompose(record ->
                    change(record.map(V2User::read).orElseThrow(() -> noUser(name, ".")), password, granted, revoked));
        }
        if (!roles.isEmpty()) {
            return create(name, password, roles).thenApply(made -> new Changed(false, made.json));
        }
        return records.begin().thenCompose(done -> records.everywhere(AuthRecords.USERS + name)).thenCompose(record -> record.isEmpty()
                ? create(name, password, roles) : change(V2User.read(record.get()).complete(), password, granted, revoked));
    }

    private CompletableFuture<Changed> create(String name, String password, NameList roles) {
        if (password.isEmpty()) {
            throw AuthRefusedException.of(HttpStatus.BAD_REQUEST_400, "Cannot create user " + name + " with an empty password");
        }
        return records.begin().thenCompose(done -> passwordChecker.hash(password)).thenCompose(hash -> {
            V2User user = new V2User(name, hash, roles).complete();
            return records.create(AuthRecords.USERS + name, user.stored()).thenApply(created -> {
                if (!created) {
                    throw AuthRefusedException.conflict("User " + name + " already exists.");
                }
                return new Changed(true, user.told());
            });
        });
    }

    private CompletableFuture<Changed> change(V2User before, String password, NameList granted, NameList revoked) {
        CompletableFuture<String> hash = password.isEmpty() ? CompletableFuture.completedFuture("") : passwordChecker.hash(password);
        return hash.thenCompose(newHash -> {
            V2User user = before.changed(newHash, granted, revoked);
            return records.replace(AuthRecords.USERS + user.name(), user.stored()).thenApply(done -> new Changed(false, user.told()));
        });
    }

    public CompletableFuture<Void> deleteUser(String name) {
        return isEnabled().thenCompose(enabled -> {
            if (enabled && name.equals(V2User.ROOT)) {
                throw AuthRefusedException.of(HttpStatus.FORBIDDEN_403, "Cannot delete root user while auth is enabled.");
            }
            return records.begin();
        }).thenCompose(done -> records.delete(AuthRecords.USERS + name)).thenApply(deleted -> {
            if (!deleted) {
                throw noUser(name, "");
            }
            return null;
        });
    }

    /** A user with all details of its roles; a user without roles has none. */
    public static String json(V2User user, List<V2Role> roles) {
        String told = user.roles().list().stream().flatMap(name -> roles.stream().filter(role -> role.name().equals(name))).map(V2Role::json)
                .collect(Collectors.joining(","));
        return "{\"user\":" + JsonStrings.GO.quote(user.name()) + (told.isEmpty() ? "" : ",\"roles\":[" + told + "]") + "}";
    }

    /** The user's first role that no longer exists. */
    public static Optional<String> missing(V2User user, List<V2Role> roles) {
        return user.roles().list().stream().filter(name -> roles.stream().noneMatch(role -> role.name().equals(name))).findFirst();
    }
}
