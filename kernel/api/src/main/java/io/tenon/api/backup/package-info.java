/** The changes that a continuous backup reads, and the state of the backups of a member. */
@Export
@Version("0.1.0")
package io.tenon.api.backup;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
