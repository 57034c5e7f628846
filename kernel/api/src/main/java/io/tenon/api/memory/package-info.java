/** The division of the heap among the parts of a node. */
@Export
@Version("0.1.0")
package io.tenon.api.memory;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
