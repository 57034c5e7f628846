/** The contract of backup targets, an S3 server, and a proxy with faults. */
package io.tenon.testkit.backup;
