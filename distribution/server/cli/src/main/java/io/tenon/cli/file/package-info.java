/**
 * The configuration file ({@code --config-file}): from bytes to the same flags that a command line gives. These classes and the YAML library
 * are loaded only when there is a file. Nothing here writes, logs or exits.
 */
package io.tenon.cli.file;
