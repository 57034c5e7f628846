package io.tenon.tls;

import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;

/**
 * The names that an authority may sign for (RFC 5280, 4.2.1.10), compared as etcd does: a constraint on mail addresses or URIs covers subdomains, too; one that
 * begins with a dot covers them alone. A common name is no host, and a mail address in the subject is not looked at. The JDK decides all of this otherwise.
 *
 * @param permitted the roots of permitted trees, as general names; for a kind of name without any, every name is permitted
 * @param excluded  the roots of excluded trees
 */
record NameConstraints(List<Der.Value> permitted, List<Der.Value> excluded) {
    static final String OID = "2.5.29.30";
    private static final String ALTERNATIVE_NAMES = "2.5.29.17";
    private static final int PERMITTED = Der.EXPLICIT;
    private static final int EXCLUDED = Der.EXPLICIT | 1;
    private static final int MAIL = Der.IMPLICIT | 1;
    private static final int HOST = Der.IMPLICIT | 2;
    private static final int DIRECTORY = Der.EXPLICIT | 4;
    private static final int LINK = Der.IMPLICIT | 6;
    private static final int ADDRESS = Der.IMPLICIT | 7;
    private static final int IPV4_BYTES = 4;
    private static final int IPV6_BYTES = 16;
    /**
     * Any visible characters: what is no host name equals none. The percent sign could encode others. All repetitions here are possessive: the JDK matches a
     * greedy group by recursion, so a name with thousands of labels would overflow the stack.
     */
    private static final String LABEL = "[!-~&&[^.%]]++";
    private static final String LABELS = LABEL + "(?:\\." + LABEL + ")*+";
    private static final Pattern DOMAIN = Pattern.compile(LABELS + "|");
    private static final Pattern TREE = Pattern.compile("\\.?" + LABELS + "|");
    /** Without quotation marks, which would allow to write one address in several ways. */
    private static final String ATOM = "[!-~&&[^.@\"(),:;<>\\[\\]\\\\]]++";
    private static final Pattern MAILBOX = Pattern.compile("(" + ATOM + "(?:\\." + ATOM + ")*+)@(.*)");

    /**
     * Empty if the certificate has none.
     *
     * @throws CertificateException they are malformed
     */
    static Optional<NameConstraints> of(X509Certificate authority) throws CertificateException {
        if (authority.getExtensionValue(OID) == null) {
            return Optional.empty();
        }
        List<Der.Value> permitted = new ArrayList<>();
        List<Der.Value> excluded = new ArrayList<>();
        for (Der.Value list : sequence(authority, OID)) {
            for (Der.Value tree : parts(list.content())) {
                List<Der.Value> fields = parts(tree.content());
                if (fields.isEmpty() || !isTree(fields.getFirst()) || !isWhole(fields) || list.tag() != PERMITTED && list.tag() != EXCLUDED) {
                    throw malformed(authority);
                }
                (list.tag() == PERMITTED ? permitted : excluded).add(fields.getFirst());
            }
        }
        if (permitted.isEmpty() && excluded.isEmpty()) {
            throw malformed(authority);
        }
        return Optional.of(new NameConstraints(permitted, excluded));
    }

    private static CertificateException malformed(X509Certificate authority) {
        return new CertificateParsingException("certificate \"" + authority.getSubjectX500Principal() + "\" has malformed name constraints");
    }

    /** The standard allows no other depth than that from 0, which need not be written. */
    private static boolean isWhole(List<Der.Value> fields) {
        return fields.size() == 1 || fields.size() == 2 && Arrays.equals(fields.getLast().encoded(), Der.value(Der.IMPLICIT, new byte[1]));
    }

    private static boolean isTree(Der.Value root) {
        String text = text(root);
        return switch (root.tag()) {
            case HOST -> TREE.matcher(text).matches();
            case MAIL -> TREE.matcher(text).matches() && (!text.contains("@") || isReadable(root));
            case LINK -> TREE.matcher(text).matches() && !isAddress(text);
            case ADDRESS -> isNetwork(root.content());
            case DIRECTORY -> isReadable(root);
            default -> true;
        };
    }

    /** An address, and a mask that begins with ones. */
    private static boolean isNetwork(byte[] network) {
        int length = network.length / 2;
        if (network.length != 2 * IPV4_BYTES && network.length != 2 * IPV6_BYTES) {
            return false;
        }
        StringBuilder mask = new StringBuilder();
        for (int i = length; i < network.length; i++) {
            mask.append(Integer.toBinaryString(1 << Byte.SIZE | network[i] & 0xff).substring(1));
        }
        return !mask.toString().contains("01");
    }

    /** True if there are constraints on names that etcd does not compare. */
    boolean areForOtherKinds() {
        return Stream.concat(permitted.stream(), excluded.stream()).mapToInt(Der.Value::tag)
                .anyMatch(kind -> kind != HOST && kind != MAIL && kind != LINK && kind != ADDRESS);
    }

    /**
     * True if the authority may sign for every name of this certificate.
     *
     * @throws CertificateException a name is malformed, although there may be no constraint on its kind
     */
    boolean allow(X509Certificate certificate) throws CertificateException {
        List<Der.Value> names = new ArrayList<>(sequence(certificate, ALTERNATIVE_NAMES));
        for (Der.Value name : names) {
            if (!isReadable(name)) {
                throw new CertificateParsingException("certificate \"" + certificate.getSubjectX500Principal() + "\" has a malformed alternative name: "
                        + text(name));
            }
        }
        byte[] subject = certificate.getSubjectX500Principal().getEncoded();
        if (!Der.values(subject).getFirst().parts().isEmpty()) {
            names.add(new Der.Value(DIRECTORY, subject));
        }
        return names.stream().allMatch(this::allow);
    }

