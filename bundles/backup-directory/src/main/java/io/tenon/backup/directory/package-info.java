/** A directory as the target of a continuous backup. */
package io.tenon.backup.directory;
