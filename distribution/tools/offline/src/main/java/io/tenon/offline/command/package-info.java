/** What all commands share: output formats, and the progress line. */
package io.tenon.offline.command;