    private boolean allow(Der.Value name) {
        List<Der.Value> inside = permitted.stream().filter(root -> root.tag() == name.tag()).toList();
        List<Der.Value> outside = excluded.stream().filter(root -> root.tag() == name.tag()).toList();
        if (inside.isEmpty() && outside.isEmpty()) {
            return true;
        }
        return isComparable(name) && outside.stream().noneMatch(root -> contains(root, name) || isWildcardFor(root, name))
                && (inside.isEmpty() || inside.stream().anyMatch(root -> contains(root, name)));
    }

    /** A name {@code *.example.com} is valid for {@code db.example.com}, so it is excluded together with that host (CVE-2025-61727). */
    private static boolean isWildcardFor(Der.Value root, Der.Value name) {
        String host = text(root);
        int dot = host.indexOf('.');
        return name.tag() == HOST && dot > 0 && text(name).equalsIgnoreCase("*" + host.substring(dot));
    }

    private static boolean isReadable(Der.Value name) {
        return switch (name.tag()) {
            case HOST, MAIL, LINK -> domain(name).filter(domain -> DOMAIN.matcher(domain).matches()).isPresent();
            case DIRECTORY -> {
                try {
                    yield new X500Principal(name.content()).getEncoded().length > 0;
                } catch (IllegalArgumentException malformed) {
                    yield false;
                }
            }
            default -> true;
        };
    }

    /** A URI without a host, or with an address in its place, fits no constraint on URIs, and is not free of them either. */
    private static boolean isComparable(Der.Value name) {
        return switch (name.tag()) {
            case HOST, MAIL, ADDRESS, DIRECTORY -> true;
            case LINK -> domain(name).filter(host -> !host.isEmpty() && !isAddress(host)).isPresent();
            default -> false;
        };
    }

    private static boolean contains(Der.Value root, Der.Value name) {
        return switch (root.tag()) {
            case HOST, LINK -> isBelow(root, name);
            case MAIL -> text(root).contains("@") ? isSameMailbox(text(root), text(name)) : isBelow(root, name);
            case ADDRESS -> isInNetwork(root.content(), name.content());
            case DIRECTORY -> isBelowDirectory(root.content(), name.content());
            default -> false;
        };
    }

    private static boolean isBelow(Der.Value root, Der.Value name) {
        String tree = text(root).toLowerCase(Locale.ROOT);
        String domain = domain(name).orElseThrow().toLowerCase(Locale.ROOT);
        return tree.isEmpty() || domain.equals(tree) || domain.endsWith(tree.startsWith(".") ? tree : "." + tree);
    }

    /** The case of letters counts before the at sign only. */
    private static boolean isSameMailbox(String one, String other) {
        int at = one.indexOf('@');
        return one.equalsIgnoreCase(other) && one.substring(0, at).equals(other.substring(0, at));
    }

    private static boolean isInNetwork(byte[] network, byte[] address) {
        if (network.length != 2 * address.length) {
            return false;
        }
        for (int i = 0; i < address.length; i++) {
            if (((network[i] ^ address[i]) & network[address.length + i]) != 0) {
                return false;
            }
        }
        return true;
    }

    private static boolean isBelowDirectory(byte[] root, byte[] name) {
        int depth = Der.values(root).getFirst().parts().size();
        byte[][] first = Der.values(name).getFirst().parts().stream().limit(depth).map(Der.Value::encoded).toArray(byte[][]::new);
        return new X500Principal(Der.sequence(first)).equals(new X500Principal(root));
    }

    private static String text(Der.Value name) {
        return new String(name.content(), StandardCharsets.ISO_8859_1);
    }

    /** The host of a name, which may be without one; empty if the name is malformed. */
    private static Optional<String> domain(Der.Value name) {
        String text = text(name);
        return switch (name.tag()) {
            case MAIL -> Optional.of(MAILBOX.matcher(text)).filter(Matcher::matches).map(mailbox -> mailbox.group(2));
            case LINK -> {
                try {
                    String authority = Optional.ofNullable(new URI(text).getRawAuthority()).orElse("");
                    yield Optional.of(authority.substring(authority.lastIndexOf('@') + 1).replaceFirst(":\\d*$", ""));
                } catch (URISyntaxException malformed) {
                    yield Optional.empty();
                }
            }
            default -> Optional.of(text);
        };
    }

    private static boolean isAddress(String host) {
        try {
            return host.startsWith("[") || InetAddress.ofLiteral(host) != null;
        } catch (IllegalArgumentException name) {
            return false;
        }
    }

    /** What an extension is a sequence of; nothing if it is missing. */
    private static List<Der.Value> sequence(X509Certificate certificate, String oid) throws CertificateParsingException {
        byte[] extension = certificate.getExtensionValue(oid);
        if (extension == null) {
            return List.of();
        }
        List<Der.Value> content = parts(Der.values(extension).getFirst().content());
        if (content.size() != 1 || content.getFirst().tag() != Der.SEQUENCE) {
            throw new CertificateParsingException("certificate \"" + certificate.getSubjectX500Principal() + "\" has a malformed extension " + oid);
        }
        return parts(content.getFirst().content());
    }

    /** All values that follow one another, if these bytes are exactly theirs, so that every parser reads the same names. */
    private static List<Der.Value> parts(byte[] der) throws CertificateParsingException {
        List<Der.Value> parts = Der.values(der);
        if (!Arrays.equals(der, Der.concat(parts.stream().map(Der.Value::encoded).toArray(byte[][]::new)))) {
            throw new CertificateParsingException("a certificate has malformed names");
        }
        return parts;
    }
}
