/** Compares the settings that etcd and Tenon read from the same configuration. */
package io.tenon.cli.difference;
