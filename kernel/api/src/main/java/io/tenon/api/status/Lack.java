package io.tenon.api.status;

/**
 * Something that the node needs and lacks at the moment. A bundle registers one as a service while it delays the opening of the client ports.
 *
 * @param missing the missing part
 * @param waits   the parts that wait for it
 * @param reason  why it is not there, or what the operator can do
 */
public record Lack(String missing, String waits, String reason) {
}
