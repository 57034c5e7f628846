/** Runs the commands of the README and of the manual as they are written. */
package io.tenon.blackbox.manual;
