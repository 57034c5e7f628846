/** Commands for operators that the shell and the web console share. */
@Export
@Version("0.1.0")
package io.tenon.api.command;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
