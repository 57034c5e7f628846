package io.tenon.wal;

import io.tenon.api.encryption.Keyring;
import io.tenon.spi.encryption.DataKey;
import io.tenon.testkit.TestKey;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** The keys of the tests. Plain data count as a key. */
enum LogKey {
    PLAIN, FIRST, SECOND;

    /** A new instance, so that each run has the same nonces. */
    Optional<DataKey> key() {
        return this == PLAIN ? Optional.empty() : Optional.of(new TestKey(ordinal()));
    }

    Keyring keyring() {
        return key().map(Keyring::of).orElseGet(Keyring::new);
    }

    /** Bytes, as ISO 8859-1, by which a file with the entries or snapshots of {@link WalHarness} shows that it has this key. */
    List<String> traces() {
        return key().map(key -> List.of(key.id(), new String(HexFormat.of().parseHex(key.id()), StandardCharsets.ISO_8859_1)))
                .orElse(List.of("value ", "{\"at\""));
    }
}
