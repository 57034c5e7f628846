/** Text that people type or read: durations, sizes, times, and strings of JSON. */
@Export
@Version("0.1.0")
package io.tenon.api.text;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
