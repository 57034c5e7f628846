/** The web console: when its ports open, and the table of its API. The pages are in {@code console-web}; {@code docs/shell.md} is the manual. */
package io.tenon.console;
