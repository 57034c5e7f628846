package io.tenon.backup.s3;

import io.tenon.spi.backup.BackupTarget;
import io.tenon.spi.backup.BackupTarget.StoredObject;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.utils.Md5Utils;

/** Stores objects with four calls that every compatible server has: put, get, list and delete. Thread-safe. */
final class S3Target implements BackupTarget {
    /** A socket has no timeout for writing, so an upload has one as a whole, for this rate. */
    private static final long MIN_BYTES_PER_SECOND = 128 << 10;
    /** The only sign that HttpURLConnection gives of a connection that was closed during an upload. */
    private static final String BODY_NOT_WRITTEN = "Error writing request body";
    private static final int MAX_ATTEMPTS = 3;
    private static final int NOT_FOUND = 404;

    private final S3Location location;
    private final S3Failures failures;
    private final DefaultCredentialsProvider credentials;
    private final S3Client client;

    /** Uses the SDK. */
    private interface Request<T> {
        T send() throws IOException;
    }

    private S3Target(S3Location location, S3Failures failures) throws IOException {
        this.location = location;
        this.failures = failures;
        this.credentials = DefaultCredentialsProvider.builder().build();
        AwsCredentialsProvider hidden = () -> failures.hide(credentials.resolveCredentials());
        // The newer checksums of AWS are refused by many compatible servers. Each object has a checksum of its own.
        S3ClientBuilder builder = S3Client.builder().requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED).region(region(location)).credentialsProvider(hidden)
                .crossRegionAccessEnabled(location.endpoint().isEmpty())
                .serviceConfiguration(s3 -> s3.pathStyleAccessEnabled(location.isPathStyle()).chunkedEncodingEnabled(false).expectContinueEnabled(false))
                .httpClientBuilder(HttpClients.trusting(location.trustedFile()))
                .overrideConfiguration(options -> options.addExecutionInterceptor(new AnswerLimit())
                        .retryStrategy(AwsRetryStrategy.standardRetryStrategy().toBuilder().maxAttempts(MAX_ATTEMPTS).circuitBreakerEnabled(false).build()));
        location.endpoint().ifPresent(builder::endpointOverride);
        this.client = builder.build();
    }

    static S3Target open(S3Location location) throws IOException {
        S3Failures failures = new S3Failures(location);
        return call(failures, "connect to", () -> new S3Target(location, failures));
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

    private static <T> T call(S3Failures failures, String action, Request<T> request) throws IOException {
        try {
            return SdkThread.run(request::send);
        } catch (IOException explained) {
            throw failures.of(action, explained.getMessage());
        } catch (SdkException | UncheckedIOException | IllegalArgumentException | IllegalStateException failure) {
            throw failures.of(action, failure);
        }
    }

    /** A bucket with Object Lock demands a checksum, and {@code Content-MD5} is the one that all servers know. No other call has a body. */
    @Override
    public void put(String name, byte[] content) throws IOException {
        Duration timeout = HttpClients.READ_TIMEOUT.plusSeconds(content.length / MIN_BYTES_PER_SECOND);
        call(failures, "write to", () -> {
            try {
                return client.putObject(put -> put.bucket(location.bucket()).key(location.prefix() + name).contentMD5(Md5Utils.md5AsBase64(content))
                                .overrideConfiguration(options -> options.apiCallAttemptTimeout(timeout)),
                        RequestBody.fromContentProvider(ContentStreamProvider.fromByteArrayUnsafe(content), content.length, "application/octet-stream"));
            } catch (SdkClientException failure) {
                if (String.valueOf(failure.getMessage()).contains(BODY_NOT_WRITTEN)) {
                    // A server that refuses an upload may close the connection before its answer can be read. A request without a body gets the refusal.
                    client.listObjectsV2(list -> list.bucket(location.bucket()).prefix(location.prefix() + name).maxKeys(1));
                }
                throw failure;
            }
        });
    }

    @Override
    public byte[] get(String name, int maxBytes) throws IOException {
        return call(failures, "read " + name + " from", () -> {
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
            throw tooLarge(body, maxBytes);
        }
        if (length < 0) {
            byte[] content = body.readNBytes(maxBytes);
            if (body.read() >= 0) {
                throw tooLarge(body, maxBytes);
            }
            return content;
        }
        byte[] content = new byte[(int) length];
        if (body.readNBytes(content, 0, content.length) < length) {
            throw new EOFException("the connection ended within the object");
        }
        return content;
    }

    private static UncheckedIOException tooLarge(AbortableInputStream body, int maxBytes) {
        body.abort();
        return new UncheckedIOException(new IOException("it has more than the expected " + maxBytes + " bytes"));
    }

    @Override
    public List<StoredObject> list(String folder, String after) throws IOException {
        return call(failures, "list", () -> new S3Listing(location, folder, after).read(client));
    }

    /** A versioned bucket adds a delete marker, also over a locked version. Only its lifecycle rules free the space. */
    @Override
    public void delete(String name) throws IOException {
        call(failures, "delete from", () -> {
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
        credentials.close();
    }
}
