/** The comparison of this member's data with that of the others. */
@Export
@Version("0.1.0")
package io.tenon.api.comparison;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
