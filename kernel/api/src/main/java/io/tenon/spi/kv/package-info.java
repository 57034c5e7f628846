/** What bundles contribute to the key-value service. */
@Export
@Version("0.1.0")
package io.tenon.spi.kv;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
