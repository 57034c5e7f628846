package io.tenon.setup;

import io.tenon.setup.Plan.Generated;
import io.tenon.setup.Plan.Use;
import io.tenon.spi.command.CommandException;
import io.tenon.tls.IssuedCertificate;
import java.io.IOException;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Replaces the authority and the certificate in one Secret, in steps between which all members can reach each other. The Secret holds the whole state, so
 * another Job continues an interrupted rotation. This class changes the given object, and the caller writes it.
 */
final class Rotation {
    /** The annotation with the number of the newest authority in the Secret. */
    static final String NUMBER = "tenon.io/rotation";
    /** Prefixes of the files of a certificate that the members do not show. */
    private static final String NEXT = "next-";
    private static final String PREVIOUS = "previous-";
    private static final String AUTHORITY = "ca.crt";
    private static final String CERTIFICATE = "tls.crt";
    private static final String KEY = "tls.key";

    private final Generated wanted;
    private final KubernetesObject secret;
    private final Members members;

    /** Asks all listed members. */
    interface Members {
        /**
         * Returns if every member shows a certificate of one of the authorities, and accepts the caller's certificate.
         *
         * @param caller its {@code authority} may have several certificates
         * @throws IOException names a member that does not
         */
        void requireAccepted(Use port, IssuedCertificate caller) throws IOException;

        /** @throws IOException a member still accepts the caller as a peer, or cannot be reached */
        void requireRefused(IssuedCertificate caller) throws IOException;
    }

    /** The result of a step. */
    sealed interface Outcome {
        /** The Secret was changed, and more steps may follow. */
        record Changed(String description) implements Outcome {
        }

        /** Only the operator can tell that the clients trust the new authority. */
        record AwaitsClients(long number) implements Outcome {
        }

        /** The Secret has the wanted authority, or a later one. */
        record Complete() implements Outcome {
        }
    }

    Rotation(Generated wanted, KubernetesObject secret, Members members) {
        this.wanted = wanted;
        this.secret = secret;
        this.members = members;
    }

    /** Puts a certificate into the files that members read. */
    static void install(KubernetesObject secret, IssuedCertificate issued) {
        put(secret, "", issued);
    }

    /** @throws IOException the members are not ready for the next step; the Secret is unchanged */
    Outcome step() throws IOException {
        Optional<IssuedCertificate> next = stored(NEXT);
        Optional<IssuedCertificate> previous = stored(PREVIOUS);
        if (next.isPresent()) {
            return previous.isEmpty() ? changeCertificate(next.get()) : dropOldAuthority(next.get());
        }
        if (previous.isPresent()) {
            return finish(previous.get());
        }
        return wanted.rotation() > number() ? trustBoth() : new Outcome.Complete();
    }

    private Outcome trustBoth() throws CommandException {
        if (secret.text("immutable").equals("true")) {
            throw new CommandException("the Secret " + secret.name() + " is immutable. Replace it by a copy without that field to rotate its authority");
        }
        IssuedCertificate next = wanted.issue();
        put(secret, NEXT, next);
        secret.putFile(AUTHORITY, secret.file(AUTHORITY).stripTrailing() + "\n" + next.authority());
        secret.part("metadata", "annotations").addProperty(NUMBER, Long.toString(wanted.rotation()));
        return new Outcome.Changed("ca.crt has the old and the new authority");
    }

    private Outcome changeCertificate(IssuedCertificate next) throws IOException {
        if (wanted.use() == Use.CLIENT && wanted.trusted() < number()) {
            return new Outcome.AwaitsClients(number());
        }
        // A member reads one file for the peers that it calls and for those that call it, so this also proves that it will trust the others' ports.
        members.requireAccepted(wanted.use(), new IssuedCertificate(secret.file(AUTHORITY), next.certificate(), next.key()));
        put(secret, PREVIOUS, stored("").orElseThrow(() -> new CommandException("the Secret " + secret.name() + " has no " + CERTIFICATE)));
        secret.putFile(CERTIFICATE, next.certificate());
        secret.putFile(KEY, next.key());
        return new Outcome.Changed("tls.crt is signed by the new authority");
    }

    private Outcome dropOldAuthority(IssuedCertificate next) throws IOException {
        members.requireAccepted(wanted.use(), next);
        install(secret, next);
        remove(NEXT);
        return new Outcome.Changed("ca.crt has only the new authority");
    }

    private Outcome finish(IssuedCertificate previous) throws IOException {
        if (wanted.use() == Use.PEER) {
            members.requireRefused(previous);
        }
        remove(PREVIOUS);
        return new Outcome.Changed("the rotation is complete");
    }

    private long number() throws CommandException {
        String text = secret.text("metadata", "annotations", NUMBER);
        try {
            return text.isEmpty() ? 0 : Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new CommandException("the annotation " + NUMBER + " of the Secret " + secret.name() + " is no number");
        }
    }

    private Optional<IssuedCertificate> stored(String prefix) {
        return Optional.of(new IssuedCertificate(secret.file(prefix + AUTHORITY), secret.file(prefix + CERTIFICATE), secret.file(prefix + KEY)))
                .filter(files -> !files.certificate().isEmpty());
    }

    private static void put(KubernetesObject secret, String prefix, IssuedCertificate files) {
        secret.putFile(prefix + AUTHORITY, files.authority());
        secret.putFile(prefix + CERTIFICATE, files.certificate());
        secret.putFile(prefix + KEY, files.key());
    }

    private void remove(String prefix) {
        Stream.of(AUTHORITY, CERTIFICATE, KEY).forEach(file -> secret.part("data").remove(prefix + file));
    }
}
