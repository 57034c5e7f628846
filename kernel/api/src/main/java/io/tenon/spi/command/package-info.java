/** What a bundle implements to add a command to {@code tenon util}. */
@Export
@Version("0.1.0")
package io.tenon.spi.command;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
