/** HTTP APIs that bundles add to the client port. */
@Export
@Version("0.1.0")
package io.tenon.spi.http;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
