package io.tenon.chaos.history;

import io.tenon.wire.mvccpb.KeyValue;

/**
 * A key's content in a server's answer.
 *
 * @param lease of the key, 0 for none
 */
public record KeyState(String value, long created, long modified, long version, long lease) {

    public static KeyState of(KeyValue kv) {
        return new KeyState(kv.getValue().toStringUtf8(), kv.getCreateRevision(), kv.getModRevision(), kv.getVersion(), kv.getLease());
    }
}
