package io.tenon.rollout.member;

import io.tenon.rollout.code.CodeRefusedException;
import io.tenon.rollout.code.SignedJars;
import io.tenon.rollout.peer.JarTransfer;
import io.tenon.rollout.record.JarValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** The parts of this member that the check and the making of a change both need. */
public record MemberParts(MemberValues values, MemberPolicy policy, EngineChange engine, JarTransfer transfer) {

    /** True if the installation has this version of the bundle or a newer one. The choice then has no effect. */
    boolean isSuperseded(String bundle, JarValue value) {
        return values.jars().isSuperseded(bundle, value);
    }

    /** The file for a trial of this value. Empty for a removal, and if the choice has no effect. Blocks. */
    Optional<Path> fileFor(String bundle, Optional<String> value) throws CodeRefusedException, IOException {
        Optional<JarValue> needed = value.map(JarValue::parse).filter(jar -> !isSuperseded(bundle, jar));
        if (needed.isEmpty()) {
            return Optional.empty();
        }
        // The key of a jar that the member has kept may have been withdrawn since.
        Optional<Path> kept = values.keptFile(bundle, needed.get());
        return kept.isPresent() ? kept : Optional.of(obtain(bundle, needed.get()).file());
    }

    /** The jar of a choice, if this member accepts it now. Blocks. */
    SignedJars.Jar obtain(String bundle, JarValue value) throws CodeRefusedException, IOException {
        return requireUsable(bundle, value, fetch(value));
    }

    /** The jar of a choice, if one of this member's keys has signed it. Blocks. */
    SignedJars.Jar fetch(JarValue value) throws CodeRefusedException, IOException {
        return transfer.obtain(value, values.board().read().running().orElseThrow().identity().memberId());
    }

    /** Returns the jar, unless it is not meant for this installation. */
    SignedJars.Jar requireUsable(String bundle, JarValue value, SignedJars.Jar jar) throws CodeRefusedException, IOException {
        // A refusal, unlike a failed update, does not keep a member from starting.
        Optional<String> misfit = values.choices().misfit(jar.file());
        if (misfit.isPresent()) {
            throw new CodeRefusedException(bundle + " " + value.version() + " " + misfit.get() + "; 'rollout reset " + bundle + " --yes' ends such a choice");
        }
        // Locks go by the name in the choice.
        if (!jar.name().text().equals(bundle)) {
            throw new CodeRefusedException("the jar " + value + " has the bundle " + jar.name().text() + ", not " + bundle);
        }
        values.jars().requireNoReplay(jar);
        return jar;
    }
}
