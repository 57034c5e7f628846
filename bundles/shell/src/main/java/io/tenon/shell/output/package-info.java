/** Where the output of a command goes: to the client, into a pipe, or into a file. */
package io.tenon.shell.output;
