/** Only the main class, whose name is released. */
package io.tenon.launcher;
