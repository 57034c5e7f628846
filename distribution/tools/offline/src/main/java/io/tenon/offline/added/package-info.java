/** Finds and runs the commands that other jars add to {@code tenon util} (ADR 60). */
package io.tenon.offline.added;
