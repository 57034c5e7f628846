/** Reads the settings of Debian's {@code etcd.service}, for the script {@code take-over-etcd} of the Debian package. */
package io.tenon.takeover;
