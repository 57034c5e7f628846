/** What all commands share: refusals, output formats, and the progress line. */
package io.tenon.offline.command;
