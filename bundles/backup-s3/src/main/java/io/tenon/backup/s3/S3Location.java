package io.tenon.backup.s3;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a URL {@code s3://bucket/prefix?endpoint=URL&region=NAME&path-style=false&ca-file=FILE} says. What it leaves out is looked for in the usual places.
 *
 * @param prefix      empty, or ends with a slash
 * @param endpoint    of a compatible server
 * @param isPathStyle the bucket is in the path, as most compatible servers need, and not in the host's name
 */
record S3Location(String bucket, String prefix, Optional<URI> endpoint, Optional<String> region, boolean isPathStyle, Optional<CaFile> caFile) {
    private static final Set<String> PARAMETERS = Set.of("endpoint", "region", "path-style", "ca-file");

    /** @throws IOException the URL cannot be used; the message says why */
    static S3Location of(URI url, Map<String, String> environment) throws IOException {
        String bucket = Optional.ofNullable(url.getAuthority()).orElse("");
        if (!bucket.matches("[\\w.-]+")) {
            throw new IOException(url + " must begin with the name of a bucket; the server is a parameter, as in s3://backups/prod?endpoint=https://host:9000");
        }
        if (bucket.endsWith("--x-s3")) {
            throw new IOException(bucket + " is a directory bucket, which does not list objects in order; use a general purpose bucket");
        }
        Map<String, String> parameters = new HashMap<>();
        for (String pair : Optional.ofNullable(url.getRawQuery()).stream().flatMap(query -> Stream.of(query.split("&", -1))).toList()) {
            String[] parts = pair.split("=", 2);
            if (parts.length < 2 || !PARAMETERS.contains(parts[0])) {
                throw new IOException("the URL has the parameter \"" + parts[0] + "\"; there are endpoint=URL, region=NAME, ca-file=FILE and path-style=false");
            }
            parameters.put(parts[0], URLDecoder.decode(parts[1].replace("+", "%2B"), StandardCharsets.UTF_8));
        }
        Optional<String> server = Stream.of(parameters.get("endpoint"), environment.get("AWS_ENDPOINT_URL_S3"), environment.get("AWS_ENDPOINT_URL"))
                .filter(text -> text != null && !text.isBlank()).findFirst();
        String style = parameters.getOrDefault("path-style", String.valueOf(server.isPresent())).toLowerCase(Locale.ROOT);
        if (!style.matches("true|false")) {
            throw new IOException("path-style must be true or false, and is \"" + style + "\"");
        }
        String prefix = Stream.of(url.getPath().split("/", -1)).filter(folder -> !folder.isEmpty()).map(folder -> folder + "/").collect(Collectors.joining());
        S3Location location = new S3Location(bucket, prefix, server.isPresent() ? Optional.of(endpoint(server.get().strip())) : Optional.empty(),
                Optional.ofNullable(parameters.get("region")).filter(name -> !name.isBlank()), style.equals("true"),
                CaFile.named(parameters.getOrDefault("ca-file", ""), "ca-file"));
        if (location.caFile.isPresent() && !location.hasTls()) {
            throw new IOException("the URL has ca-file, but the endpoint has no TLS; it must begin with https://");
        }
        return location;
    }

    /** The file whose authorities are trusted for the server, by the URL or by the settings of the process. */
    Optional<CaFile> trustedFile() {
        return hasTls() ? caFile.or(CaFile::ofProcess) : Optional.empty();
    }

    boolean hasTls() {
        return endpoint.filter(server -> server.getScheme().equals("http")).isEmpty();
    }

    /** The message has no part of the text, which may come from a variable and contain a password. */
    private static URI endpoint(String text) throws IOException {
        try {
            URI endpoint = new URI(text.contains("://") ? text : "https://" + text);
            if (endpoint.getScheme().matches("https?") && endpoint.getHost() != null && endpoint.getUserInfo() == null) {
                return endpoint;
            }
        } catch (URISyntaxException malformed) {
            throw new IOException("the endpoint of S3 is no URL: " + malformed.getReason());
        }
        throw new IOException("the endpoint of S3 must be https://host:port or http://host:port, without a user");
    }
}
