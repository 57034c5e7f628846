package io.tenon.api.config;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Map;
import java.util.Optional;

/**
 * Where a node sends traces of its calls.
 *
 * @param collector         takes OTLP over gRPC, without TLS
 * @param instanceId        empty text if traces do not name the member
 * @param samplesPerMillion of the calls that come without a trace context; from 0 to {@value #MILLION}
 */
public record TracingChoice(UrlAddress collector, String serviceName, String instanceId, long samplesPerMillion) {
    /** The rate at which every call is traced. */
    public static final int MILLION = 1_000_000;

    /**
     * Reads a node's flags.
     *
     * @return empty if tracing is off
     * @throws BadFlagException the address or the rate is invalid
     */
    public static Optional<TracingChoice> of(Map<String, String> flags) {
        FlagValues values = FlagValues.checked(flags);
        if (!values.bool("enable-distributed-tracing")) {
            return Optional.empty();
        }
        long rate = values.number("distributed-tracing-sampling-rate");
        if (rate < 0 || rate > MILLION) {
            throw BadFlagException.refused("--distributed-tracing-sampling-rate must be between 0 and " + MILLION + " (set to " + rate + ")");
        }
        return Optional.of(new TracingChoice(collector(values.text("distributed-tracing-address").strip()), values.text("distributed-tracing-service-name"),
                values.text("distributed-tracing-instance-id"), rate));
    }

    /** OpenTelemetry's own settings name a collector by a URL, so that form works, too. */
    private static UrlAddress collector(String text) {
        Optional<UrlAddress> address;
        try {
            URI url = new URI(text.contains("://") ? text : "http://" + text);
            address = "http".equals(url.getScheme()) ? UrlAddress.of(url) : Optional.empty();
        } catch (URISyntaxException malformed) {
            address = Optional.empty();
        }
        return address.orElseThrow(() -> BadFlagException.refused(
                "--distributed-tracing-address must be HOST:PORT of a collector without TLS, such as localhost:4317 (set to " + text + ")"));
    }
}
