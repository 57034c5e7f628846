package io.tenon.backup.s3;

import io.tenon.spi.backup.BackupTarget;
import io.tenon.spi.backup.BackupTarget.StoredObject;
import io.tenon.spi.backup.TargetFullException;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.ApiCallAttemptTimeoutException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;

/** Stores objects with four calls that every compatible server has: put, get, list and delete. Thread-safe. */
final class S3Target implements BackupTarget {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    /** Without a byte from the server. */
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);
    /** A socket has no timeout for writing, so an upload has one as a whole, for this rate. */
    private static final long MIN_BYTES_PER_SECOND = 128 << 10;
    private static final int MAX_ATTEMPTS = 3;
    private static final int MAX_MESSAGE_CHARACTERS = 300;
    private static final int NOT_FOUND = 404;
    private static final int INSUFFICIENT_STORAGE = 507;

    private final S3Location location;
    private final S3Client client;

    private S3Target(S3Location location, S3Client client) {
        this.location = location;
        this.client = client;
    }

    static S3Target open(S3Location location) throws IOException {
        return call(location, "connect to", () -> {
            // The newer checksums of AWS are refused by many compatible servers. Each object has a checksum of its own.
            S3ClientBuilder client = S3Client.builder().requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                    .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED).region(region(location))
                    .crossRegionAccessEnabled(location.endpoint().isEmpty())
                    .serviceConfiguration(s3 -> s3.pathStyleAccessEnabled(location.isPathStyle()).chunkedEncodingEnabled(false).expectContinueEnabled(false))
                    .httpClientBuilder(UrlConnectionHttpClient.builder().connectionTimeout(CONNECT_TIMEOUT).socketTimeout(READ_TIMEOUT))
                    .overrideConfiguration(options -> options.retryStrategy(AwsRetryStrategy.standardRetryStrategy().toBuilder().maxAttempts(MAX_ATTEMPTS)
                            .circuitBreakerEnabled(false).build()));
            location.endpoint().ifPresent(client::endpointOverride);
            return new S3Target(location, client.build());
        });
    }

    /** The metadata service of an instance is not asked: AWS redirects to the region of a bucket, and other servers have regions of their own. */
    private static Region region(S3Location location) {
        try {
            return location.region().or(() -> Optional.ofNullable(System.getenv("AWS_REGION")).filter(name -> !name.isBlank()))
                    .or(() -> Optional.ofNullable(System.getenv("AWS_DEFAULT_REGION")).filter(name -> !name.isBlank())).map(Region::of)
                    .orElseGet(() -> new AwsProfileRegionProvider().getRegion());
        } catch (SdkClientException notInProfile) {
            return Region.US_EAST_1;
        }
    }

    /** The SDK loads the clients for credentials by the thread's class loader. */
    private static <T> T call(S3Location location, String action, Supplier<T> request) throws IOException {
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(S3Target.class.getClassLoader());
        try {
            return request.get();
        } catch (SdkException | UncheckedIOException | IllegalArgumentException | IllegalStateException failure) {
            // Without the cause, whose text may quote a request or a file of credentials.
            String message = "cannot " + action + " the bucket " + location.bucket() + location.endpoint().map(server -> " at " + server).orElse("")
                    + ": " + describe(failure);
            throw isFull(failure) ? new TargetFullException(message) : new IOException(message);
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    /** AWS has no limit. Compatible servers answer 507 Insufficient Storage, or have codes of their own for a quota. */
    private static boolean isFull(RuntimeException failure) {
        return failure instanceof AwsServiceException refused && (refused.statusCode() == INSUFFICIENT_STORAGE || Optional.ofNullable(refused.awsErrorDetails())
                .map(AwsErrorDetails::errorCode).filter(code -> code.endsWith("QuotaExceeded")).isPresent());
    }

    private static String describe(RuntimeException failure) {
        if (failure instanceof AwsServiceException refused) {
            String code = Optional.ofNullable(refused.awsErrorDetails()).map(AwsErrorDetails::errorCode).filter(text -> text.matches("[\\w.]{1,64}"))
                    .orElse("");
            return ("the server answers " + refused.statusCode() + " " + code).strip() + switch (code) {
                case "NoSuchBucket" -> "; create the bucket first";
                case "InvalidAccessKeyId", "SignatureDoesNotMatch", "ExpiredToken" -> "; check the credentials";
                case "AccessDenied" -> "; the credentials must allow listing, reading, writing and deleting";
                case "AuthorizationHeaderMalformed", "PermanentRedirect" -> "; check the region";
                case "RequestTimeTooSkewed" -> "; check the clock";
                default -> "";
            };
        }
        String message = String.valueOf(failure.getMessage());
        if (message.startsWith("Unable to load credentials")) {
            return "no credentials were found; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or use ~/.aws/credentials or a role";
        }
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        if (root instanceof IOException network) {
            String text = network.getClass().getSimpleName() + ": " + network.getMessage();
            return text.substring(0, Math.min(text.length(), MAX_MESSAGE_CHARACTERS))
                    + (network instanceof SSLException ? "; a server without TLS needs endpoint=http://" : "");
        }
        if (root instanceof GeneralSecurityException) {
            return "the server's certificate is not trusted (" + root.getClass().getSimpleName() + "); give Java a trust store with its authority";
        }
        return failure instanceof ApiCallAttemptTimeoutException ? "the server does not take the object in time"
                : "the client has failed with " + root.getClass().getSimpleName() + "; check the endpoint, and the files of credentials";
    }

    @Override
    public void put(String name, byte[] content) throws IOException {
        Duration timeout = READ_TIMEOUT.plusSeconds(content.length / MIN_BYTES_PER_SECOND);
        call(location, "write to", () -> client.putObject(put -> put.bucket(location.bucket()).key(location.prefix() + name)
                        .overrideConfiguration(options -> options.apiCallAttemptTimeout(timeout)),
                RequestBody.fromContentProvider(ContentStreamProvider.fromByteArrayUnsafe(content), content.length, "application/octet-stream")));
    }

    @Override
    public byte[] get(String name, int maxBytes) throws IOException {
        return call(location, "read " + name + " from", () -> {
            try {
                return Optional.of(client.getObject(get -> get.bucket(location.bucket()).key(location.prefix() + name),
                        (response, body) -> readAll(response, body, maxBytes)));
            } catch (NoSuchKeyException missing) {
                return Optional.<byte[]>empty();
            }
        }).orElseThrow(() -> new NoSuchFileException(name));
    }

    /** A connection that was cut must not look like a truncated object. The SDK repeats the request after an {@link IOException}. */
    private static byte[] readAll(GetObjectResponse response, AbortableInputStream body, int maxBytes) throws IOException {
        long length = Optional.ofNullable(response.contentLength()).orElse(-1L);
        if (length > maxBytes) {
            body.abort();
            throw new UncheckedIOException(new IOException("it has " + length + " bytes, more than the expected " + maxBytes));
        }
        if (length < 0) {
            return body.readNBytes(maxBytes);
        }
        byte[] content = new byte[(int) length];
        if (body.readNBytes(content, 0, content.length) < length) {
            throw new EOFException("the connection ended within the object");
        }
        return content;
    }

    @Override
    public List<StoredObject> list(String folder, String after) throws IOException {
        return call(location, "list", () -> {
            ListObjectsV2Request.Builder request = ListObjectsV2Request.builder().bucket(location.bucket()).prefix(location.prefix() + folder)
                    .maxKeys(MAX_LISTED);
            if (!after.equals(folder)) {
                request.startAfter(location.prefix() + after);
            }
            // A server may send short pages, and some list their folders as objects.
            return client.listObjectsV2Paginator(request.build()).contents().stream().filter(object -> !object.key().endsWith("/")).limit(MAX_LISTED)
                    .map(object -> new StoredObject(object.key().substring(location.prefix().length()), object.size(),
                            Optional.ofNullable(object.lastModified()))).toList();
        });
    }

    @Override
    public void delete(String name) throws IOException {
        call(location, "delete from", () -> {
            try {
                return client.deleteObject(delete -> delete.bucket(location.bucket()).key(location.prefix() + name)).sdkHttpResponse().statusCode();
            } catch (NoSuchKeyException absent) {
                return NOT_FOUND;
            }
        });
    }

    @Override
    public void close() {
        client.close();
    }
}
