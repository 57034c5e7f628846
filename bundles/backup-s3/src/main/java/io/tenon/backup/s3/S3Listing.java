package io.tenon.backup.s3;

import io.tenon.spi.backup.BackupTarget;
import io.tenon.spi.backup.BackupTarget.StoredObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * One {@link BackupTarget#list}, over as many pages as the server makes of it. A short result means that the backup ends there, so every answer that could
 * hide objects is a failure. The SDK's paginator would take it for the end.
 */
final class S3Listing {
    /** Pages may be short or empty, above all where a versioned bucket has many delete markers. */
    private static final int MAX_PAGES = 10_000;

    private final S3Location location;
    private final String folderKey;
    private final List<StoredObject> found = new ArrayList<>();
    private String lastKey;

    S3Listing(S3Location location, String folder, String after) {
        this.location = location;
        this.folderKey = location.prefix() + folder;
        this.lastKey = location.prefix() + after;
    }

    List<StoredObject> read(S3Client client) throws IOException {
        ListObjectsV2Request request = afterLastKey();
        for (int pages = 0; pages < MAX_PAGES; pages++) {
            ListObjectsV2Response page = client.listObjectsV2(request);
            if (page.isTruncated() == null) {
                throw new IOException("the answer is no listing of S3; check the endpoint");
            }
            for (S3Object object : page.contents()) {
                add(object);
            }
            if (!page.isTruncated() || found.size() >= BackupTarget.MAX_LISTED) {
                return found.stream().limit(BackupTarget.MAX_LISTED).toList();
            }
            String token = page.nextContinuationToken();
            ListObjectsV2Request next = token == null || token.isEmpty() ? afterLastKey() : request.toBuilder().continuationToken(token).build();
            if (next.equals(request)) {
                break;
            }
            request = next;
        }
        throw new IOException("the server's listing does not end");
    }

    private ListObjectsV2Request afterLastKey() {
        ListObjectsV2Request.Builder request = ListObjectsV2Request.builder().bucket(location.bucket()).prefix(folderKey).maxKeys(BackupTarget.MAX_LISTED);
        return (lastKey.equals(folderKey) ? request : request.startAfter(lastKey)).build();
    }

    private void add(S3Object object) throws IOException {
        if (object.key() != null && object.key().endsWith("/")) {
            // Some servers list their folders as objects.
            return;
        }
        if (object.key() == null || object.size() == null || !object.key().startsWith(folderKey)) {
            throw new IOException("the server lists an object without a name or a size, or from another folder");
        }
        if (object.key().equals(lastKey)) {
            // SeaweedFS with versioning lists the key of start-after again. That hides no object.
            return;
        }
        if (Arrays.compareUnsigned(object.key().getBytes(StandardCharsets.UTF_8), lastKey.getBytes(StandardCharsets.UTF_8)) < 0) {
            throw new IOException("the server ignores start-after, or does not list objects in the order of their names");
        }
        lastKey = object.key();
        found.add(new StoredObject(lastKey.substring(location.prefix().length()), object.size(), Optional.ofNullable(object.lastModified())));
    }
}
