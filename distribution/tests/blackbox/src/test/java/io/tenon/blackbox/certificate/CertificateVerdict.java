package io.tenon.blackbox.certificate;

/**
 * How a server has judged a certificate.
 *
 * @param isAccepted false if it refused the connection, or each of several
 * @param decision   what has to be the same for both products
 * @param reason     why it was refused, as far as the other side can see; products may differ in it
 */
record CertificateVerdict(boolean isAccepted, String decision, String reason) {

    /** @param as the user that the server takes the client for, or its answer */
    static CertificateVerdict accepted(String as) {
        return new CertificateVerdict(true, "accepted " + as, "");
    }

    static CertificateVerdict refused(String reason) {
        return new CertificateVerdict(false, "refused", reason);
    }

    /** The verdict on a connection of this name. */
    CertificateVerdict of(String connection) {
        return new CertificateVerdict(isAccepted, connection + " " + decision, reason);
    }

    CertificateVerdict and(CertificateVerdict other) {
        String between = reason.isEmpty() || other.reason.isEmpty() ? "" : ", ";
        return new CertificateVerdict(isAccepted || other.isAccepted, decision + ", " + other.decision, reason + between + other.reason);
    }

    @Override
    public String toString() {
        return reason.isEmpty() ? decision : decision + " (" + reason + ")";
    }
}
