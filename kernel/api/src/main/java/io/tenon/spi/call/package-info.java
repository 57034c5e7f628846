/** What a bundle implements to observe, delay or refuse the calls of clients (ADR 71). */
@Export
@Version("0.1.0")
package io.tenon.spi.call;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
