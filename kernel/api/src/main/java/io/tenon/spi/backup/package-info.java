/** What a bundle implements to store the objects of a continuous backup. */
@Export
@Version("0.1.0")
package io.tenon.spi.backup;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
