/** The contracts of encryption at rest: the cipher, and the providers of keys (ADR 102). */
@Export
@Version("0.1.0")
package io.tenon.spi.encryption;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
