package io.tenon.cluster;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.config.SocketFile;
import io.tenon.api.config.UrlAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads peer URLs. */
final class MemberUrls {
    private static final Set<String> ON_NETWORK = Set.of("http", "https");
    private static final Set<String> ON_MACHINE = Set.of("unix", "unixs");

    private MemberUrls() {
    }

    /** The URLs of a member that is to be added, sorted as etcd sorts them; empty if there is none or one is invalid. */
    static Optional<List<String>> ofAdded(List<String> given) {
        List<String> urls = given.stream().map(String::strip).sorted().toList();
        return urls.isEmpty() || !urls.stream().allMatch(MemberUrls::isValid) ? Optional.empty() : Optional.of(urls);
    }

    private static boolean isValid(String text) {
        return parse(text).filter(url -> url.getScheme() != null && (ON_MACHINE.contains(url.getScheme())
                || ON_NETWORK.contains(url.getScheme()) && url.getRawAuthority() != null
                && isHostAndNumber(url.getRawAuthority()) && url.getRawPath().isEmpty())).isPresent();
    }

    /** Go refuses a URL whose port has anything but digits, and accepts one without or with too many digits. */
    private static boolean isHostAndNumber(String authority) {
        return UrlAddress.isHostAndPort(authority) && authority.substring(authority.lastIndexOf(':') + 1).chars()
                .allMatch(digit -> digit >= '0' && digit <= '9');
    }

    /** The URLs to call a member at. They were not checked when they were changed, so invalid ones are left out. */
    static List<URI> callable(ClusterMember member) {
        List<URI> urls = new ArrayList<>();
        for (String text : member.peerUrls()) {
            parse(text).filter(url -> UrlAddress.of(url).isPresent() || SocketFile.of(url).isPresent()).ifPresent(urls::add);
        }
        return urls;
    }

    private static Optional<URI> parse(String text) {
        try {
            return Optional.of(new URI(UrlAddress.withBareIpv4(text)));
        } catch (URISyntaxException none) {
            return Optional.empty();
        }
    }
}
