/** The commands of {@code tenon util} that list, verify and restore a continuous backup. A node does not load them. */
package io.tenon.backup.recovery;
