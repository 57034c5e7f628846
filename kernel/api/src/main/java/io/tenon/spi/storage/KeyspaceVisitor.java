package io.tenon.spi.storage;

/**
 * Receives the rows of {@link Bucket#KEY} for an index, which needs no values. Each row comes once and in order: whole, or as a head if the engine keeps its
 * value apart (ADR 48).
 */
public interface KeyspaceVisitor extends RowVisitor {

    /**
     * Receives a row whose value was not read.
     *
     * @param head     the row, an encoded {@code KeyValue}, without its field {@code value}
     * @param rowBytes length of the whole row
     * @param checksum CRC-32C of the key and the whole row
     * @return false to stop
     */
    boolean head(byte[] key, byte[] head, int rowBytes, int checksum);
}
