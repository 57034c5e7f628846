/** The calls of clients as all edges describe them, and the way by which an edge shows them to the {@link io.tenon.spi.call.CallFilter}s (ADR 71). */
@Export
@Version("0.1.0")
package io.tenon.api.call;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
