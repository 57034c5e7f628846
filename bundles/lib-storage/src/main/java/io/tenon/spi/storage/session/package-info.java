/**
 * What most storage engines need beside their format: a locked folder, a disk that tests can replace, one writer that stops after a failure, snapshots that
 * readers hold, and views whose scans are verified. An engine may use these classes and need not.
 */
@Export
@Version("0.1.0")
package io.tenon.spi.storage.session;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
