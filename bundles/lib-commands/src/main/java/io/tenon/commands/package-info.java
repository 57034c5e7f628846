/** The code that the shell, the console and {@code tenon util} share: times and keys as operators type them, the listing of a restore, and output files. */
package io.tenon.commands;
