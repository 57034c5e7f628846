package io.tenon.cli.file;

/**
 * A key, a variable or a flag that was given and sets nothing.
 *
 * @param origin  names it for the operator, without its value
 * @param name    as it was written, without the prefix {@code ETCD_} of a variable; a key of a section for peers begins with {@code peer-}
 * @param value   may be a password
 */
public record IgnoredSetting(String origin, String name, String value) {

    @Override
    public String toString() {
        return origin;
    }
}
