package io.tenon.fairness.limit;

import java.math.BigInteger;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The IP addresses that begin with the same bits. No name is looked up.
 *
 * @param prefix      these bits, as a number
 * @param hostBits    the bits of an address after them; 0 for a single address
 * @param addressBits 32 or 128
 */
record Network(BigInteger prefix, int hostBits, int addressBits) {
    private static final String ADDRESS = "[0-9]{1,3}(?:\\.[0-9]{1,3}){3}|\\[?\\p{XDigit}*:\\p{XDigit}*:[\\p{XDigit}:.]*]?";
    private static final Pattern CIDR = Pattern.compile("(" + ADDRESS + ")(?:/([0-9]{1,3}))?");
    private static final Pattern BEGINS_WITH_ADDRESS = Pattern.compile("(?:" + ADDRESS + "|localhost)(?:[:/%].*)?");

    /** The networks that the name of a limit stands for: none if it is neither an address, nor a network in CIDR notation, nor {@code localhost}. */
    static List<Network> named(String name) {
        return name.equalsIgnoreCase("localhost") ? List.of(parse("127.0.0.0/8").orElseThrow(), parse("::1").orElseThrow()) : parse(name).stream().toList();
    }

    /** True for a name that is meant as an address but is none, such as one with a port. */
    static boolean isMalformed(String name) {
        return BEGINS_WITH_ADDRESS.matcher(name).matches() && named(name).isEmpty();
    }

    static Optional<Network> parse(String text) {
        Matcher cidr = CIDR.matcher(text);
        if (!cidr.matches()) {
            return Optional.empty();
        }
        byte[] address;
        try {
            address = InetAddress.ofLiteral(cidr.group(1)).getAddress();
        } catch (IllegalArgumentException noAddress) {
            return Optional.empty();
        }
        int addressBits = address.length * Byte.SIZE;
        int hostBits = cidr.group(2) == null ? 0 : addressBits - Integer.parseInt(cidr.group(2));
        return hostBits < 0 ? Optional.empty() : Optional.of(new Network(new BigInteger(1, address).shiftRight(hostBits), hostBits, addressBits));
    }

    /** @param address a network of one address */
    boolean contains(Network address) {
        return address.hostBits == 0 && address.addressBits == addressBits && address.prefix.shiftRight(hostBits).equals(prefix);
    }
}
