/**
 * The server's side of {@code tenon-embedded}. {@link io.tenon.embedded.host.ClusterHost} takes commands as text, from a pipe or from another class loader. Its
 * class path has the bundles too, so it calls their services directly.
 */
package io.tenon.embedded.host;
