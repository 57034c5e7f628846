/** Run by the build, and not part of the bundle. */
package io.tenon.console.build;
