/** Deleted keys, past versions of keys, and how they come back. */
@Export
@Version("0.1.0")
package io.tenon.api.history;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
