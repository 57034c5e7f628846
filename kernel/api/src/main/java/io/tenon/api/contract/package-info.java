/** Slots for contracts that the kernel does not know (ADR 61). */
@Export
@Version("0.1.0")
package io.tenon.api.contract;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
