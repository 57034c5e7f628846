/** The keys of a member, for the bundles that write clients' data to its disk (ADR 102). */
@Export
@Version("0.1.0")
package io.tenon.api.encryption;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
