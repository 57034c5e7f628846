/** What a bundle implements to follow deletions, and to save values before a compaction removes them. */
@Export
@Version("0.1.0")
package io.tenon.spi.history;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
