/** Changes of files and directories that have to survive a power failure. */
@Export
@Version("0.1.0")
package io.tenon.api.disk;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
