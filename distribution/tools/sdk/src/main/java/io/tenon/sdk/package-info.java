/** {@code tenon bundle}: commands for authors of bundles. The resources of this package are the files of new projects. */
package io.tenon.sdk;
