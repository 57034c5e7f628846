/** Loads the classes of the image's bundles from the class path. */
package io.tenon.classpath;
