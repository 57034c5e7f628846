/** Runs in the build, and is not in the bundle. */
package io.tenon.kubernetes.build;
