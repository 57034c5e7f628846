package com.example.rules;

import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.api.call.ClientCall;
import io.tenon.spi.call.CallFilter;
import io.tenon.spi.call.CallPermit;
import java.nio.file.Files;
import java.nio.file.Path;

/** A mandatory filter that refuses every call with the key "special". */
public final class HouseRules implements CallFilter {

    /** Fails while the installation has the file conf/invalid-rules. */
    public HouseRules() {
        if (Files.exists(Path.of(System.getProperty("tenon.home"), "conf", "invalid-rules"))) {
            throw new IllegalStateException("the rules are invalid");
        }
    }

    @Override
    public String name() {
        return "house-rules";
    }

    @Override
    public Stage stage() {
        return Stage.LIMIT;
    }

    @Override
    public boolean isMandatory() {
        return true;
    }

    @Override
    public void admit(ClientCall call, Reply<CallPermit> reply) {
        if (call.keys().stream().anyMatch(range -> range.key().toStringUtf8().equals("special"))) {
            reply.refuse(Refusal.of(StatusCode.PERMISSION_DENIED, "against the rules"));
        } else {
            reply.accept(CallPermit.NONE);
        }
    }
}
