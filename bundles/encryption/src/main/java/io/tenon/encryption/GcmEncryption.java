package io.tenon.encryption;

import io.tenon.spi.encryption.DataKey;
import io.tenon.spi.encryption.Encryption;
import io.tenon.spi.encryption.MasterKey;
import io.tenon.tls.NativeCrypto;
import org.osgi.service.component.annotations.Component;

/** Provides keys for AES-256-GCM. A member without a key loads no cipher. */
@Component(immediate = true)
public final class GcmEncryption implements Encryption {

    @Override
    public DataKey dataKey(MasterKey master) {
        NativeCrypto.install();
        return new GcmKey(master);
    }
}
