/** Text that people type or read: durations, sizes and times, strings of JSON, and small text files. */
@Export
@Version("0.1.0")
package io.tenon.api.text;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
