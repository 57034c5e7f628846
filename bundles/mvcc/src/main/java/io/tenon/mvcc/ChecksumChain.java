package io.tenon.mvcc;

/**
 * The CRC-32C of a sequence of parts, computed from the checksum and the length of each part. A CRC is linear: appending n bytes multiplies the checksum so far
 * by x^(8n) modulo the polynomial, and adds the checksum of those bytes. Polynomials are in the CRC's bit order, with x^0 in the highest bit. Not thread-safe.
 */
final class ChecksumChain {
    private static final int POLYNOMIAL = 0x82F63B78;
    private static final int ONE = 1 << 31;
    private static final int DIGITS = 1 << Byte.SIZE;
    /** {@code POWERS[place][digit]} is x^(8n), for the length n that has this digit at this place in base 256. */
    private static final int[][] POWERS = powers();

    private int checksum;

    private static int[][] powers() {
        int[][] powers = new int[Integer.BYTES][DIGITS];
        int unit = ONE >>> Byte.SIZE;
        for (int[] ofPlace : powers) {
            ofPlace[0] = ONE;
            for (int digit = 1; digit < DIGITS; digit++) {
                ofPlace[digit] = multiply(ofPlace[digit - 1], unit);
            }
            unit = multiply(ofPlace[DIGITS - 1], unit);
        }
        return powers;
    }

    private static int multiply(int one, int other) {
        int product = 0;
        int shifted = other;
        for (int terms = one; terms != 0; terms <<= 1) {
            product ^= shifted & terms >> 31;
            shifted = shifted >>> 1 ^ POLYNOMIAL & -(shifted & 1);
        }
        return product;
    }

    void append(int partChecksum, int partBytes) {
        for (int place = 0, rest = partBytes; rest != 0; place++, rest >>>= Byte.SIZE) {
            checksum = multiply(POWERS[place][rest % DIGITS], checksum);
        }
        checksum ^= partChecksum;
    }

    int value() {
        return checksum;
    }
}
