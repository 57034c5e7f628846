/** What bundles contribute to the web console. */
@Export
@Version("0.1.0")
package io.tenon.spi.console;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
