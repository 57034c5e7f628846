package io.tenon.edge.v2.auth;

import io.tenon.api.cluster.JsonFields;
import io.tenon.api.text.JsonStrings;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The permissions of a role.
 *
 * @param read  patterns of keys: a path, or the beginning of paths followed by a star
 * @param write likewise
 */
public record V2Role(String name, NameList read, NameList write) {
    static final String ROOT = "root";
    static final String GUEST = "guest";
    private static final NameList EVERYTHING = NameList.of(List.of("/*"));

    static V2Role ofEverything(String name) {
        return new V2Role(name, EVERYTHING, EVERYTHING);
    }

    /** @throws IllegalArgumentException if the text is not a role */
    static V2Role read(String json) {
        return read(JsonFields.parse(json), "permissions");
    }

    /** @param permissions name of the field with the permissions */
    static V2Role read(JsonFields fields, String permissions) {
        Optional<JsonFields> keys = fields.object(permissions).flatMap(given -> given.object("kv"));
        return new V2Role(fields.text("role"), keys.map(given -> NameList.read(given, "read")).orElse(NameList.NULL),
                keys.map(given -> NameList.read(given, "write")).orElse(NameList.NULL));
    }

    public String json() {
        return "{\"role\":" + JsonStrings.GO.quote(name) + ",\"permissions\":{\"kv\":{\"read\":" + read.json() + ",\"write\":" + write.json() + "}}}";
    }

    /** The access that a request needs. */
    enum Access { READ, WRITE }

    /** @param below true if the request includes everything whose path begins with the key */
    boolean allows(Access access, String key, boolean below) {
        return (access == Access.READ ? read : write).list().stream().anyMatch(pattern -> pattern.endsWith("*")
                ? key.startsWith(pattern.substring(0, pattern.length() - 1)) : !below && pattern.equals(key));
    }

    /** This role after granting and revoking permissions. */
    V2Role changed(V2Role granted, V2Role revoked) {
        granted.read.list().stream().filter(read::has).findFirst().ifPresent(pattern -> {
            throw AuthRefusedException.conflict("Granting duplicate read permission " + pattern);
        });
        granted.write.list().stream().filter(write::has).findFirst().ifPresent(pattern -> {
            throw AuthRefusedException.conflict("Granting duplicate write permission " + pattern);
        });
        V2Role next = new V2Role(name, read.with(granted.read).without(revoked.read), write.with(granted.write).without(revoked.write));
        if (next.read.list().equals(read.list()) && next.write.list().equals(write.list())) {
            throw AuthRefusedException.of(400, "Role not updated. Use grant/revoke to update the role.");
        }
        return next;
    }

    /**
     * Names of roles or patterns of keys, in order.
     *
     * @param all empty for JSON's null, which etcd distinguishes from an empty list
     */
    record NameList(Optional<List<String>> all) {
        static final NameList NULL = new NameList(Optional.empty());

        static NameList of(List<String> names) {
            return new NameList(Optional.of(names.stream().sorted().distinct().toList()));
        }

        /** Reads a field of an object; an absent one counts as null. */
        static NameList read(JsonFields fields, String name) {
            return fields.has(name) ? of(fields.texts(name)) : NULL;
        }

        List<String> list() {
            return all.orElse(List.of());
        }

        boolean isEmpty() {
            return list().isEmpty();
        }

        boolean has(String name) {
            return list().contains(name);
        }

        NameList with(NameList others) {
            var names = new TreeSet<>(list());
            names.addAll(others.list());
            return of(List.copyOf(names));
        }

        NameList without(NameList others) {
            return of(list().stream().filter(name -> !others.has(name)).toList());
        }

        String json() {
            return all.map(names -> names.stream().map(JsonStrings.GO::quote).collect(Collectors.joining(",", "[", "]"))).orElse("null");
        }
    }
}
