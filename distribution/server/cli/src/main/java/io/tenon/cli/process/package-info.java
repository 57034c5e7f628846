/** The process as the system and its service manager see it: signals, readiness, restarting. */
package io.tenon.cli.process;
