package io.tenon.listener.http;

import io.tenon.grpc.call.CertificateName;
import io.tenon.http.BrowserRule;
import io.tenon.http.HttpResponses;
import java.util.Objects;
import java.util.Optional;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpMethod;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/**
 * Checks every HTTP request first, in etcd's order: the requested host unless the connection has TLS, headers for browsers, OPTIONS. Pages of other sites are
 * refused, which etcd does not do ({@link BrowserRule}).
 */
final class AccessControl extends Handler.Wrapper {
    private final HttpSettings settings;
    private final BrowserRule rule;

    AccessControl(HttpSettings settings, Handler next) {
        super(next);
        this.settings = settings;
        this.rule = new BrowserRule(settings.origins(), settings.names());
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) throws Exception {
        String host = Request.getServerName(request);
        if (!request.isSecure() && !settings.allowsHost(host)) {
            HttpResponses.plain(response, HttpStatus.MISDIRECTED_REQUEST_421, unrecognized(host), callback);
            return true;
        }
        switch (verdict(request)) {
            case SERVED -> { }
            case FOREIGN_PAGE -> {
                HttpResponses.plain(response, HttpStatus.FORBIDDEN_403, foreign(request.getHeaders().get(HttpHeader.ORIGIN)), callback);
                return true;
            }
            case UNKNOWN_NAME -> {
                HttpResponses.plain(response, HttpStatus.MISDIRECTED_REQUEST_421, unknown(host), callback);
                return true;
            }
        }
        allowOrigin(request.getHeaders().get(HttpHeader.ORIGIN), response.getHeaders());
        if (HttpMethod.OPTIONS.is(request.getMethod())) {
            response.setStatus(HttpStatus.OK_200);
            callback.succeeded();
            return true;
        }
        return super.handle(request, response, callback);
    }

    /** What the user has allowed explicitly is not checked. */
    private BrowserRule.Verdict verdict(Request request) {
        return settings.origins().contains(HttpSettings.ANY) ? BrowserRule.Verdict.SERVED : verdictWithoutWildcard(request);
    }

    /**
     * The name in the client's certificate, unless a page sends the request that only {@code --cors='*'} admits. Prevents cross-site request forgery: a browser
     * presents its user's certificate for any page.
     */
    Optional<String> certificateName(Request request) {
        return Optional.ofNullable((String) request.getConnectionMetaData().getAttribute(CertificateName.ATTRIBUTE))
                .filter(_ -> verdictWithoutWildcard(request) == BrowserRule.Verdict.SERVED);
    }

    private BrowserRule.Verdict verdictWithoutWildcard(Request request) {
        String authority = Optional.ofNullable(request.getHttpURI().getAuthority()).orElse("");
        BrowserRule.Verdict verdict = rule.verdict(new BrowserRule.Asked(authority, request.isSecure(), name ->
                Optional.ofNullable(request.getHeaders().getField(name)).map(field -> Objects.requireNonNullElse(field.getValue(), ""))));
        return verdict == BrowserRule.Verdict.UNKNOWN_NAME && !settings.hosts().isEmpty() ? BrowserRule.Verdict.SERVED : verdict;
    }

    private void allowOrigin(String origin, HttpFields.Mutable headers) {
        boolean any = settings.origins().isEmpty() || settings.origins().contains(HttpSettings.ANY);
        String allowed = any ? HttpSettings.ANY : origin;
        if (any || allowed != null && settings.origins().contains(allowed)) {
            headers.add("Access-Control-Allow-Methods", "POST, GET, OPTIONS, PUT, DELETE");
            headers.add("Access-Control-Allow-Origin", allowed);
            headers.add("Access-Control-Allow-Headers", "accept, content-type, authorization");
        }
    }

    private static String foreign(String origin) {
        return "A web page of another site (" + (origin == null ? "unknown" : origin)
                + ") may not use this member through a browser. To allow it, start with --cors=\""
                + (origin == null ? "*" : origin) + "\".";
    }

    private static String unknown(String host) {
        return """
                A browser asks for the host "%1$s", which this member does not know as its own name. It could be a web page of another site ("DNS rebinding").

                To allow it, choose one of the following options:
                - Advertise the name: --advertise-client-urls
                - List all names and addresses that clients use: --host-whitelist="%1$s,localhost,127.0.0.1"
                - Enable TLS
                """.formatted(host).strip();
    }

    private static String unrecognized(String host) {
        return """

                etcd received your request, but the Host header was unrecognized.

                To fix this, choose one of the following options:
                - Enable TLS, then any HTTPS request will be allowed.
                - Add the hostname you want to use to the whitelist in settings.
                  - e.g. etcd --host-whitelist "%s"

                This requirement has been added to help prevent "DNS Rebinding" attacks (CVE-2018-5702).
                """.formatted(host);
    }
}
