/**
 * Starts servers that accept etcd's flags as processes on this machine, with ports and certificates for them, and calls them. {@code tenon-bench} and the
 * tests use these classes. They are shipped, so they depend on neither JUnit nor the test kit.
 */
package io.tenon.servers;
