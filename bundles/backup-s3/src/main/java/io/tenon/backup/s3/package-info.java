/** A bucket of S3, or of a compatible server, as the target of a continuous backup. */
package io.tenon.backup.s3;
