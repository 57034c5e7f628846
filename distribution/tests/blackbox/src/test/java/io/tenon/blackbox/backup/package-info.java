/** The continuous backup of whole servers. */
package io.tenon.blackbox.backup;
