package com.example.once;

import io.tenon.api.CallContext;
import io.tenon.spi.kv.WriteCheck;
import io.tenon.wire.etcdserverpb.PutRequest;
import java.util.Optional;

/** Refuses every put. Like a class with a native library, it can be loaded only once in a process. */
public final class OnceCheck implements WriteCheck {
    static {
        if (System.setProperty("com.example.once", "loaded") != null) {
            throw new UnsatisfiedLinkError("the library is already loaded");
        }
    }

    @Override
    public Optional<String> checkPut(PutRequest put, CallContext call) {
        return Optional.of("read only");
    }
}
