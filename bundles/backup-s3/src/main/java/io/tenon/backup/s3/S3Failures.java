package io.tenon.backup.s3;

import io.tenon.spi.backup.TargetFullException;
import io.tenon.tls.HandshakeFailure;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.ApiCallAttemptTimeoutException;

/** Turns the exceptions of the SDK into one line for the operator, which has the server's explanation and no credentials. Thread-safe. */
final class S3Failures {
    private static final int MAX_QUOTED_CHARACTERS = 400;
    private static final int MAX_CAUSES = 16;
    private static final int BAD_REQUEST = 400;
    private static final int INSUFFICIENT_STORAGE = 507;
    private static final String HIDDEN = "***";
    /** Parts of a signed request, key ids of AWS, web tokens, and any word that is long enough to be a key. Some servers quote the request. */
    private static final Pattern LIKE_CREDENTIALS = Pattern.compile(
            "(?i:credential|signature|token)=[^\\s,&]+|\\bA[KS]IA[A-Z0-9]{12,}|\\beyJ[\\w.-]+|[A-Za-z0-9+/=%]{40,}");
    /** Line ends, escapes of terminals and marks of the writing direction. */
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{C}\\p{Z}]+");
    /** The SDK reports the failures of all sources of credentials in one text. Only those of a request are quoted: others may quote a file. */
    private static final Pattern NEXT_SOURCE = Pattern.compile("\\w+CredentialsProvider\\(.*?\\): ");
    private static final Pattern FAILED_REQUEST = Pattern.compile("\\(Service: Sts|Unable to execute HTTP request|names no usable file");

    private final S3Location location;
    /** The longest is first, because one may contain another. */
    private volatile List<String> secrets = List.of();

    S3Failures(S3Location location) {
        this.location = location;
    }

    /** Keeps the credentials that sign the next request out of messages, and returns them. */
    AwsCredentials hide(AwsCredentials credentials) {
        secrets = Stream.of(credentials.accessKeyId(), credentials.secretAccessKey(),
                        credentials instanceof AwsSessionCredentials session ? session.sessionToken() : "").filter(Objects::nonNull)
                .filter(secret -> !secret.isBlank()).flatMap(secret -> Stream.of(secret, URLEncoder.encode(secret, StandardCharsets.UTF_8)))
                .sorted(Comparator.comparingInt(String::length).reversed()).toList();
        return credentials;
    }

    /** @param reason has no text of the server */
    IOException of(String action, String reason) {
        return new IOException(message(action, reason));
    }

    /** The result has no cause, whose text may quote a request or a file of credentials. */
    IOException of(String action, RuntimeException failure) {
        if (failure instanceof AwsServiceException refused) {
            // AWS has no limit. Compatible servers answer 507, or have codes of their own for a quota.
            boolean isFull = refused.statusCode() == INSUFFICIENT_STORAGE || code(refused).endsWith("QuotaExceeded");
            return isFull ? new TargetFullException(message(action, describeRefusal(refused))) : of(action, describeRefusal(refused));
        }
        return of(action, describe(failure));
    }

    private String message(String action, String reason) {
        return "cannot " + action + " the bucket " + location.bucket() + location.endpoint().map(server -> " at " + server).orElse("") + ": " + reason;
    }

    private static String code(AwsServiceException refused) {
        return Optional.ofNullable(refused.awsErrorDetails()).map(AwsErrorDetails::errorCode).filter(text -> text.matches("[\\w.]{1,64}")).orElse("");
    }

    private String describeRefusal(AwsServiceException refused) {
        Optional<AwsErrorDetails> details = Optional.ofNullable(refused.awsErrorDetails());
        String explanation = details.map(AwsErrorDetails::errorMessage).map(this::clean).filter(text -> !text.isEmpty()).map(text -> " (" + text + ")")
                .orElse("");
        String region = details.map(AwsErrorDetails::sdkHttpResponse).flatMap(answer -> answer.firstMatchingHeader("x-amz-bucket-region"))
                .filter(name -> name.matches("[a-z0-9-]{1,32}")).map(name -> "; the bucket needs region=" + name).orElse("; check the region");
        return ("the server answers " + refused.statusCode() + " " + clean(code(refused))).strip() + explanation + switch (code(refused)) {
            case "NoSuchBucket" -> "; create the bucket first";
            case "InvalidAccessKeyId", "SignatureDoesNotMatch", "ExpiredToken", "InvalidToken" -> "; check the credentials";
            case "AccessDenied" -> "; the credentials must allow listing, reading, writing and deleting";
            case "AuthorizationHeaderMalformed", "PermanentRedirect", "TemporaryRedirect", "IllegalLocationConstraintException" -> region;
            case "RequestTimeTooSkewed" -> "; check the clock";
            case "InvalidObjectState" -> "; restore the archived objects, and remove the lifecycle rule that archives them";
            case "" -> refused.statusCode() == BAD_REQUEST && !location.hasTls() ? "; a server with TLS needs endpoint=https://" : "";
            default -> "";
        };
    }

    private String describe(RuntimeException failure) {
        String message = String.valueOf(failure.getMessage());
        if (message.startsWith("Unable to load credentials")) {
            return NEXT_SOURCE.splitAsStream(message).filter(source -> FAILED_REQUEST.matcher(source).find()).findFirst()
                    .map(source -> "the credentials of the role cannot be fetched: " + clean(source.replaceFirst(", $", "")))
                    .orElse("no credentials were found; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or use ~/.aws/credentials or a role");
        }
        List<Throwable> causes = Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES).toList();
        Throwable root = causes.getLast();
        if (causes.stream().anyMatch(GeneralSecurityException.class::isInstance)) {
            return "the server's certificate is not trusted: " + clean(HandshakeFailure.reason(failure)) + location.trustedFile()
                    .map(file -> "; the trusted authorities are those of " + file.name() + " (" + file.setting() + ")")
                    .orElse((CaFile.isJavaStoreNamed() ? "; Java reads its trust store only with -Djavax.net.ssl.trustStorePassword, if it has one" : "")
                            + "; name the PEM file of a private authority with ca-file=FILE in the URL");
        }
        if (root instanceof IOException network) {
            return (network.getClass() == IOException.class ? "" : network.getClass().getSimpleName() + ": ") + clean(String.valueOf(network.getMessage()))
                    + (network instanceof SSLException ? "; a server without TLS needs endpoint=http://" : "");
        }
        if (message.startsWith("Unable to unmarshall") || message.startsWith("Could not parse XML")) {
            return "the answer is none of S3, or is too large; check the endpoint";
        }
        return failure instanceof ApiCallAttemptTimeoutException ? "the server does not take the object in time"
                : "the client has failed with " + root.getClass().getSimpleName() + "; check the endpoint, and the files of credentials";
    }

    /** Hides before it shortens, so that no beginning of a key remains. */
    private String clean(String foreign) {
        String text = foreign;
        for (String secret : secrets) {
            text = text.replace(secret, HIDDEN);
        }
        text = UNPRINTABLE.matcher(LIKE_CREDENTIALS.matcher(text).replaceAll(HIDDEN)).replaceAll(" ").strip();
        return text.codePointCount(0, text.length()) > MAX_QUOTED_CHARACTERS ? text.substring(0, text.offsetByCodePoints(0, MAX_QUOTED_CHARACTERS)) + "..."
                : text;
    }
}
