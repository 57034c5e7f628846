/** The etcd version that a node follows. */
package io.tenon.cli.compat;
