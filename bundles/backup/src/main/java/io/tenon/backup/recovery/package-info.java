/** The commands of {@code tenon util} that list, verify and restore a continuous backup, and remove a timeline. A node does not load them. */
package io.tenon.backup.recovery;
