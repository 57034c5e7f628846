package io.tenon.blackbox.certificate;

import static io.tenon.blackbox.certificate.CertificateProperties.any;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1EncodableVector;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.DERBMPString;
import org.bouncycastle.asn1.DERIA5String;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERPrintableString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.DERSet;
import org.bouncycastle.asn1.DERT61String;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;

/** Names of certificates' holders, of which the common name is the user. */
final class SubjectNames {
    /** Users of a cluster, and texts that a way through a printed name would change. */
    private static final List<String> NAMES = List.of("alice", "bob", "root", "Alice", " alice ", "al  ice", "a,b", "a+CN=bob", "a\"b", "a\\b", "#616c",
            "a=b;c", "zo\u00eb", "\u540d\u524d", "CN=alice", "", "x".repeat(300));
    private static final List<String> ASCII = List.of("alice", "bob", "root", "Alice", " alice ", "a,b", "CN=alice", "");
    private static final List<ASN1ObjectIdentifier> OTHER_TYPES = List.of(BCStyle.O, BCStyle.OU, BCStyle.EmailAddress, BCStyle.SERIALNUMBER, BCStyle.UID,
            BCStyle.SURNAME);

    private SubjectNames() {
    }

    /** Every name that a common name may have, without the empty one. */
    static Set<String> users() {
        return Stream.concat(NAMES.stream(), ASCII.stream()).filter(name -> !name.isEmpty()).collect(Collectors.toCollection(TreeSet::new));
    }

    static X500Name of(String commonName) {
        return new X500Name(new RDN[] {new RDN(BCStyle.CN, new DERUTF8String(commonName))});
    }

    /** The same name in other bytes. */
    static X500Name printable(String commonName) {
        return new X500Name(new RDN[] {new RDN(BCStyle.CN, new DERPrintableString(commonName))});
    }

    /** Up to four parts, each with up to three values. */
    static void change(CertificateDraft draft, RandomGenerator random) {
        ASN1EncodableVector parts = new ASN1EncodableVector();
        List<String> notes = new ArrayList<>();
        for (int part = random.nextInt(5); part > 0; part--) {
            ASN1EncodableVector values = new ASN1EncodableVector();
            List<String> words = new ArrayList<>();
            for (int value = random.nextInt(4) == 0 ? 2 + random.nextInt(2) : 1; value > 0; value--) {
                ASN1ObjectIdentifier type = random.nextInt(3) > 0 ? BCStyle.CN : any(OTHER_TYPES, random);
                Text text = text(random);
                words.add(BCStyle.INSTANCE.oidToDisplayName(type) + "=" + text.note());
                ASN1EncodableVector pair = new ASN1EncodableVector();
                pair.add(type);
                pair.add(text.value());
                values.add(new DERSequence(pair));
            }
            notes.add(String.join(" + ", words));
            parts.add(new DERSet(values));
        }
        draft.subject = X500Name.getInstance(new DERSequence(parts));
        draft.note("subject [" + String.join(", ", notes) + "]");
    }

    private record Text(ASN1Encodable value, String note) {
    }

    private static Text text(RandomGenerator random) {
        return switch (random.nextInt(8)) {
            case 0 -> text("printable", DERPrintableString::new, any(ASCII, random));
            case 1 -> text("ia5", DERIA5String::new, any(ASCII, random));
            case 2 -> text("t61", DERT61String::new, any(ASCII, random));
            case 3 -> text("bmp", DERBMPString::new, any(NAMES, random));
            default -> text("utf8", DERUTF8String::new, any(NAMES, random));
        };
    }

    private static Text text(String type, Function<String, ASN1Encodable> make, String value) {
        String shown = value.length() > 40 ? value.substring(0, 10) + "... (" + value.length() + " characters)" : value;
        return new Text(make.apply(value), type + ":'" + shown + "'");
    }

