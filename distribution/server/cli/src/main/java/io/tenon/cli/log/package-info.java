/** Logging as etcd does it: one JSON object a line. */
package io.tenon.cli.log;