    /** Every text that a server might take for the user, for one subject. */
    static List<String> candidates(X500Name subject) {
        List<String> names = new ArrayList<>(List.of(""));
        for (var part : subject.getRDNs()) {
            for (var pair : part.getTypesAndValues()) {
                if (pair.getType().equals(BCStyle.CN) && pair.getValue() instanceof ASN1String text && !names.contains(text.getString())) {
                    names.add(text.getString());
                }
            }
        }
        return names;
    }

    /**
     * Names and addresses that certificates are for.
     *
     * <p>Exceptions from what is compared: Java's TLS reads no mail address without a host and no URI without a scheme, where they are critical or
     * constrained. Below constraints, Tenon refuses mail addresses with quotation marks, which could spell an excluded address in another way. And Go
     * refuses URIs with a malformed host everywhere, Tenon below constraints only, since nothing else looks at them.
     */
    static final class SubjectAltNames {
        private static final List<String> HOSTS = List.of("localhost", "LocalHost", "localhost.", "machine", "*.cluster.test", "*.Cluster.test",
                "*.test", "*", "member_1.cluster.test", "member-2.cluster.test", "Member-2.cluster.test", "m*.cluster.test", "member_1.*.test",
                "second.cluster.test", "cluster.test", "cluster.test.", "xcluster.test", "*.other.test", "nowhere.test", ".cluster.test", "a..b", "",
                "127.0.0.1", "*.localhost", "xn--zo-jja.test");
        private static final List<String> MAILS = List.of("alice@cluster.test", "Alice@Cluster.test", "alice@member.cluster.test", "alice@other.test", "alice",
                "a..b@cluster.test", "alice@a..b");
        private static final List<String> LINKS = List.of("spiffe://cluster.test/member", "https://member_1.cluster.test", "https://alice@Cluster.test:2379/x",
                "https://cluster.test@other.test", "https://127.0.0.1:2379", "https://[::1]/", "urn:member");
        private static final List<byte[]> ADDRESSES = List.of(new byte[] {127, 0, 0, 1}, new byte[] {127, 0, 0, 2}, new byte[] {10, 0, 0, 1},
                new byte[] {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, -1, -1, 127, 0, 0, 1}, new byte[] {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1});

        private SubjectAltNames() {
        }

        static void change(CertificateDraft draft, RandomGenerator random) {
            boolean isCritical = random.nextInt(4) == 0;
            List<String> notes = new ArrayList<>();
            GeneralName[] names = new GeneralName[1 + random.nextInt(3)];
            for (int i = 0; i < names.length; i++) {
                names[i] = name(random, notes);
            }
            draft.put(Extension.subjectAlternativeName, isCritical, new GeneralNames(names));
            draft.note((isCritical ? "critical " : "") + "alternative names " + notes);
        }

        private static GeneralName name(RandomGenerator random, List<String> notes) {
            switch (random.nextInt(8)) {
                case 0, 1 -> {
                    byte[] address = any(ADDRESSES, random);
                    notes.add("ip:" + HexFormat.of().formatHex(address));
                    return new GeneralName(GeneralName.iPAddress, new DEROctetString(address));
                }
                case 2 -> {
                    String other = any(LINKS, random);
                    notes.add("uri:" + other);
                    return new GeneralName(GeneralName.uniformResourceIdentifier, new DERIA5String(other));
                }
                case 3 -> {
                    String mail = any(MAILS, random);
                    notes.add("email:" + mail);
                    return new GeneralName(GeneralName.rfc822Name, new DERIA5String(mail));
                }
                default -> {
                    String host = any(HOSTS, random);
                    notes.add("dns:'" + host + "'");
                    return new GeneralName(GeneralName.dNSName, new DERIA5String(host));
                }
            }
        }

        static void remove(CertificateDraft draft, RandomGenerator random) {
            draft.remove(Extension.subjectAlternativeName);
            draft.note("no alternative names");
        }
    }
}
